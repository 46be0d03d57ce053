//! Authentication and authorization with real processes: every route of every service is called with every kind of credential. Also
//! covers the audit log.

use holdfast_api::access::{Access, NODE, Need, SYNC, Scope};
use holdfast_api::routes::StoreListRoute;
use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::{ADMIN_KEY, Cluster, Http, HttpResponse, Issuer, Node, OrderService, Sync, eventually};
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
const STOCKTAKE: [&str; 2] =
    ["ST-01981c50-0000-7000-8000-000000000001", "ST-01981c50-0000-7000-8000-000000000002"];
/// The ledger sequence numbers of the receipts that `seed_records` posts in S1 and S2, after it has created three rows.
const RECEIPT_SEQ: [&str; 2] = ["4", "5"];

/// Creates an API key, retrying while the administrator is rate limited, and returns the key's secret.
pub async fn key(admin: &Http, name: &str, roles: &[&str], stores: Option<&[&str]>) -> String {
    let created = eventually("the administrator is not rate limited", || async {
        let created = admin.post("/keys", json!({"name": name, "roles": roles, "stores": stores})).await;
        (created.status != 429).then_some(created)
    });
    created.await.expect(201).body["secret"].as_str().expect("the response has the secret").to_owned()
}

/// Creates the API key with which the order and sync services authenticate to the cluster, and returns a file with its secret.
pub async fn service_key_file(admin: &Http) -> NamedTempFile {
    let file = NamedTempFile::new().unwrap();
    std::fs::write(&file, key(admin, "services", &["admin"], None).await).unwrap();
    file
}

/// Returns the audit log lines, from all nodes, that contain every string in `parts`.
fn audit_log_lines(cluster: &Cluster, parts: &[&str]) -> Vec<String> {
    let output: Vec<String> = cluster.nodes.iter().map(Node::output).collect();
    let lines = output.iter().flat_map(|output| output.lines()).filter(|line| line.contains("administered"));
    lines.filter(|line| parts.iter().all(|part| line.contains(part))).map(str::to_owned).collect()
}

/// Creates a row in each of S1, S2 and S3, and a receipt, hold, order, transfer, stocktake, subscription and group in each of S1 and S2.
pub async fn seed_records(admin: &Http) {
    for store in ["S1", "S2", "S3"] {
        let new = json!({"storeId": store, "itemId": "A", "available": 100});
        admin.post("/admin/newSKU", new).await.expect(201);
    }
    for store in ["S1", "S2"] {
        admin.post(&format!("/inventory/{store}/items/A/receive"), json!({"qty": 1})).await.expect(200);
    }
    for (store_index, store) in ["S1", "S2"].into_iter().enumerate() {
        let lines = json!([{"storeId": store, "itemId": "A", "qty": 1}]);
        admin.post("/holds", json!({"holdId": HOLD[store_index], "lines": lines})).await.expect(201);
        admin.post("/orders", json!({"orderId": ORDER[store_index], "lines": lines})).await.expect(201);
        let sent = json!({"transferId": TRANSFER[store_index], "itemId": "A", "fromStoreId": store, "toStoreId": "S3", "qty": 1});
        admin.post("/transfers", sent).await.expect(201);
        admin
            .post("/stocktakes", json!({"stocktakeId": STOCKTAKE[store_index], "storeId": store}))
            .await
            .expect(201);
        let mut webhook = body_of("POST", "/subscriptions", store_index);
        webhook["subscriptionId"] = SUBSCRIPTION[store_index].into();
        admin.post("/subscriptions", webhook).await.expect(201);
        let group = Some(json!({"storeIds": [store]}));
        admin.send(Method::PUT, &format!("/groups/{}", GROUP[store_index]), &[], group).await.expect(200);
    }
}

/// Builds a request path for a route, using the records of store S1 (`store_index` 0) or S2 (1).
pub fn path_of(access: &Access, store_index: usize) -> String {
    let store = ["S1", "S2"][store_index];
    let path = access
        .path
        .replace("{storeId}", store)
        .replace("{itemId}", "A")
        .replace("{holdId}", HOLD[store_index])
        .replace("{orderId}", ORDER[store_index])
        .replace("{transferId}", TRANSFER[store_index])
        .replace("{stocktakeId}", STOCKTAKE[store_index])
        .replace("{groupId}", GROUP[store_index])
        .replace("{runId}", "RUN-01981c50-0000-7000-8000-000000000001")
        .replace("{name}", "nobody")
        .replace("{kind}/{instance}", "sync/nothing")
        .replace("{sinkId}", "nothing")
        .replace("{id}", "99")
        .replace("{seq}", RECEIPT_SEQ[store_index])
        .replace("{subscriptionId}", SUBSCRIPTION[store_index])
        .replace("{deadLetterId}", "D-01981c50-0000-7000-8000-000000000001")
        .replace("{letterId}", "D-01981c50-0000-7000-8000-000000000001");
    // Without a `storeId` parameter, these lists are filtered to the caller's stores instead of returning 403.
    let is_list = access.method == "GET"
        && [
            "/holds",
            "/orders",
            "/transfers",
            "/stocktakes",
            "/report",
            "/report/stock-value",
            "/report/items",
            "/report/period",
            "/agreements",
        ]
        .contains(&access.path);
    let names_store = is_list || access.scope == Scope::Parameter;
    let of_store = if names_store { format!("storeId={store}") } else { String::new() };
    // An authorized feed request would stream forever, so it gets an invalid cursor, which is refused only after authorization.
    let after = if path.ends_with("/feed") { "&after=nothing" } else { "" };
    format!("{path}?{of_store}{after}")
}

/// Builds a request body for a route, using store S1 (`store_index` 0) or S2 (1). Routes that need no body get an empty object.
pub fn body_of(method: &str, pattern: &str, store_index: usize) -> Value {
    let store = ["S1", "S2"][store_index];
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
        "/orders/{orderId}/refunds" => json!({"refundId": "r1", "amountMinor": 1, "currency": "EUR"}),
        "/orders/{orderId}/refund"
        | "/orders/{orderId}/chargebacks"
        | "/orders/{orderId}/chargebacks/reverse"
        | "/orders/{orderId}/held-refunds/release"
        | "/orders/{orderId}/held-refunds/dismiss" => json!({"paymentId": "p1"}),
        "/holds/{holdId}/extend" | "/orders/{orderId}/extend" => json!({"ttlSeconds": 60}),
        "/transfers" => json!({"itemId": "A", "fromStoreId": store, "toStoreId": "S3", "qty": 1}),
        "/transfers/{transferId}" => json!({"expectedAt": "2099-01-05T08:00:00Z"}),
        "/transfers/{transferId}/close" => json!({"reason": "lost"}),
        "/stores/{storeId}/heartbeat" if method == "POST" => {
            json!({"completeThrough": "2099-01-05T08:00:00Z"})
        }
        "/catalog/{itemId}/stop-sale" if method == "PUT" => json!({"reason": "recall"}),
        "/stores/{storeId}/write-back" => json!({"paused": false}),
        "/stocktakes" => json!({"storeId": store}),
        "/stocktakes/{stocktakeId}/tallies" => json!([{"tallyId": "t1", "itemId": "A", "qty": 100}]),
        "/stocktakes/{stocktakeId}/post" => json!({"uncounted": "KEEP"}),
        "/stocktakes/{stocktakeId}/counters" => json!({"counterId": "c1", "status": "FINISHED"}),
        "/runs/{runId}/agreements" => {
            json!({"storeId": store, "occurredAt": "2026-01-05T08:00:00Z", "entries": []})
        }
        "/runs/{runId}/agreements/withdraw" => json!({"storeId": store, "itemIds": []}),
        "/movements/{seq}/reverse" => json!({"reason": "mistake"}),
        "/batch" => json!({"commands": [{"op": "reserve", "lines": lines}]}),
        path if path.ends_with("/reserve") => json!({"qty": 1}),
        path if path.ends_with("}/confirm") && path.starts_with("/inv") => {
            json!({"holdId": HOLD[store_index]})
        }
        path if path.ends_with("}/release") && path.starts_with("/inv") => {
            json!({"holdId": HOLD[store_index]})
        }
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
        "/time-zone" => json!({"timeZone": "UTC"}),
        // That day has not ended, so an authorized request closes nothing.
        "/periods/close" | "/periods/reopen" => json!({"through": "2999-01-31"}),
        "/keys" => json!({"name": "another", "roles": ["read"]}),
        // These bodies are deliberately invalid, so that an authorized request changes neither the leader nor the settings.
        "/cluster/leader" => json!({"to": 99}),
        "/config" => json!({"nothing": 0}),
        _ => json!({}),
    }
}

/// Returns the error code of a 401 or 403 response, or "allowed" if the request passed authorization.
fn authorization_result(response: &HttpResponse) -> String {
    match response.status {
        401 | 403 => response.code().to_owned(),
        429 => panic!("this test must not hit the rate limit: {response:?}"),
        _ => "allowed".to_owned(),
    }
}

/// The credentials for one role: one is valid in all stores, and the other only in S1.
struct RoleCredentials {
    role: Role,
    all_stores: String,
    only_s1: String,
}

/// The valid and invalid credentials with which the test calls each route.
struct Callers {
    by_role: Vec<RoleCredentials>,
    expired: String,
    tampered: String,
    revoked: String,
}

impl Callers {
    /// Issues tokens for the read and sell roles, and API keys for the stock and admin roles. The expired, tampered and revoked
    /// credentials all claim the admin role, so only authentication can refuse them.
    async fn make(admin: &Http, issuer: &Issuer) -> Self {
        let mut by_role = Vec::new();
        for role in Role::ALL {
            let (name, roles, one) = (role.as_str(), &[role.as_str()][..], Some(&["S1"][..]));
            let (all_stores, only_s1) = match role {
                Role::Read | Role::Sell => {
                    (issuer.token(name, roles, None, 3600), issuer.token(name, roles, one, 3600))
                }
                Role::Stock | Role::Admin => {
                    (key(admin, name, roles, None).await, key(admin, &format!("{name}1"), roles, one).await)
                }
            };
            by_role.push(RoleCredentials { role, all_stores, only_s1 });
        }
        let revoked = key(admin, "gone", &["admin"], None).await;
        admin.send(Method::DELETE, "/keys/gone", &[], None).await.expect(200);
        // The tampered token combines an administrator's claims with the signature of a reader's token.
        let (reader, boss) =
            (issuer.token("reader", &["read"], None, 3600), issuer.token("boss", &["admin"], None, 3600));
        let (claims, signature) = (boss.rsplit_once('.').unwrap().0, reader.rsplit_once('.').unwrap().1);
        let tampered = format!("{claims}.{signature}");
        Self { by_role, expired: issuer.token("boss", &["admin"], None, -3600), tampered, revoked }
    }

    fn for_role(&self, role: Role) -> &RoleCredentials {
        self.by_role.iter().find(|credentials| credentials.role == role).expect("every role has credentials")
    }
}

/// Checks the routes of one service, and prints a Markdown table row for each route with the result for each kind of credential.
struct AccessTable<'a> {
    service: &'a str,
    http: Http,
    callers: &'a Callers,
}

impl AccessTable<'_> {
    fn print_header() {
        println!(
            "| service | route | no credentials | expired token | tampered token | revoked key | wrong role | wrong store | \
             right |\n|---|---|---|---|---|---|---|---|---|"
        );
    }

    /// Calls a route with `credential` on the records of the store at `store_index`, and returns the authorization result.
    async fn call(&self, access: &Access, credential: Option<&str>, store_index: usize) -> String {
        let (method, path) = (access.method.parse().unwrap(), path_of(access, store_index));
        let body = (method != Method::GET).then(|| body_of(access.method, access.path, store_index));
        authorization_result(&self.http.with_key(credential).send(method, &path, &[], body).await)
    }

    /// Calls a route with every kind of credential, asserts that only the authorized ones are allowed, and prints the table row.
    async fn check_route(&self, access: &Access) {
        let (service, callers, route) =
            (self.service, self.callers, format!("{} {}", access.method, access.path));
        let invalid_credentials =
            [None, Some(&callers.expired), Some(&callers.tampered), Some(&callers.revoked)];
        // A node looks up at most 100 unknown keys a second, and each route is called with the revoked one.
        tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        let mut line = Vec::new();
        for credential in invalid_credentials {
            line.push(self.call(access, credential.map(String::as_str), 0).await);
        }
        let (role, other) = match access.need {
            Need::Nothing => {
                assert_eq!(line, ["allowed"; 4], "{service}: {route}");
                println!("| {service} | `{route}` | {} | – | – | allowed |", line.join(" | "));
                return;
            }
            // Each command in a batch needs its own role. The test's batch has a reservation, which needs the sell role.
            Need::AnyRole if access.path == "/batch" => (Role::Sell, Some(Role::Stock)),
            // Fulfillments and returns accept either the sell role or the stock role.
            Need::AnyRole if access.path.starts_with("/orders/") => (Role::Sell, Some(Role::Read)),
            Need::AnyRole | Need::Role(Role::Read) => (Role::Read, None),
            Need::Role(Role::Sell) => (Role::Sell, Some(Role::Stock)),
            Need::Role(role @ (Role::Stock | Role::Admin)) => (role, Some(Role::Sell)),
        };
        assert_eq!(line, ["unauthenticated"; 4], "{service}: {route}");
        line.push(match other {
            Some(other) => self.call(access, Some(&callers.for_role(other).all_stores), 0).await,
            None => "–".to_owned(),
        });
        line.push(match access.scope {
            Scope::NoStore => "–".to_owned(),
            // This list has no `storeId` parameter. It is filtered to the caller's stores, so S2 must be missing from it.
            _ if service == "node" && access.path == StoreListRoute::List.access().path => {
                for store in ["S1", "S2"] {
                    let heartbeat = body_of("POST", "/stores/{storeId}/heartbeat", 0);
                    self.http.post(&format!("/stores/{store}/heartbeat"), heartbeat).await.expect(200);
                }
                let scoped = self.http.with_key(Some(&callers.for_role(role).only_s1));
                let page = scoped.get(access.path).await.expect(200).body;
                assert_contains(&route, &json!([{"storeId": "S1"}]), &page["stores"]);
                "–".to_owned()
            }
            // So are these two.
            _ if access.path == "/inventory" => {
                let scoped = self.http.with_key(Some(&callers.for_role(role).only_s1));
                let page = scoped.get(access.path).await.expect(200).body;
                assert_contains(&route, &json!([{"storeId": "S1"}]), &page["stores"]);
                "–".to_owned()
            }
            _ if access.path == "/oversold" => {
                for store in ["S1", "S2"] {
                    self.http
                        .post("/admin/newSKU", json!({"storeId": store, "itemId": "O", "available": 0}))
                        .await
                        .expect(201);
                    self.http
                        .post(&format!("/inventory/{store}/items/O/sale"), json!({"qty": 1}))
                        .await
                        .expect(200);
                }
                let scoped = self.http.with_key(Some(&callers.for_role(role).only_s1));
                let page = scoped.get(access.path).await.expect(200).body;
                assert_contains(&route, &json!([{"storeId": "S1"}]), &page["rows"]);
                "–".to_owned()
            }
            // And this one, in which the catalog's changes are hidden too.
            _ if access.path == "/runs/{runId}/changes" => {
                let run = "RUN-00000000-0000-0000-0000-000000000099";
                self.http
                    .post("/admin/newSKU", json!({"storeId": "S2", "itemId": "R", "available": 0}))
                    .await
                    .expect(201);
                let stop = json!({"reason": "recall", "runId": run});
                holdfast_kit::scenario::requests::put(&self.http, "/catalog/R/stop-sale", stop)
                    .await
                    .expect(200);
                let scoped = self.http.with_key(Some(&callers.for_role(role).only_s1));
                let page = scoped.get(&format!("/runs/{run}/changes")).await.expect(200).body;
                assert_eq!((&page["total"], &page["changes"]), (&json!(1), &json!([])));
                "–".to_owned()
            }
            _ => self.call(access, Some(&callers.for_role(role).only_s1), 1).await,
        });
        let refused = line[4..].iter().all(|result| ["forbidden", "–"].contains(&result.as_str()));
        assert!(refused, "{service}: {route}: {line:?}");
        // The authorized request goes last, because it may change the record that the other requests refer to.
        line.push(self.call(access, Some(&callers.for_role(role).all_stores), 0).await);
        assert_eq!(line[6], "allowed", "{service}: {route}");
        println!("| {service} | `{route}` | {} |", line.join(" | "));
    }
}

/// Reads the order service's routes from its OpenAPI document, and returns the access rule of the matching node route for each.
pub async fn routes_of_order(order: &Http) -> Vec<Access> {
    let document = order.get("/openapi.json").await.expect(200).body;
    let paths = document["paths"].as_object().expect("the OpenAPI document has paths").iter();
    let routes = paths.flat_map(|(path, methods)| {
        methods.as_object().unwrap().keys().map(move |method| (method.to_uppercase(), path))
    });
    let node_rule = |(method, path): (String, &String)| {
        *NODE
            .iter()
            .find(|access| access.method == method && access.path == path)
            .expect("the node has the same route")
    };
    routes.map(node_rule).collect()
}

/// To print the access table, run `cargo test --workspace --test it authorization::every_route -- --nocapture`.
#[tokio::test]
async fn every_route_allows_only_authorized_callers() {
    let issuer = Issuer::make();
    let mut cluster = Cluster::start_with_auth(1, &issuer.node_flags().each_ref().map(String::as_str)).await;
    let admin = cluster.leader_http().await;
    seed_records(&admin).await;
    let callers = Callers::make(&admin, &issuer).await;
    let service_key = service_key_file(&admin).await;
    let service_key = ["--api-key-file", service_key.path().to_str().unwrap()];
    let (order, sync) =
        (OrderService::start(&cluster, &service_key).await, Sync::start(&cluster, &service_key).await);

    AccessTable::print_header();
    let of_order = AccessTable { service: "order", http: order.http(), callers: &callers };
    let routes = routes_of_order(&order.http()).await;
    assert!(routes.len() > 10, "{routes:?}");
    for access in &routes {
        of_order.check_route(access).await;
    }
    let of_sync = AccessTable { service: "sync", http: sync.http(), callers: &callers };
    for access in SYNC.iter() {
        of_sync.check_route(access).await;
    }
    let of_node = AccessTable { service: "node", http: admin.clone(), callers: &callers };
    for access in NODE.iter() {
        of_node.check_route(access).await;
    }
    // A path without an access rule is denied by default: only an administrator gets 404 for it.
    let seller = admin.with_key(Some(&callers.for_role(Role::Sell).all_stores));
    seller.get("/nowhere").await.expect_problem(403, "forbidden");
    admin.get("/nowhere").await.expect_problem(404, "unknown_route");
    let response = admin.with_key(None).get("/cluster").await.expect_problem(401, "unauthenticated");
    assert_eq!(response.header("www-authenticate"), "Bearer");
}

#[tokio::test]
async fn movements_record_the_caller_as_actor_and_idempotency_keys_are_scoped_per_caller() {
    let mut cluster = Cluster::start_with_auth(3, &[]).await;
    let admin = cluster.leader_http().await;
    seed_records(&admin).await;
    let (one, other) =
        (key(&admin, "till-1", &["stock"], None).await, key(&admin, "till-2", &["stock"], None).await);
    // The requests go to a follower, which forwards them to the leader with the caller's credentials.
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
    assert_eq!(others.header("idempotency-replayed"), "", "idempotency keys are scoped to the caller");
    let history = admin.get("/inventory/S1/items/A/movements?limit=2").await.expect(200);
    let actors: Vec<&str> = history.body["movements"]
        .as_array()
        .unwrap()
        .iter()
        .map(|movement| movement["actor"].as_str().unwrap())
        .collect();
    assert_eq!(actors, ["till-2", "till-1"]);
    // API keys are replicated to every node, and their secrets appear in no node's log output.
    cluster.equal_digests().await;
    for node in &cluster.nodes {
        for secret in [one.as_str(), other.as_str(), ADMIN_KEY] {
            assert!(!node.output().contains(secret), "node {} logged a secret", node.id);
        }
    }
    admin.send(Method::DELETE, "/keys/till-1", &[], None).await.expect(200);
    let revoked_client = cluster.follower_http().await.with_key(Some(&one));
    eventually("the follower rejects the revoked key", || async {
        (revoked_client.get("/whoami").await.status == 401).then_some(())
    })
    .await;
}

#[tokio::test]
async fn the_sync_service_authenticates_callers_through_the_cluster_and_acts_on_their_behalf() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    seed_records(&admin).await;
    let service_key = service_key_file(&admin).await;
    let service_key =
        ["--api-key-file", service_key.path().to_str().unwrap(), "--subscriptions-every-ms", "10"];
    let sync = Sync::start(&cluster, &service_key).await;
    let boss = sync.http().with_key(Some(&key(&admin, "boss", &["admin"], Some(&["S1"])).await));
    let chief = sync.http().with_key(Some(&key(&admin, "chief", &["admin"], None).await));
    let till = sync.http().with_key(Some(&key(&admin, "till", &["stock"], Some(&["S1"])).await));

    let event = json!([{"eventId": "e1", "occurredAt": "2999-01-01T00:00:00Z", "type": "SALE", "itemId": "B", "qty": 1}]);
    till.post("/stores/S2/events", event.clone()).await.expect_problem(403, "forbidden");
    let reported = till.post("/stores/S1/events", event).await.expect(207);
    let letter = reported.body["results"][0]["deadLetterId"]
        .as_str()
        .expect("the sale of an unknown item is dead-lettered")
        .to_owned();
    admin.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "B", "available": 9})).await.expect(201);
    chief.post(&format!("/dlq/{letter}/replay"), json!({})).await.expect(200);
    let history = admin.get("/inventory/S1/items/B/movements?limit=1").await.expect(200);
    assert_eq!(history.body["movements"][0]["actor"], "chief");
    assert_eq!(audit_log_lines(&cluster, &["DELETE", &letter, "\"chief\""]).len(), 1);

    let webhook = json!({"url": "http://127.0.0.1:9/hook"});
    let created = boss.post("/stores/S1/subscriptions", webhook).await.expect(201);
    let created = created.body["subscriptionId"].as_str().unwrap().to_owned();
    boss.send(Method::DELETE, &format!("/stores/S1/subscriptions/{created}"), &[], None).await.expect(200);
    assert_eq!(audit_log_lines(&cluster, &["POST", "\"/subscriptions\"", "\"boss\""]).len(), 1);
    assert_eq!(audit_log_lines(&cluster, &["DELETE", &created, "\"boss\""]).len(), 1);
    // The sync service has polled the subscription secrets throughout the test, but the audit log records that only once.
    assert_eq!(audit_log_lines(&cluster, &["GET", "\"/subscriptions\"", "\"services\""]).len(), 1);

    eventually("the till can read its store's view", || async {
        (till.get("/state/S1/A").await.status == 200).then_some(())
    })
    .await;
    till.get("/state/S2/A").await.expect_problem(403, "forbidden");
}

#[tokio::test]
async fn admin_requests_are_audit_logged_once_and_have_no_actor_without_authentication() {
    let mut secured = Cluster::start_with_auth(3, &["--rate-limit", "1000", "--log-level", "warn"]).await;
    let admin = secured.leader_http().await;
    let boss = key(&admin, "boss", &["admin"], None).await;
    let follower = secured.follower_http().await.with_key(Some(&boss));
    let revoked = follower.send(Method::DELETE, "/keys/nobody", &[], None).await;
    let revoked = revoked.expect_problem(404, "unknown_api_key");
    assert_eq!(revoked.headers.get_all("ratelimit").iter().count(), 1, "{revoked:?}");
    assert_eq!(audit_log_lines(&secured, &["\"/keys/nobody\""]).len(), 1, "only the leader logs the request");
    follower.get("/cluster/backup").await.expect(200);
    follower.get("/subscriptions?secrets=1").await.expect(200);
    follower.get("/subscriptions").await.expect(200);
    let webhook = body_of("POST", "/subscriptions", 0);
    let subscribe =
        json!({"op": "subscribe", "storeId": "S1", "url": webhook["url"], "secret": webhook["secret"]});
    follower.post("/batch", json!({"commands": [subscribe]})).await.expect(200);
    for path in ["/cluster/backup", "/subscriptions", "/batch"] {
        assert_eq!(audit_log_lines(&secured, &[&format!("{path:?}"), "\"boss\""]).len(), 1, "{path}");
    }

    let mut unsecured = Cluster::start(1).await;
    unsecured.leader_http().await.post("/cluster/snapshot", json!({})).await.expect(200);
    let entries = audit_log_lines(&unsecured, &["\"/cluster/snapshot\""]);
    assert!(entries.len() == 1 && !entries[0].contains("actor"), "{entries:?}");
}

#[tokio::test]
async fn a_token_authenticates_its_subject_until_the_issuer_rotates_its_keys() {
    let mut issuer = Issuer::make();
    let mut cluster = Cluster::start_with_auth(1, &issuer.node_flags().each_ref().map(String::as_str)).await;
    let admin = cluster.leader_http().await;
    seed_records(&admin).await;
    let alice = issuer.token("alice", &["stock"], Some(&["S1"]), 3600);
    let http = admin.with_key(Some(&alice));
    let me = http.get("/whoami").await.expect(200).body;
    assert_eq!(
        (&me["name"], &me["roles"], &me["stores"]),
        (&json!("jwt:alice"), &json!(["stock"]), &json!(["S1"]))
    );
    let expires_in_ms = me["expiresInMs"].as_u64().expect("the token has an expiry");
    assert!((1..=3_630_000).contains(&expires_in_ms), "{me}");
    http.post("/inventory/S1/items/A/adjust", json!({"delta": 3, "reason": "found"})).await.expect(200);
    let history = admin.get("/inventory/S1/items/A/movements?limit=1").await.expect(200);
    assert_eq!(history.body["movements"][0]["actor"], "jwt:alice");
    issuer.renew();
    eventually("the token signed with the old key is rejected", || async {
        (http.get("/whoami").await.status == 401).then_some(())
    })
    .await;
    let renewed = issuer.token("alice", &["stock"], None, 3600);
    admin.with_key(Some(&renewed)).get("/whoami").await.expect(200);
    assert!(!cluster.nodes[0].output().contains(&alice), "the node logged a token");
}
