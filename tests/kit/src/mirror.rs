//! Simulates a store's own inventory system, which keeps a copy of its stock up to date from webhook messages. It panics if the
//! messages leave a gap in the sequence.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

/// The state that a store has built from the messages that it received.
#[derive(Debug, Default)]
pub struct Mirror {
    /// The rows by item.
    pub rows: BTreeMap<String, Value>,
    /// The sequence numbers of the movements received.
    pub seen: BTreeSet<u64>,
    /// The reason given in each `stock.reset` message received, in order. A reset replaces the store's whole copy of the stock.
    pub resets: Vec<String>,
    /// The sequence number up to which this copy of the stock is complete. `None` until the initial balances have fully arrived.
    pub at: Option<u64>,
}

/// The balances of a row that a store compares with the cluster.
#[must_use]
pub fn balances(row: &Value) -> Value {
    json!([row["available"], row["reserved"], row["onHand"], row["version"]])
}

fn seq(cursor: &Value) -> u64 {
    let text = cursor.as_str().expect("a cursor is text");
    text.rsplit('.').next().and_then(|seq| seq.parse().ok()).expect("a cursor ends in a sequence")
}

impl Mirror {
    /// Applies a webhook message.
    ///
    /// # Panics
    /// If the message leaves a gap or its movements are out of order.
    pub fn take(&mut self, body: &Value) {
        let data = &body["data"];
        match body["type"].as_str() {
            Some("stock.movements") => self.take_movements(data),
            Some("stock.reset") => self.take_reset(data),
            other => panic!("unexpected message type {other:?}"),
        }
    }

    fn take_movements(&mut self, data: &Value) {
        let (after, upto) = (seq(&data["after"]), seq(&data["cursor"]));
        let at = self.at.expect("a complete reset precedes the first movement");
        assert!(after <= at, "gap: received movements after {after}, but the store is at {at}");
        let mut last = after;
        for movement in data["movements"].as_array().expect("movements") {
            let seq = movement["seq"].as_u64().expect("a sequence");
            assert!(seq > last, "{seq} comes after {last}");
            last = seq;
            self.take_movement(movement);
        }
        assert_eq!(last, upto);
        // After a crash, the sender may redeliver a message with an older cursor. The position must not move backwards in that case.
        self.at = Some(at.max(upto));
    }

    /// Applies one stock change, unless the row already reflects this change or a later one.
    pub fn take_movement(&mut self, movement: &Value) {
        let seq = movement["seq"].as_u64().expect("a sequence");
        self.seen.insert(seq);
        let item = movement["itemId"].as_str().expect("an item").to_owned();
        let known = self.rows.get(&item).and_then(|row| row["lastSeq"].as_u64()).unwrap_or(0);
        if seq > known {
            let mut row = movement.clone();
            row["lastSeq"] = seq.into();
            self.rows.insert(item, row);
        }
    }

    /// Applies one `stock.reset` message. A reset replaces all rows with current balances, and may be split across several messages.
    ///
    /// # Panics
    /// If the message is malformed.
    pub fn take_reset(&mut self, data: &Value) {
        if data["part"] == 1 {
            self.rows.clear();
            self.at = None;
            self.resets.push(data["reason"].as_str().expect("a reason").to_owned());
        }
        for row in data["rows"].as_array().expect("rows") {
            self.rows.insert(row["itemId"].as_str().expect("an item").to_owned(), row.clone());
        }
        if data["isLast"] == true {
            self.at = Some(seq(&data["cursor"]));
        }
    }

    /// Returns the balances of every row, by item.
    #[must_use]
    pub fn balances(&self) -> BTreeMap<String, Value> {
        self.rows.iter().map(|(item, row)| (item.clone(), balances(row))).collect()
    }
}
