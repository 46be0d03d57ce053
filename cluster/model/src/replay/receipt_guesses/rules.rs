//! Decides which of a row's bookings may be of the same goods, and which are still worth keeping. It reads no other state.
//!
//! An [`Arrival`] is a receipt. A [`Variance`] is the difference that a count or an import found, or a *gain*: an adjustment that added
//! units.

use crate::tables::arrivals::{ARRIVALS_WINDOW_MS, Arrival, Arrivals, Paperwork, SAME_ARRIVAL_MS, Variance};

/// How long a surplus is kept if a delivery was due. A forgotten delivery is often received only at month end.
const OVERDUE_DELIVERY_MS: u64 = 30 * 24 * 60 * 60_000;

/// Two deliveries a day, each booked twice, for four days. Every change compares all pairs.
const MAX_ARRIVALS: usize = 16;

/// The other booking that may be of the same goods as a receipt.
#[derive(Clone, Copy)]
pub enum OtherBooking<'a> {
    Receipt(&'a Arrival),
    Count(&'a Variance),
    /// An adjustment, with the units of those that follow it before the receipt.
    Adjustment(Variance),
    /// The first adjustment after the receipt, with the units of the later ones.
    LaterAdjustment(Variance),
    /// An import's book entry that has removed units after the receipt.
    Import(&'a Variance),
}

impl Arrival {
    /// Whether two receipts have the same reference and quantity. Equal times are excluded, because those are two lines of one entry.
    pub(super) fn repeats(&self, other: &Self) -> bool {
        self.paperwork == Paperwork::Reference
            && (self.reference, self.qty) == (other.reference, other.qty)
            && self.occurred_at_ms != other.occurred_at_ms
    }

    /// Whether two receipts may be one delivery that was booked twice, judging by their paperwork, reporters and distance in time.
    fn may_duplicate(&self, other: &Self) -> bool {
        // A reporter of both has seen two deliveries, unless it has entered the same thing again.
        let has_common_reporter =
            self.reporters.iter().zip(other.reporters).any(|(own, other)| *own && other);
        let is_suspect = match (self.has_document(), other.has_document()) {
            (true, true) => [self, other].iter().all(|it| it.paperwork == Paperwork::DoubledDocument),
            // One colleague books the goods as unannounced, and another finds their document still open.
            (true, false) | (false, true) => {
                let lacks_reference = [self, other].iter().any(|it| it.paperwork == Paperwork::Missing);
                !has_common_reporter || (lacks_reference && self.qty == other.qty)
            }
            (false, false) => !has_common_reporter || self.repeats(other),
        };
        // Equal quantities from different reporters are stronger evidence, so they may be further apart.
        let is_alike = self.qty == other.qty && !has_common_reporter;
        let limit_ms = if is_alike { ARRIVALS_WINDOW_MS } else { SAME_ARRIVAL_MS };
        is_suspect && self.occurred_at_ms.abs_diff(other.occurred_at_ms) <= limit_ms
    }
}

impl Variance {
    const fn window_ms(&self) -> u64 {
        if self.awaits_delivery() { OVERDUE_DELIVERY_MS } else { ARRIVALS_WINDOW_MS }
    }

    /// Whether this occurred after `arrival`, and soon enough to concern the same goods.
    const fn follows(&self, arrival: &Arrival) -> bool {
        arrival.occurred_at_ms < self.occurred_at_ms
            && self.occurred_at_ms.abs_diff(arrival.occurred_at_ms) <= SAME_ARRIVAL_MS
    }

    /// Whether this surplus may be the goods of the later `arrival`. Theft and unopened boxes hide a part of a delivery, so the arrival may
    /// be twice as large as the surplus, or four times if a delivery was due.
    fn may_include(&self, arrival: &Arrival) -> bool {
        let surplus = u64::try_from(self.qty).unwrap_or(0);
        let (limit_ms, largest_qty) = if self.awaits_delivery() && arrival.has_document() {
            (OVERDUE_DELIVERY_MS, surplus.saturating_mul(4))
        } else if arrival.qty == surplus {
            (ARRIVALS_WINDOW_MS, surplus)
        } else {
            (SAME_ARRIVAL_MS, surplus.saturating_mul(2))
        };
        arrival.qty <= largest_qty
            && arrival.occurred_at_ms > self.occurred_at_ms
            && arrival.occurred_at_ms.abs_diff(self.occurred_at_ms) <= limit_ms
    }
}

impl Arrivals {
    pub(super) fn insert(&mut self, arrival: Arrival) {
        let position = self.list.partition_point(|it| it.occurred_at_ms <= arrival.occurred_at_ms);
        self.list.insert(position, arrival);
    }

    /// Inserts an adjustment in order of time. Beyond the limit, the two oldest are merged into one.
    pub(super) fn insert_gain(&mut self, gain: Variance) {
        let position = self.gains.partition_point(|it| it.occurred_at_ms <= gain.occurred_at_ms);
        self.gains.insert(position, gain);
        if self.gains.len() > MAX_ARRIVALS {
            let oldest = self.gains.remove(0);
            self.gains[0].qty = self.gains[0].qty.saturating_add(oldest.qty);
        }
    }

    /// Whether a receipt occurred after `earlier`, and no later than `at_ms`.
    fn has_receipt_since(&self, earlier: &Variance, at_ms: i64) -> bool {
        self.list.iter().any(|it| earlier.occurred_at_ms < it.occurred_at_ms && it.occurred_at_ms <= at_ms)
    }

    /// Counts the oldest adjustments that the latest count has settled. One is settled if the receipts between it and the count add up to
    /// its units and those of the later adjustments. Settled ones stay stored, because the count may be withdrawn.
    fn settled_gains(&self, counted_at_ms: Option<i64>) -> usize {
        let is_counted = |at_ms: i64| Some(at_ms) <= counted_at_ms;
        let is_settled = |position: usize| {
            let gains = self.gains[position..].iter().filter(|it| is_counted(it.occurred_at_ms));
            let added: u128 = gains.map(|it| u128::from(it.qty.unsigned_abs())).sum();
            let since_ms = self.gains[position].occurred_at_ms;
            let receipts =
                self.list.iter().filter(|it| it.occurred_at_ms > since_ms && is_counted(it.occurred_at_ms));
            is_counted(since_ms) && receipts.map(|it| u128::from(it.qty)).sum::<u128>() >= added
        };
        (0..self.gains.len()).take_while(|&position| is_settled(position)).count()
    }

    /// The earliest of the open `gains` that may have added the goods of `arrival`, by itself or with the later ones.
    fn gain_before(gains: &[Variance], arrival: &Arrival) -> Option<Variance> {
        let earlier = gains.iter().rev().filter(|it| it.occurred_at_ms < arrival.occurred_at_ms);
        let mut qty = 0_i64;
        let totals = earlier.filter_map(|gain| {
            qty = qty.saturating_add(gain.qty);
            let total = Variance { qty, ..*gain };
            (total.may_include(arrival) || gain.may_include(arrival)).then_some(total)
        });
        totals.last()
    }

    /// Whether removing `qty` takes back the latest receipt, and no larger surplus or adjustment came before that.
    pub(super) fn is_settled_by_removing(&self, qty: u64) -> bool {
        self.list.last().is_some_and(|latest| {
            let surplus = self.variance.as_deref().copied().filter(|it| it.may_include(latest));
            let mut earlier = surplus.into_iter().chain(Self::gain_before(&self.gains, latest));
            latest.qty == qty && earlier.all(|it| it.qty.unsigned_abs() <= qty)
        })
    }

    /// The first adjustment after `arrival` with the units of the later ones, if they may have added its goods again.
    fn gain_after(&self, arrival: &Arrival) -> Option<Variance> {
        let later = self.gains.iter().copied().filter(|it| it.follows(arrival));
        let total =
            later.reduce(|first, next| Variance { qty: first.qty.saturating_add(next.qty), ..first })?;
        (arrival.qty <= total.qty.unsigned_abs().saturating_mul(2)).then_some(total)
    }

    /// The latest receipt of which an import's `entry` has removed at least three quarters, such as 9 of 12. The imported file may also
    /// differ by some sales or a write-off.
    pub(super) fn removed_by(&self, entry: &Variance) -> Option<&Arrival> {
        let removed = u64::try_from(entry.qty.checked_neg()?).ok()?;
        self.list.iter().rev().find(|it| entry.follows(it) && removed >= it.qty - it.qty / 4)
    }

    /// Updates the units that imports have removed, after an import or its undoing has changed the balance by `qty`.
    pub(super) fn restate(&mut self, qty: i64) {
        let removed = i64::from(self.removed_qty).saturating_sub(qty).max(0);
        self.removed_qty = u32::try_from(removed).unwrap_or(u32::MAX);
    }

    /// Combines the stored variance with a new `count`, or returns `None` if they are unrelated. A recount that confirms a surplus books
    /// nothing, so the surplus must carry over. After a receipt, it carries over only if the count takes back just a part of it.
    pub(super) fn continued_by(&self, count: &Variance) -> Option<Variance> {
        let earlier = self.variance.as_deref()?;
        let follows_receipt = self.has_receipt_since(earlier, count.occurred_at_ms);
        let leaves_surplus = count.qty < 0 && earlier.qty.saturating_add(count.qty) > 0;
        let limit_ms = if earlier.awaits_delivery() { OVERDUE_DELIVERY_MS } else { SAME_ARRIVAL_MS };
        let is_too_far = count.occurred_at_ms.abs_diff(earlier.occurred_at_ms) > limit_ms;
        if is_too_far || (follows_receipt && !leaves_surplus) {
            return None;
        }
        let dated = if count.qty > 0 { count } else { earlier };
        // The receipt is then accounted for, so that a further count which agrees keeps the rest.
        let occurred_at_ms = if follows_receipt { count.occurred_at_ms } else { dated.occurred_at_ms };
        Some(Variance {
            qty: earlier.qty.saturating_add(count.qty),
            occurred_at_ms,
            was_delivery_due: count.was_delivery_due,
            ..*dated
        })
    }

    /// Lists each receipt with each other booking that may be the same goods, latest first. Skips receipts before the latest count.
    pub(super) fn duplicates(
        &self,
        counted_at_ms: Option<i64>,
    ) -> impl Iterator<Item = (OtherBooking<'_>, &Arrival)> {
        let uncounted =
            self.list.iter().enumerate().rev().filter(move |(_, it)| Some(it.occurred_at_ms) > counted_at_ms);
        let gains = &self.gains[self.settled_gains(counted_at_ms)..];
        uncounted.flat_map(move |(position, later)| {
            let earlier = self.list[..position].iter().rev().take(MAX_ARRIVALS);
            let receipts = earlier.filter(move |it| it.may_duplicate(later)).map(OtherBooking::Receipt);
            let count = self.variance.as_deref().filter(|it| it.may_include(later)).map(OtherBooking::Count);
            let gain = Self::gain_before(gains, later).map(OtherBooking::Adjustment);
            let repeated = self.gain_after(later);
            let others = receipts.chain(count).chain(gain).chain(repeated.map(OtherBooking::LaterAdjustment));
            others.map(move |other| (other, later))
        })
    }

    /// Drops expired and surplus records. If that loses a suspected duplicate, sets `needs_count` so that its notice stays open.
    pub(super) fn forget_oldest(&mut self, counted_at_ms: Option<i64>) {
        let Some(newest_ms) = self.list.last().map(|it| it.occurred_at_ms) else { return };
        let is_expired =
            |at_ms: i64, window_ms: u64| at_ms < newest_ms && at_ms.abs_diff(newest_ms) > window_ms;
        let expired = self.list.partition_point(|it| is_expired(it.occurred_at_ms, ARRIVALS_WINDOW_MS));
        let forgotten = expired.max(self.list.len().saturating_sub(MAX_ARRIVALS));
        let is_stale = |it: &Variance| is_expired(it.occurred_at_ms, it.window_ms());
        if forgotten > 0 || self.variance.as_deref().into_iter().chain(&self.gains).any(is_stale) {
            let before = self.duplicates(counted_at_ms).count();
            // Without its receipt, a settled adjustment would look open again.
            let settled = self.settled_gains(counted_at_ms);
            self.gains.drain(..settled);
            self.list.drain(..forgotten);
            self.variance.take_if(|it| is_stale(it));
            self.gains.retain(|it| !is_stale(it));
            self.needs_count |= self.duplicates(counted_at_ms).count() < before;
        }
        self.list.shrink_to_fit();
        self.gains.shrink_to_fit();
    }
}
