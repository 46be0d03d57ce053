//! The roles `browse`, `till` and `floor`, and the staff name, with real processes.

use std::collections::BTreeSet;

use holdfast_api::access::{NODE, Need, SYNC};
use holdfast_api::time::rfc3339;
use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::{Cluster, Http, Issuer, OrderService, Sync};
use holdfast_model::{Role, UtcMillis};
use reqwest::Method;
use serde_json::{Value, json};

use super::authorization::{body_of, key, path_of, routes_of_order, seed_records, service_key_file};

const ROW: &str = "/inventory/S1/items/A";

const BROWSE: &[&str] = &[
    "GET /whoami",
    "POST /availability",
    "GET /catalog",
    "GET /catalog/{itemId}",
    "GET /scale-labels",
    "GET /time-zone",
    "GET /categories",
    "GET /off-sale",
];

const TILL: &[&str] = &[
    "GET /inventory/{storeId}/items",
    "GET /inventory/{storeId}/items/{itemId}",
    "GET /items/{itemId}",
    "GET /state/{storeId}",
    "GET /state/{storeId}/{itemId}",
    "GET /stores/{storeId}",
    "POST /stores/{storeId}/heartbeat",
    "POST /stores/{storeId}/events",
    "POST /inventory/{storeId}/items/{itemId}/sale",
    "POST /calls",
];

/// Besides the routes of `read`, except the report that shows only costs.
const FLOOR: &[&str] = &[
    "POST /inventory/{storeId}/items/{itemId}/count",
    "POST /inventory/{storeId}/items/{itemId}/receive",
    "POST /stores/{storeId}/events",
    "POST /blocks",
    "POST /blocks/{holdId}/release",
    "POST /blocks/{holdId}/write-off",
    "POST /transfers",
    "POST /transfers/{transferId}/ship",
    "POST /transfers/{transferId}/receive",
    "POST /transfers/{transferId}/close",
    "POST /orders/{orderId}/picks",
    "POST /orders/{orderId}/fulfillments",
    "POST /orders/{orderId}/returns",
    "POST /stocktakes",
    "POST /stocktakes/{stocktakeId}/tallies",
    "POST /stocktakes/{stocktakeId}/counters",
    "GET /dead-letters",
    "GET /dead-letter-groups",
    "GET /dlq",
    "POST /calls",
];

async fn start(flags: &[&str]) -> (Cluster, Http) {
    let mut cluster = Cluster::start_with_auth(1, flags).await;
    let admin = cluster.leader_http().await;
    seed_records(&admin).await;
    (cluster, admin)
}

async fn caller(admin: &Http, name: &str, role: &str) -> Http {
    admin.with_key(Some(&key(admin, name, &[role], Some(&["S1"])).await))
}

fn now() -> String {
    rfc3339(UtcMillis(std::time::UNIX_EPOCH.elapsed().unwrap().as_millis().try_into().unwrap()))
}

async fn last_movement(http: &Http) -> Value {
    http.get(&format!("{ROW}/movements?limit=1")).await.expect(200).body["movements"][0].take()
}

/// Where the body decides, `body_of` gives one that no limited role may send. The next test has the others.
#[tokio::test]
async fn each_limited_role_reaches_only_its_routes_on_every_service() {
    let (cluster, admin) = start(&[]).await;
    let file = service_key_file(&admin).await;
    let flags = ["--api-key-file", file.path().to_str().unwrap()];
    let (order, sync) = (OrderService::start(&cluster, &flags).await, Sync::start(&cluster, &flags).await);
    let of_order = routes_of_order(&order.http()).await;
    let services = [(cluster.http(0), &NODE[..]), (sync.http(), &SYNC[..]), (order.http(), &of_order[..])];
    let mut wrong = BTreeSet::new();
    for (role, listed) in [("browse", BROWSE), ("till", TILL), ("floor", FLOOR)] {
        let secret = key(&admin, role, &[role], None).await;
        for (http, routes) in &services {
            let http = http.with_key(Some(&secret));
            for access in routes.iter().filter(|access| access.need != Need::Nothing) {
                let route = format!("{} {}", access.method, access.path);
                let is_allowed = BROWSE.iter().chain(listed).any(|it| *it == route)
                    || (role == "floor"
                        && access.need == Need::Role(Role::Read)
                        && !["/report/stock-value", "/report/period"].contains(&access.path));
                let body = (access.method != "GET").then(|| body_of(access.method, access.path, 0));
                let response =
                    http.send(access.method.parse().unwrap(), &path_of(access, 0), &[], body).await;
                if response.status == 401 || is_allowed == (response.status == 403) {
                    wrong.insert(format!("{role}: {route}: {}", response.status));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[tokio::test]
async fn a_commands_content_decides_whether_a_limited_role_may_send_it() {
    let (_cluster, admin) = start(&[]).await;
    let (till, floor) = (caller(&admin, "till", "till").await, caller(&admin, "phone", "floor").await);
    let event = |kind: &str| json!({"op": "storeEvent", "type": kind, "eventId": kind, "occurredAt": now(), "qty": 1});
    let run = "RUN-01981c50-0000-7000-8000-000000000001";
    for (mut command, times, statuses) in [
        (json!({"op": "receive", "qty": 1, "kind": "RETURN"}), 1, [200, 200]),
        (json!({"op": "receive", "qty": 1}), 1, [403, 200]),
        (event("SALE"), 101, [200, 403]),
        (event("RETURN"), 1, [200, 200]),
        (event("RECEIPT"), 1, [403, 200]),
        (event("WASTE"), 1, [403, 200]),
        (event("WASTE"), 101, [403, 403]),
        (json!({"op": "adjust", "delta": -1, "reason": "broken"}), 1, [403, 200]),
        (json!({"op": "adjust", "delta": 1, "reason": "found"}), 1, [403, 403]),
        (json!({"op": "createSku", "available": 0}), 1, [403, 200]),
        (json!({"op": "createSku", "available": 1}), 1, [403, 403]),
        (json!({"op": "count", "counted": 0}), 100, [403, 200]),
        (json!({"op": "count", "counted": 0}), 101, [403, 403]),
        (json!({"op": "count", "counted": 0, "runId": run}), 1, [403, 403]),
        (json!({"op": "count", "counted": 0, "bookEntry": true}), 1, [403, 403]),
        (json!({"op": "policy", "safetyStock": 9}), 1, [403, 403]),
    ] {
        command["itemId"] = "A".into();
        for (store, statuses) in [("S1", statuses), ("S2", [403; 2])] {
            command["storeId"] = store.into();
            for (http, status) in [&till, &floor].into_iter().zip(statuses) {
                let response = http.post("/batch", json!({"commands": vec![&command; times]})).await;
                assert_eq!(response.status, status, "{times} of {command}: {response:?}");
            }
        }
    }
}

#[tokio::test]
async fn a_till_voids_only_its_own_events() {
    let (cluster, admin) = start(&[]).await;
    let file = service_key_file(&admin).await;
    let sync = Sync::start(&cluster, &["--api-key-file", file.path().to_str().unwrap()]).await;
    let one = sync.http().with_key(Some(&key(&admin, "one", &["till"], Some(&["S1"])).await));
    let other = sync.http().with_key(Some(&key(&admin, "other", &["till"], None).await));
    let sale =
        |id: &str| json!({"eventId": id, "type": "SALE", "occurredAt": now(), "itemId": "A", "qty": 3});
    let void =
        |id: &str, of: &str| json!({"eventId": id, "type": "VOID", "occurredAt": now(), "voidsEventId": of});
    let applied = json!({"status": "APPLIED"});
    let refused = json!({"status": "DEAD_LETTERED", "problem": {"code": "forbidden"}});
    for (till, events, results, on_hand) in [
        (&other, json!([void("early", "s1")]), json!([refused]), 100),
        (&one, json!([sale("s1")]), json!([applied]), 97),
        (&other, json!([void("foreign", "s1"), sale("s2")]), json!([refused, applied]), 94),
        (&one, json!([void("v1", "s1")]), json!([applied]), 97),
        (&other, json!([void("w1", "v1")]), json!([refused]), 97),
        (&one, json!([void("w2", "v1")]), json!([applied]), 94),
        (&one, json!([sale("s3"), void("v3", "s3")]), json!([applied, applied]), 94),
    ] {
        let response = till.post("/stores/S1/events", events.clone()).await;
        assert_contains(&events.to_string(), &results, &response.body["results"]);
        assert_eq!(admin.get(ROW).await.body["onHand"], on_hand, "{events}");
    }
}

#[tokio::test]
async fn staff_reverse_only_their_own_movements_and_a_supervisor_any() {
    let issuer = Issuer::make();
    let trust = issuer.node_flags();
    let flags: Vec<&str> = trust.iter().map(String::as_str).chain(["--jwt-limited-roles"]).collect();
    let (_cluster, admin) = start(&flags).await;
    let (phone, supervisor) = (caller(&admin, "phone", "floor").await, caller(&admin, "boss", "stock").await);
    let colleague = admin.with_key(Some(&issuer.token("ana", &["floor", "sell"], None, 3600)));
    for (author, undoer, status) in [
        (&phone, &colleague, 403),
        (&supervisor, &phone, 403),
        (&phone, &phone, 200),
        (&colleague, &colleague, 200),
        (&phone, &supervisor, 200),
    ] {
        for (task, body) in [("receive", json!({"qty": 2})), ("count", json!({"counted": 50}))] {
            author.post(&format!("{ROW}/{task}"), body).await.expect(200);
            let path = format!("/movements/{}/reverse", last_movement(&admin).await["seq"]);
            undoer
                .post(&path, json!({"reason": "mistake", "withdrawCount": task == "count"}))
                .await
                .expect(status);
        }
    }
}

#[tokio::test]
async fn a_device_gets_the_role_of_its_enrolment_and_limited_roles_are_listed_apart() {
    let (_cluster, admin) = start(&[]).await;
    let enrol =
        |role: &str| admin.post("/enrolments", json!({"name": "phone", "storeId": "S1", "role": role}));
    enrol("admin").await.expect_problem(400, "malformed");
    let (code, secret) =
        (enrol("floor").await.expect(201).body["code"].take(), format!("hfk_{}", "5a".repeat(32)));
    let device =
        admin.with_key(None).post("/enrolments/redeem", json!({"code": code, "secret": secret})).await;
    assert_eq!(device.body, json!({"name": "phone", "storeId": "S1", "limitedRoles": ["floor"]}));
    let me = admin.with_key(Some(&secret)).get("/whoami").await.body;
    assert_eq!(me, json!({"name": "phone", "roles": [], "limitedRoles": ["floor"], "stores": ["S1"]}));

    admin
        .post("/keys", json!({"name": "till", "roles": ["sell"], "limitedRoles": ["till"]}))
        .await
        .expect(201);
    let list = admin.get("/keys").await.body;
    assert_contains("the key", &json!({"roles": ["sell"], "limitedRoles": ["till"]}), &list["keys"][1]);
    assert_contains("the device", &json!({"roles": [], "limitedRoles": ["floor"]}), &list["keys"][0]);
}

#[tokio::test]
async fn every_node_records_the_staff_name_and_a_retry_may_change_it() {
    let mut cluster = Cluster::start_with_auth(3, &[]).await;
    let admin = cluster.leader_http().await;
    seed_records(&admin).await;
    let (secret, path) = (key(&admin, "phone", &["floor"], Some(&["S1"])).await, format!("{ROW}/receive"));
    for node in 0..3 {
        let (phone, id) = (cluster.http(node).with_key(Some(&secret)), node.to_string());
        for (name, status) in [("a%0Ab", 400), ("%ff", 400), ("Jos%C3%A9%20M.", 200), ("Ana", 200)] {
            let headers = [("holdfast-staff", name), ("idempotency-key", id.as_str())];
            phone.send(Method::POST, &path, &headers, Some(json!({"qty": 1}))).await.expect(status);
        }
        let expected = json!({"actor": "phone", "staff": "José M.", "onHand": 101 + node});
        assert_contains("the receipt", &expected, &last_movement(&phone).await);
    }
}
