//! Costs and stock value reach only the roles that see them, on every route of every service.

use std::collections::BTreeSet;

use holdfast_api::access::{Access, NODE, SYNC};
use holdfast_kit::scenario::requests::put;
use holdfast_kit::{Cluster, Http, OrderService, Sync};
use reqwest::Method;
use serde_json::json;

use super::authorization::{body_of, key, path_of, routes_of_order, seed_records, service_key_file};

/// The currency of the planted costs. Every amount comes with its currency, so this also finds the values that derive from them.
const CURRENCY: &str = "ISK";
const RUN: &str = "RUN-01981c50-0000-7000-8000-000000000001";

/// Gives item A two costs, a change in a run, a loss, and a stocktake's variance.
async fn plant_costs(admin: &Http) {
    for amount in [731_901, 731_902] {
        let cost = json!({"amountMinor": amount, "currency": CURRENCY});
        put(admin, "/catalog/A", json!({"name": "Anvil", "cost": cost})).await.expect(200);
    }
    put(admin, "/catalog/A/stop-sale", json!({"reason": "recall", "runId": RUN})).await.expect(200);
    admin.send(Method::DELETE, "/catalog/A/stop-sale", &[], None).await.expect(200);
    admin.post("/inventory/S1/items/A/count", json!({"counted": 90})).await.expect(200);
    let tally = NODE.iter().find(|access| access.path == "/stocktakes/{stocktakeId}/tallies").unwrap();
    admin.post(&path_of(tally, 0), body_of("POST", tally.path, 0)).await.expect(200);
}

/// Calls the routes that `is_called` selects, and returns those whose response has a cost.
async fn routes_with_costs(
    services: &[(Http, &[Access])],
    secret: &str,
    is_called: fn(&Access) -> bool,
) -> BTreeSet<&'static str> {
    let mut found = BTreeSet::new();
    for (http, routes) in services {
        let http = http.with_key(Some(secret));
        for access in routes.iter().filter(|access| is_called(access)) {
            let body = (access.method != "GET").then(|| body_of(access.method, access.path, 0));
            let response = http.send(access.method.parse().unwrap(), &path_of(access, 0), &[], body).await;
            assert!(!matches!(response.status, 0 | 401), "{}: {response:?}", access.path);
            if response.text.contains(&format!("\"{CURRENCY}\"")) {
                found.insert(access.path);
            }
        }
    }
    found
}

#[tokio::test]
async fn no_route_shows_a_cost_to_a_role_without_costs() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    seed_records(&admin).await;
    plant_costs(&admin).await;
    let file = service_key_file(&admin).await;
    let flags = ["--api-key-file", file.path().to_str().unwrap()];
    let (order, sync) = (OrderService::start(&cluster, &flags).await, Sync::start(&cluster, &flags).await);
    let of_order = routes_of_order(&order.http()).await;
    let services = [(admin.clone(), &NODE[..]), (sync.http(), &SYNC[..]), (order.http(), &of_order[..])];
    let is_read = |access: &Access| access.method == "GET";

    let with_costs = BTreeSet::from([
        "/catalog",
        "/catalog/{itemId}",
        "/report",
        "/report/items",
        "/report/period",
        "/report/stock-value",
        "/runs/{runId}/changes",
        "/stocktakes/{stocktakeId}",
    ]);
    for roles in [&["read"][..], &["stock"], &["sell", "read"]] {
        let secret = key(&admin, &roles.join("-"), roles, None).await;
        assert_eq!(routes_with_costs(&services, &secret, is_read).await, with_costs, "{roles:?}");
    }

    let without_costs = ["sell", "floor", "till", "browse"];
    let mut callers = Vec::new();
    for roles in without_costs.chunks(1).chain([&without_costs[..], &["floor", "read"]]) {
        callers.push((roles, key(&admin, &roles.join("-"), roles, None).await));
    }
    // The reads come first, because the writes end some of the records.
    for is_called in [is_read, |access: &Access| access.method != "GET"] {
        for (roles, secret) in &callers {
            assert_eq!(routes_with_costs(&services, secret, is_called).await, BTreeSet::new(), "{roles:?}");
        }
    }

    let seller = admin.with_key(Some(&callers[0].1));
    for path in ["/report/stock-value", "/stores/S1/count-list?rankBy=VALUE"] {
        assert_eq!(seller.get(path).await.expect_problem(403, "forbidden").body["role"], "read");
    }
}
