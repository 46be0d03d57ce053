//! Checks the replies, records and dead letters of a state with an archive against the naive model. The simulator and the
//! model's tests use it.
//!
//! The naive model keeps in its lists what the real one archives, so the archive must make no difference to any reply. It does not
//! follow a trim of the archive, which drops nothing that is less than a minute old.

use holdfast_model::{
    ARCHIVE_VERSION, Applied, Command, ConfigChange, DeadLetterView, Entry, Inventory, OrderView, Outcome,
    Owed, Reply,
};

use super::Naive;

/// Checks replies against the reference model that it wraps.
#[derive(Default)]
pub struct Replies(Naive);

impl Replies {
    /// Applies the next committed entry to the reference model, and compares the outcome with `applied` and the `state` after it.
    pub fn check(&mut self, entry: &Entry, applied: &Applied, state: &Inventory) -> Result<(), String> {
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
        self.check_letters(state)
    }

    /// The reference model, after the entries so far.
    pub const fn model(&self) -> &Naive {
        &self.0
    }

    /// A notice shows in no reply, so the queue itself is compared.
    fn check_letters(&self, state: &Inventory) -> Result<(), String> {
        let letters = state.dead_letters(None, None, None, usize::MAX).items;
        let expected = self.0.letter_views(None);
        if letters != expected {
            return Err(format!("dead letters {} instead of {}", describe(&letters), describe(&expected)));
        }
        Ok(())
    }
}

/// Lists dead letters with their bodies, which `Debug` leaves out.
fn describe(letters: &[DeadLetterView]) -> String {
    let described = letters.iter().map(|it| (it, String::from_utf8_lossy(it.body.as_bytes())));
    format!("{:?}", Vec::from_iter(described))
}

/// Removes the settings that only control where records are stored, because the reference model has no archive.
fn to_naive(command: &mut Command) {
    if let Command::Configure { changes } = command {
        changes.retain(|&ConfigChange { setting, value }| {
            let is_for_archive = setting.model_version() == ARCHIVE_VERSION;
            let (min, max) = setting.range();
            !(is_for_archive && (min..=max).contains(&value))
        });
    }
}

/// Copies the fields that the reference model does not track, such as the settings removed by [`to_naive`], from `actual` to
/// `expected`.
fn from_naive(expected: &mut Reply, actual: &Reply) {
    match (&mut expected.result, &actual.result) {
        (Ok(Outcome::Order(order)), Ok(Outcome::Order(actual))) => copy_refund_keys(order, actual),
        (Ok(Outcome::Configured(config)), Ok(Outcome::Configured(actual))) => {
            let own = std::mem::replace(&mut config.retention, actual.retention);
            config.retention.receipt_notices = own.receipt_notices;
            (config.retention.unpaid_order_ms, config.retention.hold_ms) = (own.unpaid_order_ms, own.hold_ms);
        }
        _ => {}
    }
}

/// The reference model has no refund idempotency keys, so this copies them, and nothing else. The shelf oracle checks them.
pub fn copy_refund_keys(order: &mut OrderView, actual: &OrderView) {
    if actual.payments.iter().any(|it| actual.refund_key(&Owed::Payment(it.id.clone())).is_some()) {
        let own = order.detail.take().unwrap_or_default();
        let mut keyed = actual.detail.clone().unwrap_or_default();
        (keyed.fulfillment, keyed.fulfillments, keyed.refunds, keyed.returns) =
            (own.fulfillment, own.fulfillments, own.refunds, own.returns);
        (keyed.created_at, keyed.paid_at, keyed.progress, keyed.backorders) =
            (own.created_at, own.paid_at, own.progress, own.backorders);
        keyed.tagged = own.tagged;
        order.detail = Some(keyed);
    }
}
