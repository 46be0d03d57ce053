//! What the audit log says about refusals, keys, the catalog and groups.

use holdfast_kit::{Cluster, Node, eventually};
use reqwest::Method;
use serde_json::{Value, json};

use super::authorization::key;

const FLAGS: [&str; 2] = ["--log-level", "warn"];

/// The log lines of all nodes that have every field of `wanted`.
pub fn lines(cluster: &Cluster, wanted: &Value) -> Vec<String> {
    let output = String::from_iter(cluster.nodes.iter().map(Node::output));
    let fields =
        Vec::from_iter(wanted.as_object().unwrap().iter().map(|(name, value)| format!("{name}={value}")));
    output.lines().filter(|line| fields.iter().all(|field| line.contains(field))).map(str::to_owned).collect()
}

#[tokio::test]
async fn each_change_and_refusal_is_logged_once_and_without_secrets() {
    let mut cluster = Cluster::start_with_auth(3, &FLAGS).await;
    let admin = cluster.follower_http().await;
    let secret = key(&admin, "till", &["sell", "till"], Some(&["S1"])).await;
    let till = admin.with_key(Some(&secret));
    let commands = json!({"commands": [
        {"op": "createSku", "storeId": "S1", "itemId": "A", "available": 1},
        {"op": "putCatalogItem", "itemId": "A", "name": "Mug"},
        {"op": "putCatalogItem", "itemId": "B", "name": "Cap"},
        {"op": "setGroup", "groupId": "north", "storeIds": ["S1"]},
        {"op": "deleteGroup", "groupId": "south"},
    ]});
    admin.post("/batch", commands.clone()).await.expect(200);
    admin.send(Method::DELETE, "/catalog/B", &[], None).await.expect(200);
    till.post("/batch", commands).await.expect(403);
    till.get("/keys").await.expect(403);
    let rotated = admin.post("/keys/till/rotate", json!({"overlapSeconds": 60})).await.expect(200).body;
    admin.send(Method::DELETE, "/keys/till", &[], None).await.expect(200);
    let enrolment = json!({"name": "phone", "storeId": "S1", "role": "floor"});
    let code = admin.post("/enrolments", enrolment).await.expect(201).body["code"].clone();
    let device = format!("hfk_{}", "7".repeat(64));
    let anonymous = admin.with_key(None);
    anonymous.post("/enrolments/redeem", json!({"code": "mistyped", "secret": device})).await.expect(403);
    anonymous.post("/enrolments/redeem", json!({"code": code, "secret": device})).await.expect(200);
    anonymous.get("/feed?ticket=mistyped").await.expect(401);
    till.get("/whoami").await.expect(401);

    for wanted in [
        json!({"change": "create_key", "subject": "till", "roles": "sell, till", "stores": "S1"}),
        json!({"change": "rotate_key", "subject": "till", "roles": "sell, till", "overlap_seconds": 60}),
        json!({"change": "revoke_key", "subject": "till", "roles": "sell, till", "actor": "administrator"}),
        json!({"change": "create_enrolment", "subject": "phone", "roles": "floor", "stores": "S1"}),
        json!({"change": "redeem_enrolment", "subject": "phone", "roles": "floor"}),
        json!({"change": "put_catalog_item", "subject": "A, B", "outcome": "applied"}),
        json!({"change": "delete_catalog_item", "subject": "B"}),
        json!({"change": "set_group", "subject": "north", "stores": "S1"}),
        json!({"change": "delete_group", "subject": "south", "outcome": "unknown_group"}),
        json!({"code": "forbidden", "actor": "till", "path": "/batch"}),
        json!({"code": "forbidden", "actor": "till", "path": "/keys"}),
        json!({"code": "invalid_enrolment"}),
        json!({"code": "unauthenticated", "path": "/feed"}),
        json!({"code": "unauthenticated", "path": "/whoami"}),
    ] {
        assert_eq!(lines(&cluster, &wanted).len(), 1, "{wanted}");
    }
    let output = String::from_iter(cluster.nodes.iter().map(Node::output));
    for secret in [&secret, &device, "mistyped", code.as_str().unwrap(), rotated["secret"].as_str().unwrap()]
    {
        assert!(!output.contains(secret), "{secret}");
    }
}

#[tokio::test]
async fn refusals_beyond_the_rate_limit_are_counted() {
    const REQUESTS: u64 = 200;
    let cluster = Cluster::start_with_auth(1, &FLAGS).await;
    let misconfigured = cluster.http(0).with_key(Some("mistyped"));
    for _ in 0..REQUESTS {
        assert!([401, 429].contains(&misconfigured.get("/whoami").await.status));
    }
    let logged = lines(&cluster, &json!({"path": "/whoami"}));
    assert!(logged[0].contains("client=127."));
    eventually("the other refusals are counted", || async {
        let suppressed: u64 = lines(&cluster, &json!({}))
            .iter()
            .filter_map(|line| line.split_once("suppressed=")?.1.parse::<u64>().ok())
            .sum();
        (suppressed > 0 && suppressed + logged.len() as u64 == REQUESTS).then_some(())
    })
    .await;
}
