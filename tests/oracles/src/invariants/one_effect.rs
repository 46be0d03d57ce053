//! Fifth invariant: each idempotency key, and each id of an event, hold, transfer or order, has one effect within its dedup window.

use std::collections::BTreeMap;

use holdfast_model::{
    Applied, ClusterTime, Command, Config, Entry, EventId, HoldId, Inventory, OrderAction, OrderId, Request,
    StoreId, TransferId,
};

/// A key or id by which the model recognises a retry.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum DedupId {
    Key(u128),
    Event(StoreId, EventId),
    Hold(HoldId),
    Transfer(TransferId),
    Order(OrderId),
}

/// When each key or id last had an effect.
#[derive(Default)]
pub struct Effects {
    last: BTreeMap<DedupId, ClusterTime>,
    /// The shortest dedup windows that were ever configured. No id may be forgotten sooner.
    shortest: Option<Config>,
}

impl Effects {
    pub fn check(&mut self, inventory: &Inventory, entry: &Entry, applied: &Applied) {
        assert_eq!(entry.requests.len(), applied.replies.len(), "every request has its reply");
        let now = inventory.now();
        let shortest = self.shortest.get_or_insert_with(Config::default).clone();
        for (request, reply) in entry.requests.iter().zip(&applied.replies) {
            let had_effect = reply.result.is_ok() && !reply.replayed && reply.seq.0 > 0;
            if !had_effect {
                continue;
            }
            for dedup_id in dedup_ids(request) {
                if let Some(before) = self.last.insert(dedup_id.clone(), now) {
                    let (passed, window) = (now.since(before), window_of(&dedup_id, &shortest));
                    assert!(passed > window, "fifth invariant: {dedup_id:?} had two effects in {passed} ms");
                }
            }
        }
        self.shorten(inventory.config());
    }

    fn shorten(&mut self, config: &Config) {
        let shortest = self.shortest.get_or_insert_with(Config::default);
        shortest.key_window_ms = shortest.key_window_ms.min(config.key_window_ms);
        shortest.event_window_ms = shortest.event_window_ms.min(config.event_window_ms);
        shortest.ended_window_ms = shortest.ended_window_ms.min(config.ended_window_ms);
    }
}

fn dedup_ids(request: &Request) -> Vec<DedupId> {
    let key = request.key.map(|key| DedupId::Key(key.id));
    let own = match request.command.plain() {
        Command::Reserve { hold, .. } => Some(DedupId::Hold(*hold)),
        Command::Transfer { transfer, .. } => Some(DedupId::Transfer(*transfer)),
        Command::Order { order, action: OrderAction::Place { .. } } => Some(DedupId::Order(*order)),
        command => command.event().map(|(store, event)| DedupId::Event(store.clone(), event.id.clone())),
    };
    key.into_iter().chain(own).collect()
}

fn window_of(dedup_id: &DedupId, config: &Config) -> u64 {
    match dedup_id {
        DedupId::Key(_) => config.key_window_ms,
        DedupId::Event(..) => config.event_window_ms,
        DedupId::Hold(_) | DedupId::Transfer(_) | DedupId::Order(_) => config.ended_window_ms,
    }
}
