//! Who may ask for what, with real processes: every route of every service with every kind of credentials.

use holdfast_api::access::{Access, NODE, Need, SYNC, Scope};
use holdfast_e2e::{ADMIN_KEY, Cluster, Http, HttpResponse, Issuer, Node, OrderService, Sync, eventually};
use holdfast_model::Role;
use reqwest::Method;
use serde_json::{Value, json};
use tempfile::NamedTempFile;

const HOLD: [&str; 2] = ["H-01981c50-0000-7000-8000-000000000001", "H-01981c50-0000-7000-8000-000000000002"];
const ORDER: [&str; 2] = ["O-01981c50-0000-7000-8000-000000000001", "O-01981c50-0000-7000-8000-000000000002"];
const TRANSFER: [&str; 2] =
    ["T-01981c50-0000-7000-8000-000000000001", "T-01981c50-0000-7000-8000-000000000002"];
const SUBSCRIPTION: [&str; 2] =
    ["W-01981c50-0000-7000-8000-000000000001", "W-01981c50-0000-7000-8000-000000000002"];
const GROUP: [&str; 2] = ["first", "second"];
/// The ledger records of the receipts that follow the creation of the three rows.
const RECEIPT_SEQ: [&str; 2] = ["4", "5"];

/// Makes a key and returns its secret.
pub async fn key(admin: &Http, name: &str, roles: &[&str], stores: Option<&[&str]>) -> String {
    let made = eventually("the administrator may ask again", || async {
        let made = admin.post("/keys", json!({"name": name, "roles": roles, "stores": stores})).await;
        (made.status != 429).then_some(made)
    });
    made.await.expect(201).body["secret"].as_str().expect("the node made it").to_owned()
}

/// A file with the key that services show for themselves.
async fn own_key(admin: &Http) -> NamedTempFile {
    let file = NamedTempFile::new().unwrap();
    std::fs::write(&file, key(admin, "services", &["admin"], None).await).unwrap();
    file
}

/// What administrators did, as these nodes have written it down: the lines that have all of `parts`.
fn trail(cluster: &Cluster, parts: &[&str]) -> Vec<String> {
    let output: Vec<String> = cluster.nodes.iter().map(Node::output).collect();
    let lines = output.iter().flat_map(|output| output.lines()).filter(|line| line.contains("administered"));
    lines.filter(|line| parts.iter().all(|part| line.contains(part))).map(str::to_owned).collect()
}

/// Rows, holds, orders, transfers, subscriptions and groups in the stores S1 and S2.
async fn stock(admin: &Http) {
    for store in ["S1", "S2", "S3"] {
        let new = json!({"storeId": store, "itemId": "A", "available": 100});
        admin.post("/admin/newSKU", new).await.expect(201);
    }
    for store in ["S1", "S2"] {
        admin.post(&format!("/inventory/{store}/items/A/receive"), json!({"qty": 1})).await.expect(200);
    }
    for (place, store) in ["S1", "S2"].into_iter().enumerate() {
        let lines = json!([{"storeId": store, "itemId": "A", "qty": 1}]);
        admin.post("/holds", json!({"holdId": HOLD[place], "lines": lines})).await.expect(201);
        admin.post("/orders", json!({"orderId": ORDER[place], "lines": lines})).await.expect(201);
        let sent = json!({"transferId": TRANSFER[place], "itemId": "A", "fromStoreId": store, "toStoreId": "S3", "qty": 1});
        admin.post("/transfers", sent).await.expect(201);
        let mut webhook = body_of("POST", "/subscriptions", place);
        webhook["subscriptionId"] = SUBSCRIPTION[place].into();
        admin.post("/subscriptions", webhook).await.expect(201);
        let group = Some(json!({"storeIds": [store]}));
        admin.send(Method::PUT, &format!("/groups/{}", GROUP[place]), &[], group).await.expect(200);
    }
}

/// A path of a route in one of the two stores.
fn path_of(access: &Access, place: usize) -> String {
    let store = ["S1", "S2"][place];
    let path = access
        .path
        .replace("{storeId}", store)
        .replace("{itemId}", "A")
        .replace("{holdId}", HOLD[place])
        .replace("{orderId}", ORDER[place])
        .replace("{transferId}", TRANSFER[place])
        .replace("{groupId}", GROUP[place])
        .replace("{name}", "nobody")
        .replace("{sinkId}", "nothing")
        .replace("{id}", "99")
        .replace("{seq}", RECEIPT_SEQ[place])
        .replace("{subscriptionId}", SUBSCRIPTION[place])
        .replace("{deadLetterId}", "D-01981c50-0000-7000-8000-000000000001")
        .replace("{letterId}", "D-01981c50-0000-7000-8000-000000000001");
    // Without a store, these lists return the caller's own records instead of refusing it.
    let is_list = access.method == "GET" && ["/holds", "/orders", "/transfers"].contains(&access.path);
    let names_store = is_list || access.scope == Scope::Parameter;
    let of_store = if names_store { format!("storeId={store}") } else { String::new() };
    // A feed has no end: a cursor that is none is refused once its caller was let in.
    let after = if path.ends_with("/feed") { "&after=nothing" } else { "" };
    format!("{path}?{of_store}{after}")
}

/// A body for a route in one of the two stores; those that need none or whose path says it all get an empty one.
fn body_of(method: &str, pattern: &str, place: usize) -> Value {
    let store = ["S1", "S2"][place];
    let lines = json!([{"storeId": store, "itemId": "A", "qty": 1}]);
    match pattern {
        "/admin/newSKU" => json!({"storeId": store, "itemId": "B", "available": 1}),
        "/holds" | "/orders" => json!({"lines": lines}),
        "/holds/{holdId}/lines" | "/orders/{orderId}/lines" => json!({"lines": lines}),
        "/orders/{orderId}/fulfillments" => json!({"fulfillmentId": "f1"}),
        "/orders/{orderId}/returns" => json!({"returnId": "r1", "lines": lines}),
        "/blocks" => json!({"lines": lines, "reason": "damaged"}),
        "/groups/{groupId}" if method == "PUT" => json!({"storeIds": [store]}),
        "/availability" => json!({"itemIds": ["A"], "storeIds": [store]}),
        "/orders/{orderId}/payment" => json!({"paymentId": "p1", "outcome": "FAILED"}),
        "/orders/{orderId}/refund" => json!({"paymentId": "p1"}),
        "/holds/{holdId}/extend" | "/orders/{orderId}/extend" => json!({"ttlSeconds": 60}),
        "/transfers" => json!({"itemId": "A", "fromStoreId": store, "toStoreId": "S3", "qty": 1}),
        "/transfers/{transferId}/close" => json!({"reason": "lost"}),
        "/movements/{seq}/reverse" => json!({"reason": "mistake"}),
        "/batch" => json!({"commands": [{"op": "reserve", "lines": lines}]}),
        path if path.ends_with("/reserve") => json!({"qty": 1}),
        path if path.ends_with("}/confirm") && path.starts_with("/inv") => json!({"holdId": HOLD[place]}),
        path if path.ends_with("}/release") && path.starts_with("/inv") => json!({"holdId": HOLD[place]}),
        path if path.ends_with("/adjust") => json!({"delta": 1, "reason": "found"}),
        path if path.ends_with("/count") => json!({"counted": 100}),
        path if path.ends_with("/sale") || path.ends_with("/receive") && path.starts_with("/inv") => {
            json!({"qty": 1})
        }
        path if path.ends_with("/policy") => json!({"safetyStock": 0}),
        "/subscriptions" => json!({
            "storeId": store, "url": "http://127.0.0.1:9/hook",
            "secret": "whsec_aG9sZGZhc3QtZXhhbXBsZS1zZWNyZXQx",
        }),
        "/dead-letters" => {
            json!({"storeId": store, "direction": "TO_STORE", "reason": "r", "bodyBase64": ""})
        }
        "/keys" => json!({"name": "another", "roles": ["read"]}),
        // Nothing that would change who leads, or by which settings.
        "/cluster/leader" => json!({"to": 99}),
        "/config" => json!({"nothing": 0}),
        _ => json!({}),
    }
}

/// What is shown of an answer: whether it was let in, or by which code it was not.
fn told(answer: &HttpResponse) -> String {
    match answer.status {
        401 | 403 => answer.code().to_owned(),
        429 => panic!("nobody is to ask too often here: {answer:?}"),
        _ => "let in".to_owned(),
    }
}

/// Somebody with a role: what it shows where it may act in all stores, and in S1 alone.
struct Somebody {
    role: Role,
    everywhere: String,
    in_one_store: String,
}

/// Whoever asks for each route.
struct Callers {
    known: Vec<Somebody>,
    expired: String,
    tampered: String,
    revoked: String,
}

impl Callers {
    /// Those who sell and look show tokens, the others keys; whoever is not to be let in would be an administrator.
    async fn make(admin: &Http, issuer: &Issuer) -> Self {
        let mut known = Vec::new();
        for role in Role::ALL {
            let (name, roles, one) = (role.as_str(), &[role.as_str()][..], Some(&["S1"][..]));
            let (everywhere, in_one_store) = match role {
                Role::Read | Role::Sell => {
                    (issuer.token(name, roles, None, 3600), issuer.token(name, roles, one, 3600))
                }
                Role::Stock | Role::Admin => {
                    (key(admin, name, roles, None).await, key(admin, &format!("{name}1"), roles, one).await)
                }
            };
            known.push(Somebody { role, everywhere, in_one_store });
        }
        let revoked = key(admin, "gone", &["admin"], None).await;
        admin.send(Method::DELETE, "/keys/gone", &[], None).await.expect(200);
        // The claims of one token with the signature of another.
        let (reader, boss) =
            (issuer.token("reader", &["read"], None, 3600), issuer.token("boss", &["admin"], None, 3600));
        let (claims, signature) = (boss.rsplit_once('.').unwrap().0, reader.rsplit_once('.').unwrap().1);
        let tampered = format!("{claims}.{signature}");
        Self { known, expired: issuer.token("boss", &["admin"], None, -3600), tampered, revoked }
    }

    fn with(&self, role: Role) -> &Somebody {
        self.known.iter().find(|somebody| somebody.role == role).expect("there is one of each")
    }
}

/// A service, and a line for each of its routes of what it says to whom.
struct Table<'a> {
    service: &'a str,
    http: Http,
    callers: &'a Callers,
}

impl Table<'_> {
    fn head() {
        println!(
            "| service | route | no credentials | expired token | tampered token | revoked key | wrong role | wrong store | \
             right |\n|---|---|---|---|---|---|---|---|---|"
        );
    }

    /// What somebody who shows `shown` is told of a route in one of the two stores.
    async fn ask(&self, access: &Access, shown: Option<&str>, place: usize) -> String {
        let (method, path) = (access.method.parse().unwrap(), path_of(access, place));
        let body = (method != Method::GET).then(|| body_of(access.method, access.path, place));
        told(&self.http.with_key(shown).send(method, &path, &[], body).await)
    }

    /// Has everybody ask for a route.
    async fn line(&self, access: &Access) {
        let (service, callers, route) =
            (self.service, self.callers, format!("{} {}", access.method, access.path));
        let nobody = [None, Some(&callers.expired), Some(&callers.tampered), Some(&callers.revoked)];
        let mut line = Vec::new();
        for shown in nobody {
            line.push(self.ask(access, shown.map(String::as_str), 0).await);
        }
        let (role, other) = match access.need {
            Need::Nothing => {
                assert_eq!(line, ["let in"; 4], "{service}: {route}");
                println!("| {service} | `{route}` | {} | – | – | let in |", line.join(" | "));
                return;
            }
            // In a batch each command needs its own role: here it is a reservation.
            Need::AnyRole if access.path == "/batch" => (Role::Sell, Some(Role::Stock)),
            // Fulfillments and returns take the sell role or the stock role.
            Need::AnyRole if access.path.starts_with("/orders/") => (Role::Sell, Some(Role::Read)),
            Need::AnyRole | Need::Role(Role::Read) => (Role::Read, None),
            Need::Role(Role::Sell) => (Role::Sell, Some(Role::Stock)),
            Need::Role(role @ (Role::Stock | Role::Admin)) => (role, Some(Role::Sell)),
        };
        assert_eq!(line, ["unauthenticated"; 4], "{service}: {route}");
        line.push(match other {
            Some(other) => self.ask(access, Some(&callers.with(other).everywhere), 0).await,
            None => "–".to_owned(),
        });
        line.push(match access.scope {
            Scope::NoStore => "–".to_owned(),
            _ => self.ask(access, Some(&callers.with(role).in_one_store), 1).await,
        });
        let refused = line[4..].iter().all(|told| ["forbidden", "–"].contains(&told.as_str()));
        assert!(refused, "{service}: {route}: {line:?}");
        // Whoever may comes last: it may change what the others were asked about.
        line.push(self.ask(access, Some(&callers.with(role).everywhere), 0).await);
        assert_eq!(line[6], "let in", "{service}: {route}");
        println!("| {service} | `{route}` | {} |", line.join(" | "));
    }
}

/// The routes of the order service, by its own description: each is one of the cluster's.
async fn routes_of_order(order: &Http) -> Vec<Access> {
    let document = order.get("/openapi.json").await.expect(200).body;
    let paths = document["paths"].as_object().expect("it has paths").iter();
    let routes = paths.flat_map(|(path, methods)| {
        methods.as_object().unwrap().keys().map(move |method| (method.to_uppercase(), path))
    });
    let known = |(method, path): (String, &String)| {
        *NODE
            .iter()
            .find(|access| access.method == method && access.path == path)
            .expect("a route of the cluster")
    };
    routes.map(known).collect()
}

/// `cargo test --workspace --test it security::every_route -- --nocapture` prints the table.
#[tokio::test]
async fn every_route_lets_in_who_may_and_nobody_else() {
    let issuer = Issuer::make();
    let mut cluster = Cluster::start_with_auth(1, &issuer.node_flags().each_ref().map(String::as_str)).await;
    let admin = cluster.leader_http().await;
    stock(&admin).await;
    let callers = Callers::make(&admin, &issuer).await;
    let own = own_key(&admin).await;
    let own = ["--api-key-file", own.path().to_str().unwrap()];
    let (order, sync) = (OrderService::start(&cluster, &own).await, Sync::start(&cluster, &own).await);

    Table::head();
    let of_order = Table { service: "order", http: order.http(), callers: &callers };
    let routes = routes_of_order(&order.http()).await;
    assert!(routes.len() > 10, "{routes:?}");
    for access in &routes {
        of_order.line(access).await;
    }
    let of_sync = Table { service: "sync", http: sync.http(), callers: &callers };
    for access in SYNC {
        of_sync.line(access).await;
    }
    let of_node = Table { service: "node", http: admin.clone(), callers: &callers };
    for access in NODE {
        of_node.line(access).await;
    }
    // What is in no table is closed, and what is not asked for by its own name is not told.
    let seller = admin.with_key(Some(&callers.with(Role::Sell).everywhere));
    seller.get("/nowhere").await.expect_problem(403, "forbidden");
    admin.get("/nowhere").await.expect_problem(404, "unknown_route");
    let answer = admin.with_key(None).get("/cluster").await.expect_problem(401, "unauthenticated");
    assert_eq!(answer.header("www-authenticate"), "Bearer");
}

#[tokio::test]
async fn a_caller_is_the_actor_of_what_it_does_and_has_idempotency_keys_of_its_own() {
    let mut cluster = Cluster::start_with_auth(3, &[]).await;
    let admin = cluster.leader_http().await;
    stock(&admin).await;
    let (one, other) =
        (key(&admin, "till-1", &["stock"], None).await, key(&admin, "till-2", &["stock"], None).await);
    // Through a follower, which passes it on with its credentials.
    let follower = cluster.follower_http().await;
    let path = "/inventory/S1/items/A/adjust";
    let found = json!({"delta": 3, "reason": "found"});
    let first = follower.with_key(Some(&one)).post_with_key(path, "k", found.clone()).await.expect(200);
    let again = follower.with_key(Some(&one)).post_with_key(path, "k", found.clone()).await.expect(200);
    assert_eq!(
        (first.body["version"].clone(), again.header("idempotency-replayed")),
        (again.body["version"].clone(), "true")
    );
    let others = follower.with_key(Some(&other)).post_with_key(path, "k", found).await.expect(200);
    assert_eq!(others.header("idempotency-replayed"), "", "another caller's key is another key");
    let history = admin.get("/inventory/S1/items/A/movements?limit=2").await.expect(200);
    let actors: Vec<&str> = history.body["movements"]
        .as_array()
        .unwrap()
        .iter()
        .map(|one| one["actor"].as_str().unwrap())
        .collect();
    assert_eq!(actors, ["till-2", "till-1"]);
    // Keys are replicated, and their secrets are nowhere.
    cluster.equal_digests().await;
    for node in &cluster.nodes {
        for secret in [one.as_str(), other.as_str(), ADMIN_KEY] {
            assert!(!node.output().contains(secret), "a secret is in what node {} writes", node.id);
        }
    }
    admin.send(Method::DELETE, "/keys/till-1", &[], None).await.expect(200);
    let gone = cluster.follower_http().await.with_key(Some(&one));
    eventually("every node knows that the key is gone", || async {
        (gone.get("/whoami").await.status == 401).then_some(())
    })
    .await;
}

#[tokio::test]
async fn the_services_ask_the_cluster_who_their_callers_are_and_do_what_they_do_in_their_name() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    stock(&admin).await;
    let own = own_key(&admin).await;
    let own = ["--api-key-file", own.path().to_str().unwrap(), "--subscriptions-every-ms", "10"];
    let sync = Sync::start(&cluster, &own).await;
    let boss = sync.http().with_key(Some(&key(&admin, "boss", &["admin"], Some(&["S1"])).await));
    let chief = sync.http().with_key(Some(&key(&admin, "chief", &["admin"], None).await));
    let till = sync.http().with_key(Some(&key(&admin, "till", &["stock"], Some(&["S1"])).await));

    let event = json!([{"eventId": "e1", "occurredAt": "2999-01-01T00:00:00Z", "type": "SALE", "itemId": "B", "qty": 1}]);
    till.post("/stores/S2/events", event.clone()).await.expect_problem(403, "forbidden");
    let taken = till.post("/stores/S1/events", event).await.expect(207);
    let letter = taken.body["results"][0]["deadLetterId"].as_str().expect("S1 has no B").to_owned();
    admin.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "B", "available": 9})).await.expect(201);
    chief.post(&format!("/dlq/{letter}/replay"), json!({})).await.expect(200);
    let history = admin.get("/inventory/S1/items/B/movements?limit=1").await.expect(200);
    assert_eq!(history.body["movements"][0]["actor"], "chief");
    assert_eq!(trail(&cluster, &["DELETE", &letter, "\"chief\""]).len(), 1);

    let webhook = json!({"url": "http://127.0.0.1:9/hook"});
    let made = boss.post("/stores/S1/subscriptions", webhook).await.expect(201);
    let made = made.body["subscriptionId"].as_str().unwrap().to_owned();
    boss.send(Method::DELETE, &format!("/stores/S1/subscriptions/{made}"), &[], None).await.expect(200);
    assert_eq!(trail(&cluster, &["POST", "\"/subscriptions\"", "\"boss\""]).len(), 1);
    assert_eq!(trail(&cluster, &["DELETE", &made, "\"boss\""]).len(), 1);
    // The service has looked at the secrets all the time, which is told once.
    assert_eq!(trail(&cluster, &["GET", "\"/subscriptions\"", "\"services\""]).len(), 1);

    eventually("the view is there for its store", || async {
        (till.get("/state/S1/A").await.status == 200).then_some(())
    })
    .await;
    till.get("/state/S2/A").await.expect_problem(403, "forbidden");
}

#[tokio::test]
async fn what_administrators_do_is_written_down_once_and_without_names_where_nobody_has_one() {
    let mut asking = Cluster::start_with_auth(3, &["--rate-limit", "1000", "--log-level", "warn"]).await;
    let admin = asking.leader_http().await;
    let boss = key(&admin, "boss", &["admin"], None).await;
    let follower = asking.follower_http().await.with_key(Some(&boss));
    let revoked = follower.send(Method::DELETE, "/keys/nobody", &[], None).await;
    let revoked = revoked.expect_problem(404, "unknown_api_key");
    assert_eq!(revoked.headers.get_all("ratelimit").iter().count(), 1, "{revoked:?}");
    assert_eq!(trail(&asking, &["\"/keys/nobody\""]).len(), 1, "by the leader alone");
    follower.get("/cluster/backup").await.expect(200);
    follower.get("/subscriptions?secrets=1").await.expect(200);
    follower.get("/subscriptions").await.expect(200);
    let webhook = body_of("POST", "/subscriptions", 0);
    let subscribe =
        json!({"op": "subscribe", "storeId": "S1", "url": webhook["url"], "secret": webhook["secret"]});
    follower.post("/batch", json!({"commands": [subscribe]})).await.expect(200);
    for path in ["/cluster/backup", "/subscriptions", "/batch"] {
        assert_eq!(trail(&asking, &[&format!("{path:?}"), "\"boss\""]).len(), 1, "{path}");
    }

    let mut open = Cluster::start(1).await;
    open.leader_http().await.post("/cluster/snapshot", json!({})).await.expect(200);
    let trail = trail(&open, &["\"/cluster/snapshot\""]);
    assert!(trail.len() == 1 && !trail[0].contains("actor"), "{trail:?}");
}

#[tokio::test]
async fn a_token_says_who_asks_until_the_issuer_has_other_keys() {
    let mut issuer = Issuer::make();
    let mut cluster = Cluster::start_with_auth(1, &issuer.node_flags().each_ref().map(String::as_str)).await;
    let admin = cluster.leader_http().await;
    stock(&admin).await;
    let alice = issuer.token("alice", &["stock"], Some(&["S1"]), 3600);
    let http = admin.with_key(Some(&alice));
    let me = http.get("/whoami").await.expect(200).body;
    assert_eq!(
        (&me["name"], &me["roles"], &me["stores"]),
        (&json!("jwt:alice"), &json!(["stock"]), &json!(["S1"]))
    );
    let expires_in_ms = me["expiresInMs"].as_u64().expect("it has an end");
    assert!((1..=3_630_000).contains(&expires_in_ms), "{me}");
    http.post("/inventory/S1/items/A/adjust", json!({"delta": 3, "reason": "found"})).await.expect(200);
    let history = admin.get("/inventory/S1/items/A/movements?limit=1").await.expect(200);
    assert_eq!(history.body["movements"][0]["actor"], "jwt:alice");
    issuer.renew();
    eventually("the old key is good no more", || async {
        (http.get("/whoami").await.status == 401).then_some(())
    })
    .await;
    let renewed = issuer.token("alice", &["stock"], None, 3600);
    admin.with_key(Some(&renewed)).get("/whoami").await.expect(200);
    assert!(!cluster.nodes[0].output().contains(&alice), "a token is in what the node writes");
}

#[tokio::test]
async fn a_caller_that_asks_too_often_is_told_so_and_others_are_not() {
    let mut cluster = Cluster::start_with_auth(1, &["--rate-limit", "20"]).await;
    // The administrator is a caller, too, and has asked all the time until now.
    let admin = cluster.leader_http().await;
    let own = own_key(&admin).await;
    let own = ["--api-key-file", own.path().to_str().unwrap()];
    let order = OrderService::start(&cluster, &own).await;
    let sync = Sync::start(&cluster, &[&own[..], &["--rate-limit", "10"]].concat()).await;
    let services = [
        ("node", admin.clone(), "/config", 20),
        ("order", order.http(), "/orders?status=PLACED", 20),
        ("sync", sync.http(), "/stores", 10),
    ];
    for (service, http, path, quota) in services {
        let [fast, other] = [format!("{service}-fast"), format!("{service}-other")];
        let fast = http.with_key(Some(&key(&admin, &fast, &["read"], None).await));
        let other = http.with_key(Some(&key(&admin, &other, &["read"], None).await));
        let first = fast.get(path).await.expect(200);
        assert_eq!(first.header("ratelimit-policy"), format!("\"caller\";q={quota};w=1"));
        assert_eq!(first.header("ratelimit"), format!("\"caller\";r={};t=1", quota - 1));
        let over = eventually("it asks too often", || async {
            let answers = futures_util::future::join_all((0..60).map(|_| fast.get(path))).await;
            answers.into_iter().find(|answer| answer.status != 200)
        })
        .await;
        let over = over.expect_problem(429, "rate_limited");
        assert_eq!((over.header("retry-after"), over.header("ratelimit")), ("1", "\"caller\";r=0;t=1"));
        other.get(path).await.expect(200);
        fast.get("/livez").await.expect(200);
    }
    let guess = admin.with_key(Some("hfk_nobody-knows-this-one"));
    guess.get("/config").await.expect_problem(401, "unauthenticated");
    let over = eventually("keys are guessed too often", || async {
        let answers = futures_util::future::join_all((0..200).map(|_| guess.get("/config"))).await;
        answers.into_iter().find(|answer| answer.status != 401)
    })
    .await;
    over.expect_problem(429, "rate_limited");
    let known = key(&admin, "known", &["read"], None).await;
    admin.with_key(Some(&known)).get("/config").await.expect(200);
}
