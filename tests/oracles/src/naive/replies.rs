//! Checks the replies and records of a state with an archive against the naive model. The simulator and a property test use it.
//!
//! The naive model has no archive. With unbounded dedup tables it remembers every id for at least a
//! minute, and within that time the archive must make no difference to any reply.

use holdfast_model::{ARCHIVE_VERSION, Applied, Command, ConfigChange, Entry, Outcome, Owed, Reply, Setting};

use super::Naive;

/// Checks replies against the reference model that it wraps.
#[derive(Default)]
pub struct Replies(Naive);

impl Replies {
    /// Applies the next committed entry to the reference model, and compares the outcome with `applied`.
    pub fn check(&mut self, entry: &Entry, applied: &Applied) -> Result<(), String> {
        let mut translated = entry.clone();
        translated.requests.iter_mut().for_each(|request| to_naive(&mut request.command));
        let mut expected = self.0.apply(&translated);
        let replies = applied.replies.iter().zip(&mut expected.replies).zip(&entry.requests);
        for ((reply, expected), request) in replies {
            from_naive(expected, reply);
            if reply != expected {
                return Err(format!("{request:?} got the response {reply:?} instead of {expected:?}"));
            }
        }
        if applied.records != expected.records || applied.trim_before != expected.trim_before {
            return Err(format!("records {:?} instead of {:?}", applied.records, expected.records));
        }
        Ok(())
    }
}

/// Removes the settings that only control where records are stored, because the reference model has no archive.
fn to_naive(command: &mut Command) {
    if let Command::Configure { changes } = command {
        changes.retain(|&ConfigChange { setting, value }| {
            let is_for_archive = setting.model_version() == ARCHIVE_VERSION
                || matches!(setting, Setting::KeyTableCapBytes | Setting::EventTableCapBytes);
            let (min, max) = setting.range();
            !(is_for_archive && (min..=max).contains(&value))
        });
    }
}

/// Copies the fields that the reference model does not track, such as the settings removed by [`to_naive`], from `actual` to
/// `expected`.
fn from_naive(expected: &mut Reply, actual: &Reply) {
    match (&mut expected.result, &actual.result) {
        // The reference model has no refund idempotency keys, so copy them, and nothing else. The shelf oracle checks them.
        (Ok(Outcome::Order(order)), Ok(Outcome::Order(actual)))
            if actual
                .payments
                .iter()
                .any(|it| actual.refund_key(&Owed::Payment(it.id.clone())).is_some()) =>
        {
            let own = order.detail.take().unwrap_or_default();
            let mut keyed = actual.detail.clone().unwrap_or_default();
            (keyed.fulfillment, keyed.fulfillments, keyed.refunds, keyed.returns) =
                (own.fulfillment, own.fulfillments, own.refunds, own.returns);
            (keyed.created_at, keyed.paid_at, keyed.progress, keyed.backorders) =
                (own.created_at, own.paid_at, own.progress, own.backorders);
            keyed.tagged = own.tagged;
            order.detail = Some(keyed);
        }
        (Ok(Outcome::Configured(config)), Ok(Outcome::Configured(actual))) => {
            config.key_table_cap_bytes = actual.key_table_cap_bytes;
            config.event_table_cap_bytes = actual.event_table_cap_bytes;
            config.retention = actual.retention;
        }
        _ => {}
    }
}
