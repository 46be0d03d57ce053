//! The lots of one row at one time. Its encoding is stored in the ledger: see `saving`.

use holdfast_model::{Lot, LotCode, Seq, UtcMillis};
use serde::{Deserialize, Serialize};

use super::{DAY_MS, WINDOW_DAYS};

/// The most lots that a row remembers. Beyond it, the oldest that are probably gone are forgotten.
const MAX_PORTIONS: usize = 256;

/// [`Portion::expected`] counts in thirds of a unit, because it assumes that one shopper in three takes the freshest.
pub(super) const THIRDS: u64 = 3;

/// The units of one lot, or of no known lot.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Portion {
    /// The lot. It is the default for units without one, which have only `likely` and `expected`.
    pub lot: Lot,
    /// The units that are left if the earliest expiry leaves first.
    pub likely: u64,
    /// The most units that can be left.
    pub max: u64,
    /// Like `likely`, for real shoppers. It only ranks the date list.
    pub(super) expected: u64,
    /// The units that came in, less those that are known to have left. `max` can rise to it when units turn up.
    ceiling: u64,
    /// The units in blocks. They leave last, unless they are named.
    blocked: u64,
    /// When the lot was first named here, and by which movement.
    pub(super) from: (UtcMillis, Seq),
    /// A time by which `max` had become 0.
    pub(super) until: Option<UtcMillis>,
    /// The units that have come and gone, by [`Flow`].
    pub(super) flows: [u64; 5],
}

/// A way in which a lot's units come or go.
#[derive(Clone, Copy)]
pub(super) enum Flow {
    Received,
    TransferredIn,
    TransferredOut,
    Sold,
    WrittenOff,
}

/// The units of a lot that a shipment may have taken.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Cargo {
    pub lot: Lot,
    pub likely: u64,
    pub max: u64,
}

/// A row's units by lot.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Shelf {
    /// In the order in which they are assumed to leave. Their `likely` units add up to the stock on hand, or to 0.
    portions: Vec<Portion>,
    on_hand: i64,
    /// The time of the last change, and the movement that has made it.
    pub(super) now: (UtcMillis, Seq),
    /// When the last date check was made.
    pub(super) checked_at: Option<UtcMillis>,
}

/// Whether two statements name the same lot. A code may come with or without its date.
pub(super) fn is_same(one: &Lot, other: &Lot) -> bool {
    match &other.code {
        Some(code) => {
            one.has_code(code) && one.expires_on.zip(other.expires_on).is_none_or(|(one, other)| one == other)
        }
        None => one == other,
    }
}

/// Takes up to `units` from `figures` in their order, and returns how many were lacking.
fn take<'a>(figures: impl Iterator<Item = &'a mut u64>, mut units: u64) -> u64 {
    for figure in figures {
        let taken = units.min(*figure);
        (*figure, units) = (*figure - taken, units - taken);
    }
    units
}

impl Portion {
    fn has_lot(&self) -> bool {
        self.lot != Lot::default()
    }

    /// Whether the lot is gone, or probably gone and past its date, since before the window that ends at `now`.
    fn is_stale(&self, now: UtcMillis) -> bool {
        let start = now.0 - WINDOW_DAYS * DAY_MS;
        let has_lapsed = self.lot.has_expired(start.div_euclid(DAY_MS), 0) && self.from.0.0 < start;
        self.likely == 0 && (has_lapsed || self.until.is_some_and(|until| until.0 < start))
    }
}

impl Shelf {
    /// The lots, including those that have been gone for a short time.
    pub fn lots(&self) -> impl Iterator<Item = &Portion> {
        self.portions.iter().filter(|it| it.has_lot())
    }

    /// The lots of which units may be left.
    pub fn open_lots(&self) -> impl Iterator<Item = &Portion> {
        self.lots().filter(|it| it.max > 0 && !it.is_stale(self.now.0))
    }

    /// No lot that is open, now or after movements without a lot, expires before this day. One without a date may get any.
    pub(super) fn first_expiry(&self) -> i32 {
        let possible = self.lots().filter(|it| it.max.max(it.ceiling) > 0);
        possible.map(|it| it.lot.expires_on.unwrap_or(i32::MIN)).min().unwrap_or(i32::MAX)
    }

    fn units(&self) -> u64 {
        self.on_hand.max(0).unsigned_abs()
    }

    /// Moves on to the time `now`, by which movements without a lot have left `on_hand` units.
    pub(super) fn settle(&mut self, on_hand: i64, now: (UtcMillis, Seq)) {
        let (before, since) = (self.units(), self.now.0);
        (self.on_hand, self.now) = (on_hand, (now.0.max(since), now.1));
        if let Some(sold) = before.checked_sub(self.units()) {
            self.take_likely(sold);
            self.sell_to_shoppers(sold, since);
        } else {
            self.add_unknown(self.units() - before);
            self.widen(self.units() - before);
        }
        self.tidy();
    }

    /// Takes units that were sold evenly from `since` on out of `expected`. Shoppers leave a lot alone once it is past its date.
    fn sell_to_shoppers(&mut self, sold: u64, since: UtcMillis) {
        let span = i128::from(self.now.0.0 - since.0).max(1);
        let mut rest = sold * THIRDS - sold;
        let mut taken = 0;
        for portion in &mut self.portions {
            let end = portion.lot.expires_on.map(|day| (i64::from(day) + 1) * DAY_MS);
            let in_date = end.map_or(span, |end| i128::from(end - since.0).clamp(0, span));
            let share = (i128::from(sold * THIRDS - sold) * in_date / span) as u64;
            let units = share.saturating_sub(taken).min(portion.expected).min(rest);
            (portion.expected, rest, taken) = (portion.expected - units, rest - units, taken + units);
        }
        take(self.portions.iter_mut().rev().map(|it| &mut it.expected), rest + sold);
    }

    /// Takes `qty` units out of `likely`: those that are not blocked first.
    fn take_likely(&mut self, mut qty: u64) {
        for portion in &mut self.portions {
            let taken = portion.likely.saturating_sub(portion.blocked).min(qty);
            (portion.likely, qty) = (portion.likely - taken, qty - taken);
        }
        take(self.portions.iter_mut().map(|it| &mut it.likely), qty);
    }

    /// Notes the units of all open blocks.
    pub(super) fn set_blocked(&mut self, blocks: &[(Lot, u64)]) {
        for portion in &mut self.portions {
            portion.blocked =
                blocks.iter().filter(|(lot, _)| is_same(&portion.lot, lot)).map(|(_, qty)| qty).sum();
        }
    }

    /// Gives the lots that have only a code their dates, as far as `date_of` knows them.
    pub(super) fn add_dates(&mut self, date_of: impl Fn(&LotCode) -> Option<i32>) {
        let undated = self.lots().filter(|it| it.lot.expires_on.is_none());
        let dated = undated.filter_map(|it| {
            Some(Lot { expires_on: Some(date_of(it.lot.code.as_ref()?)?), ..it.lot.clone() })
        });
        Vec::from_iter(dated).iter().for_each(|lot| _ = self.portion(lot));
    }

    /// Allows for `qty` units that a customer has brought back. They may be of any lot that has come in, whatever checks have found since.
    pub(super) fn allow_for_return(&mut self, qty: u64) {
        for portion in &mut self.portions {
            let [received, transferred_in, .., written_off] = portion.flows;
            portion.max = (portion.max + qty)
                .min((received + transferred_in).saturating_sub(written_off))
                .max(portion.max);
            portion.ceiling = portion.ceiling.max(portion.max);
        }
        self.tidy();
    }

    /// Adds `qty` units of no known lot.
    pub(super) fn arrive(&mut self, qty: u64) {
        // Below zero, the goods were evidently there before their receipt, so the sales may have been of them.
        if self.on_hand < 0 {
            self.widen(qty);
        }
        let before = self.units();
        self.on_hand = self.on_hand.saturating_add_unsigned(qty);
        self.add_unknown(self.units() - before);
        self.tidy();
    }

    /// Gives `cargo.likely` of the newest units without a lot that lot. `cargo.max` may be of it, of which `new` were not known to be.
    pub(super) fn name(&mut self, cargo: &Cargo, new: u64, flow: Flow) {
        let unknown = || |it: &&mut Portion| !it.has_lot();
        let likely = cargo.likely
            - take(self.portions.iter_mut().rev().filter(unknown()).map(|it| &mut it.likely), cargo.likely);
        let thirds = cargo.likely * THIRDS;
        let expected = thirds
            - take(self.portions.iter_mut().rev().filter(unknown()).map(|it| &mut it.expected), thirds);
        let portion = self.portion(&cargo.lot);
        portion.flows[flow as usize] += new;
        portion.ceiling += new;
        portion.max = (portion.max + cargo.max).min(portion.ceiling);
        (portion.likely, portion.expected) = (portion.likely + likely, portion.expected + expected);
        self.tidy();
    }

    /// Notes that `qty` units of `lot` are leaving. They move to the front, as units without a lot. Returns all that is known of the lot.
    pub(super) fn pick(&mut self, lot: &Lot, qty: u64, flow: Flow) -> Lot {
        let known =
            self.find_open(lot).map_or_else(|| lot.clone(), |position| self.portions[position].lot.clone());
        let portion = self.portion(&known);
        portion.flows[flow as usize] += qty;
        (portion.max, portion.ceiling) =
            (portion.max.saturating_sub(qty), portion.ceiling.saturating_sub(qty));
        let (likely, expected) = (portion.likely.min(qty), portion.expected.min(qty * THIRDS));
        (portion.likely, portion.expected) = (portion.likely - likely, portion.expected - expected);
        self.portions.insert(0, Portion { likely, expected, ..Portion::default() });
        self.tidy();
        Lot { code: lot.code.clone().or(known.code), expires_on: lot.expires_on.or(known.expires_on) }
    }

    /// Removes the first `qty` units.
    pub(super) fn leave(&mut self, qty: u64) {
        self.on_hand = self.on_hand.saturating_sub_unsigned(qty);
        self.take_likely(qty);
        take(self.portions.iter_mut().map(|it| &mut it.expected), qty * THIRDS);
        self.tidy();
    }

    /// Removes `qty` units of unstated lots, and returns those that they may be of.
    pub(super) fn ship(&mut self, qty: u64) -> Vec<Cargo> {
        let before = self.clone();
        self.leave(qty);
        let mut cargo = Vec::new();
        // Leaving changes the figures of the lots, and not their order.
        for (old, new) in before.lots().zip(self.portions.iter_mut().filter(|it| it.has_lot())) {
            let max = old.max.min(qty);
            new.flows[Flow::TransferredOut as usize] += max;
            cargo.extend((max > 0).then(|| Cargo {
                lot: old.lot.clone(),
                likely: old.likely - new.likely,
                max,
            }));
        }
        cargo
    }

    /// Takes a date check, which has found these `lots` among `counted` units. Any other lot can only be among the rest.
    pub(super) fn check(&mut self, lots: &[(Lot, u64)], counted: u64) {
        // A check that has only a date keeps the code of the one lot that has it.
        let known = |lot: &Lot| match self.find_open(lot).filter(|_| lot.code.is_none()) {
            Some(position) => self.portions[position].lot.clone(),
            None => lot.clone(),
        };
        let lots = Vec::from_iter(lots.iter().map(|(lot, qty)| (known(lot), *qty)));
        let rest = counted.saturating_sub(lots.iter().map(|(_, qty)| qty).sum());
        for portion in &mut self.portions {
            let is_named = lots.iter().any(|(lot, _)| is_same(&portion.lot, lot));
            portion.max = if is_named { 0 } else { portion.max.min(rest) };
            (portion.likely, portion.expected, portion.ceiling) = (0, 0, portion.max);
        }
        self.portions.insert(0, Portion { likely: rest, expected: rest * THIRDS, ..Portion::default() });
        for (lot, qty) in lots.iter().filter(|(_, qty)| *qty > 0) {
            let portion = self.portion(lot);
            if portion.flows == [0; 5] {
                portion.flows[Flow::Received as usize] = *qty;
            }
            portion.likely += qty;
            (portion.expected, portion.max, portion.ceiling) =
                (portion.likely * THIRDS, portion.likely, portion.likely);
        }
        (self.on_hand, self.checked_at) = (counted.cast_signed(), Some(self.now.0));
        self.tidy();
    }

    /// Notes that staff have searched for `lot`, so that at most `qty` units of it are left.
    pub(super) fn limit(&mut self, lot: &Lot, qty: u64) {
        for portion in self.portions.iter_mut().filter(|it| is_same(&it.lot, lot)) {
            portion.max = portion.max.min(qty);
            portion.ceiling = portion.max;
        }
        self.tidy();
    }

    /// Restates the figures in a unit that is `factor` times smaller.
    pub(super) fn scale(&mut self, factor: u64) {
        self.on_hand = self.on_hand.saturating_mul(factor.cast_signed());
        for Portion { likely, max, expected, ceiling, flows, .. } in &mut self.portions {
            for figure in [likely, max, expected, ceiling].into_iter().chain(flows) {
                *figure = figure.saturating_mul(factor).min(holdfast_model::MAX_TOTAL);
            }
        }
    }

    /// Removes and returns the lots that no longer matter.
    pub(super) fn forget(&mut self) -> Vec<Portion> {
        let (now, mut excess) = (self.now.0, self.portions.len().saturating_sub(MAX_PORTIONS));
        let is_forgotten = |portion: &mut Portion| {
            let is_excess = excess > 0 && portion.likely == 0;
            excess -= usize::from(is_excess);
            portion.has_lot() && (is_excess || portion.is_stale(now))
        };
        self.portions
            .extract_if(.., is_forgotten)
            .map(|it| Portion { until: it.until.or(Some(now)), likely: 0, max: 0, ..it })
            .collect()
    }

    fn add_unknown(&mut self, units: u64) {
        self.portions.push(Portion { likely: units, expected: units * THIRDS, ..Portion::default() });
    }

    /// Allows for `units` that have turned up, and may be of any lot.
    fn widen(&mut self, units: u64) {
        for portion in &mut self.portions {
            portion.max = (portion.max + units).min(portion.ceiling);
        }
    }

    /// The open lot that `lot` names: itself, or else the only one with its date, if either has no code.
    fn find_open(&self, lot: &Lot) -> Option<usize> {
        let open = || self.portions.iter().enumerate().filter(|(_, it)| it.max > 0);
        let mut by_date = open().filter(|(_, it)| {
            lot.expires_on.is_some()
                && it.lot.expires_on == lot.expires_on
                && (it.lot.code.is_none() || lot.code.is_none())
        });
        let only = by_date.next().filter(|_| by_date.next().is_none());
        open().find(|(_, it)| is_same(&it.lot, lot)).or(only).map(|(position, _)| position)
    }

    /// The portion of `lot`. A new one goes before the first that expires later, and otherwise last.
    fn portion(&mut self, lot: &Lot) -> &mut Portion {
        let exact =
            self.portions.iter().position(|it| is_same(&it.lot, lot) && it.lot.expires_on == lot.expires_on);
        let mut portion = match exact.or_else(|| self.portions.iter().position(|it| is_same(&it.lot, lot))) {
            Some(known) if self.portions[known].lot.expires_on >= lot.expires_on => {
                return &mut self.portions[known];
            }
            Some(undated) => self.portions.remove(undated),
            None => Portion { lot: lot.clone(), from: self.now, ..Portion::default() },
        };
        portion.lot.expires_on = lot.expires_on;
        let later = self
            .portions
            .iter()
            .position(|it| lot.expires_on.is_some() && it.lot.expires_on > lot.expires_on);
        let position = later.unwrap_or(self.portions.len());
        self.portions.insert(position, portion);
        &mut self.portions[position]
    }

    /// Restores `likely <= max <= on hand` for each lot, and joins neighbours without a lot.
    fn tidy(&mut self) {
        let (units, mut surplus) = (self.units(), Portion::default());
        for portion in self.portions.iter_mut().filter(|it| it.has_lot()) {
            portion.max = portion.max.min(units);
            portion.until = (portion.max == 0).then(|| portion.until.unwrap_or(self.now.0));
            let (likely, expected) =
                (portion.likely.min(portion.max), portion.expected.min(portion.max * THIRDS));
            surplus.likely += std::mem::replace(&mut portion.likely, likely) - likely;
            surplus.expected += std::mem::replace(&mut portion.expected, expected) - expected;
        }
        self.portions.insert(0, surplus);
        self.portions.retain(|it| it.has_lot() || it.likely + it.expected > 0);
        self.portions.dedup_by(|next, kept| {
            let joins = !next.has_lot() && !kept.has_lot();
            if joins {
                (kept.likely, kept.expected) = (kept.likely + next.likely, kept.expected + next.expected);
            }
            joins
        });
    }
}
