//! Derives a record's key: its RabbitMQ routing key, its Kafka key and the end of its NATS subject. Consumers bind to these
//! keys, so their spelling must never change.

use holdfast_api::Record;
use holdfast_service::id_token;

/// AMQP limits a routing key to this many bytes.
const MAX_KEY_BYTES: usize = 255;
/// Each ID has a fixed share of the key, so that a store's word does not depend on the item.
const MAX_WORD_BYTES: usize = (MAX_KEY_BYTES - "stock..".len()) / 2;

/// Returns `stock.STORE.ITEM` for a movement and `order.ID` for an order event.
pub fn of(record: &Record) -> String {
    match record {
        Record::Movement(movement) => stock(&movement.store_id, &movement.item_id),
        Record::Order(event) => format!("order.{}", event.order_id),
    }
}

fn stock(store: &str, item: &str) -> String {
    format!("stock.{}.{}", word(store), word(item))
}

/// Brokers split a key at its dots, so a dot becomes a slash. The ID's own slashes are percent-encoded, like wildcards and spaces.
fn word(id: &str) -> String {
    id_token(id, MAX_WORD_BYTES).replace('.', "/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn basic_ids_keep_their_spelling() {
        assert_eq!(stock("S+1", "B.1..x-_:~@=,"), "stock.S+1.B/1//x-_:~@=,");
    }

    #[test]
    fn other_ids_neither_collide_nor_contain_wildcards() {
        let ids = ["a.b", "a/b", "a%2Fb", "*", "#", ">", "a b"];
        assert_eq!(ids.map(word), ["a/b", "a%2Fb", "a%252Fb", "%2A", "%23", "%3E", "a%20b"]);
    }

    #[test]
    fn every_key_fits_in_a_routing_key() {
        assert_eq!(stock(&"x".repeat(124), &"x".repeat(124)).len(), MAX_KEY_BYTES);
        for id in ["x".repeat(125), "x".repeat(128), "#".repeat(128), "店".repeat(42)] {
            assert!(stock(&id, &id).len() <= MAX_KEY_BYTES, "{id}");
        }
    }
}
