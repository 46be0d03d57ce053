//! Light phones, and the staff who use them.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use holdfast_kit::devices::PHONE_COPY;
use serde_json::{Value, json};
use tokio::time::Instant;
use uuid::Uuid;

use super::follow::Connection;
use super::{Load, World, arrivals};
use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::parts::chain::data::{DELIVERY_UNITS, Delivery, OpenOrder, item_id, now};
use crate::parts::chain::wire::Caller;
use crate::parts::chain::workload::{PHONES_PER_STORE, TASK_INTERVAL};

/// Switches all phones on within `ramp`.
pub fn start(cluster: &Holdfast, world: &Arc<World>, ramp: Duration) -> Result<Load> {
    let load = Load::new()?;
    for (number, store) in world.stores.iter().enumerate() {
        for phone in 0..PHONES_PER_STORE {
            let caller = Caller { http: cluster.http_with(store.key.as_deref())?, accepts_gzip: true };
            load.spawn(ramp, run(Connection::new(world, caller, number), phone));
        }
    }
    Ok(load)
}

async fn run(phone: Arc<Connection>, number: usize) {
    let in_hand = phone.clone();
    tokio::spawn(arrivals(TASK_INTERVAL, move |due| task(in_hand.clone(), due)));
    phone.follow_copy("phone's copy", PHONE_COPY, &phone.store().phone_tokens[number]).await;
}

async fn task(phone: Arc<Connection>, due: Instant) {
    let world = &phone.world;
    let _writing = world.writes.read().await;
    let commands = match fastrand::u8(..5) {
        0 => hand_over(&phone),
        1 => receive(&phone),
        _ => None,
    };
    if let Some(commands) = commands {
        let (key, batch) = (Uuid::now_v7().to_string(), json!({"atomic": true, "commands": commands}));
        world.write("phone's write", || submit(&phone, &key, &batch)).await;
    } else {
        let (store, item) = (&phone.store().id, item_id(fastrand::usize(..world.size.items)));
        let url = format!("{}/inventory/{store}/items/{item}/movements?limit=51", phone.node());
        world.count("item's history", phone.caller.get(&url).await);
    }
    world.time("phone's task", due);
}

/// Takes the store's next order off the shelves, if one is left, and returns the commands that report it.
fn hand_over(phone: &Connection) -> Option<Value> {
    let World { size, shelves, .. } = &*phone.world;
    let number = phone.store().handed_over.fetch_add(1, Relaxed);
    let order = (number < size.orders).then(|| OpenOrder::new(size, phone.store, number))?;
    for item in order.items {
        shelves.add(phone.store, item, -1);
        shelves.reserve(item, -1);
    }
    Some(json!([
        {"op": "pickOrder", "orderId": order.id},
        {"op": "fulfilOrder", "orderId": order.id, "fulfillmentId": "counter", "occurredAt": now()},
    ]))
}

/// Like [`hand_over`], for putting a delivery line on its shelf.
fn receive(phone: &Connection) -> Option<Value> {
    let World { size, shelves, .. } = &*phone.world;
    let number = phone.store().received.fetch_add(1, Relaxed);
    let delivery = (number < size.deliveries).then(|| Delivery::new(size, phone.store, number))?;
    shelves.add(phone.store, delivery.item, DELIVERY_UNITS);
    Some(json!([{"op": "receiveTransfer", "transferId": delivery.id, "occurredAt": now()}]))
}

async fn submit(phone: &Connection, key: &str, batch: &Value) -> Result<()> {
    phone.caller.post_with_key(&format!("{}/batch", phone.node()), key, batch).await.map(drop)
}
