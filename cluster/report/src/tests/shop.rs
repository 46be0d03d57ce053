//! The real state machine in virtual time, driven by JSON. The tests of the planner and of the agent include this file too.

use holdfast_api::{BatchCommand, time};
use holdfast_model::{ClusterTime, Command, Entry, Fetched, Inventory, Key, Record, Request, Seq, UtcMillis};
use serde_json::value::to_raw_value;
use serde_json::{Value, json};
use uuid::Uuid;

pub const ORDER: &str = "O-01981c50-0000-7000-8000-000000000001";

/// A time in hours since the shop's first midnight.
pub const fn utc(hour: i64) -> UtcMillis {
    UtcMillis(1_798_416_000_000 + hour * 3_600_000)
}

pub fn at(hour: i64) -> String {
    time::rfc3339(utc(hour))
}

pub fn mugs(qty: u64) -> Value {
    json!([{"storeId": "S1", "itemId": "mug", "qty": qty}])
}

pub fn event(id: &str, kind: &str, hour: i64, mut members: Value) -> Value {
    (members["eventId"], members["type"], members["occurredAt"]) = (id.into(), kind.into(), at(hour).into());
    members
}

pub fn count(id: &str, hour: i64, counted: u64) -> Value {
    event(id, "COUNT", hour, json!({"itemId": "mug", "counted": counted}))
}

pub fn void(id: &str, voided: &str) -> Value {
    event(id, "VOID", 1, json!({"voidsEventId": voided}))
}

pub struct Shop {
    pub inventory: Inventory,
    pub ledger: Vec<Record>,
    pub hour: i64,
    last_id: u128,
}

impl Shop {
    /// Store S1 has 20 mugs.
    pub fn new(model_version: u32) -> Self {
        let mut shop = Self { inventory: Inventory::new(), ledger: Vec::new(), hour: 0, last_id: 0 };
        shop.apply(Command::RaiseModelVersion { to: model_version });
        for (store, opening) in [("S1", 20), ("S2", 0)] {
            shop.apply(Command::CreateSku {
                store: store.parse().unwrap(),
                item: "mug".parse().unwrap(),
                opening,
            });
        }
        shop
    }

    /// Applies a batch command, or an event of S1. It must not be refused.
    pub fn send(&mut self, request: &Value) {
        let text = to_raw_value(request).unwrap();
        self.apply(match request.get("op") {
            Some(_) => serde_json::from_str::<BatchCommand>(text.get()).unwrap().command,
            None => holdfast_service::events::command(&"S1".parse().unwrap(), &text).unwrap(),
        });
    }

    /// Places and pays an order for mugs.
    pub fn order(&mut self, id: &str, fulfillment: &str, qty: u64) {
        self.send(
            &json!({"op": "placeOrder", "orderId": id, "fulfillment": fulfillment, "lines": mugs(qty)}),
        );
        self.send(&json!({"op": "payOrder", "orderId": id, "paymentId": "p", "outcome": "SUCCEEDED", "merge": false}));
    }

    pub fn row(&self) -> holdfast_api::Row {
        (&self.inventory.row(&"S1".parse().unwrap(), &"mug".parse().unwrap()).unwrap()).into()
    }

    pub fn apply(&mut self, command: Command) {
        self.apply_with_key(command, None);
    }

    pub fn apply_with_key(&mut self, mut command: Command, key: Option<Key>) {
        command.assign_ids(|| {
            self.last_id += 1;
            Uuid::from_u128(self.last_id)
        });
        let read = |seq: Seq| self.ledger.iter().find(|record| record.seq() == seq).cloned().ok_or(seq);
        if let Some(query) = self.inventory.count_query(&command, utc(self.hour)) {
            command.attach_lookup(query.run(read).unwrap());
        }
        if let Some(query) = self.inventory.history(&Fetched::default()).reversal_query(&command) {
            command.attach_originals(query.run(read, |movement| self.inventory.row_head(movement)).unwrap());
        }
        let stamp = ClusterTime((utc(self.hour).0 - utc(0).0).cast_unsigned());
        let requests = vec![Request { command, key, actor: None }];
        let entry = Entry { stamp, utc_offset_ms: Some(utc(0).0), requests };
        let applied = self.inventory.apply(&entry);
        assert!(applied.replies[0].result.is_ok(), "{:?} for {entry:?}", applied.replies[0]);
        self.ledger.extend(applied.records);
    }
}
