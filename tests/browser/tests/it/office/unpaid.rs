//! Stock that is reserved without a payment: unpaid orders, and a customer's carts.

use holdfast_kit::scenario::requests::{create, line, paid_order};
use holdfast_kit::{ADMIN_KEY, Cluster, Office};
use serde_json::json;

use super::desk::Desk;

#[tokio::test]
async fn unpaid_orders_are_listed_and_a_cart_is_found_by_its_owner() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    let office = Office::start(&cluster, &[]).await;
    create(&admin, "S1", "JUG", 9).await;
    let lines = [line("S1", "JUG", 1)];
    paid_order(&admin, json!({"lines": lines})).await;
    admin.post("/orders", json!({"lines": lines, "reference": "abandoned"})).await.expect(201);
    admin.post("/holds", json!({"lines": lines, "owner": "cart-7"})).await.expect(201);
    let Some(desk) = Desk::start(&office.url("")).await else { return };
    desk.open("/").await;
    desk.sign_in(ADMIN_KEY).await;
    desk.open("/orders?status=PLACED").await;
    desk.sees("tbody", "abandoned").await;
    assert_eq!(desk.count("tbody tr").await, 1);
    desk.search("cart-7", "Results for").await;
    desk.follow("Baskets of the customer").await;
    desk.follow("JUG").await;
    desk.sees("main", "Still held").await;
}
