//! Decides how much of each line a new hold is granted, and reserves it. A *claim* is one requested line while that is decided.
//!
//! A *forced* line is granted even without stock. See `allowance` for launches, and `preorders` for incoming units.

use super::allowance::{Excess, LaunchPlan, refused};
use super::basket::{Basket, HoldRequest};
use super::deadlines::NewDeadline;
use super::kits::ForcedRows;
use crate::commands::booking::lines::LineVec;
use crate::commands::prelude::*;
use crate::tables::holds::terms::HoldTerms;
use crate::tables::{Hold, Row};
use crate::{ClusterTime, ShortLine};

/// A requested line, its row and the quantity that it is granted.
pub struct Claim {
    requested: u64,
    row: RowSlot,
    /// When an order's lines are replaced, the quantity that its old hold reserves on this row; otherwise 0. This quantity can
    /// always be granted again.
    own: u64,
    /// The most that a launch lets a partial grant have.
    allowed: u64,
    granted: u64,
    /// The row's pre-ordered units once the line is reserved. They are fixed in advance, because releasing an old hold lowers them.
    preordered: u64,
    /// Whether the line raises its row's pre-ordered units.
    takes_incoming: bool,
    /// Whether the line may wait for a delivery.
    pub accepts_incoming: bool,
    /// Whether the line makes its hold a forced one.
    pub is_forced: bool,
}

impl Claim {
    /// The hold line that reserves the granted quantity.
    pub fn line(&self) -> HoldLine {
        reserved_line(self.row, self.requested, self.granted)
    }

    /// The granted units beyond those that the old hold already reserves on the row.
    pub fn more(&self) -> u64 {
        self.granted.saturating_sub(self.own)
    }
}

/// The line of a new hold, which still reserves all that it was `granted`.
pub(super) const fn reserved_line(row: RowSlot, requested: u64, granted: u64) -> HoldLine {
    HoldLine { row, requested, granted, reserved: granted, confirmed: 0, released: 0 }
}

impl Inventory {
    /// Binds a new hold's lines to rows, and decides how much each is granted under the limits of stock and launches. It reserves nothing.
    #[inline]
    pub(crate) fn claim_basket(
        &mut self,
        step: &mut Step,
        request: &HoldRequest<'_>,
        basket: &Basket<'_>,
    ) -> Result<(LineVec<Claim>, Option<LaunchPlan>), Refusal> {
        let fixed = basket.fixed.merged()?;
        fixed.map_or(Ok(()), |fixed| self.check_hold_limits(fixed.len(), request.ttl_ms))?;
        let excess = if request.allow_partial { Excess::Cap } else { Excess::Refuse };
        let launches =
            self.plan_launches(step, (None, request.owner), basket.lines(), &basket.terms, excess)?;
        let mut claims = match self.bind(basket, None, request.allow_partial)? {
            None => self.claims(fixed.unwrap_or_default(), None)?,
            Some(bound) => {
                let merged = merge_lines(&bound)?;
                self.check_hold_limits(merged.len(), request.ttl_ms)?;
                self.claims(&merged, None)?
            }
        };
        if let Some(plan) = launches.as_ref().filter(|plan| !plan.caps.is_empty()) {
            self.cap_claims(&basket.terms, &mut claims, plan)?;
        }
        self.grant(step, &basket.terms, &mut claims, request.allow_partial)?;
        // A trial ends before the first change. It has no overdue holds, so `grant` has expired none.
        if step.is_trial { Err(Refusal::BatchAborted) } else { Ok((claims, launches)) }
    }

    /// For a partial grant, distributes each launch's remaining allowance over the lines that have stock, in order. If that leaves nothing
    /// to grant, it returns the launch's refusal, unless only stock is lacking.
    #[cold]
    fn cap_claims(
        &mut self,
        terms: &Terms<'_>,
        claims: &mut [Claim],
        plan: &LaunchPlan,
    ) -> Result<(), Refusal> {
        self.measure(terms, claims);
        let has_stock = claims.iter().any(|claim| claim.granted > 0);
        for cap in &plan.caps {
            let mut left = cap.available.unsigned_abs();
            let is_capped = |claim: &Claim| !claim.is_forced && *self.final_item_of(claim.row) == cap.item;
            for claim in claims.iter_mut().filter(|claim| is_capped(claim)) {
                claim.allowed = claim.granted.min(left);
                left -= claim.allowed;
            }
        }
        let first = &plan.caps[0];
        let is_empty = claims.iter().all(|claim| claim.granted.min(claim.allowed) == 0);
        let is_launch_the_cause = has_stock || first.available == 0;
        if is_empty && is_launch_the_cause { Err(refused(first.clone())) } else { Ok(()) }
    }

    pub(crate) fn check_hold_limits(&self, lines: usize, ttl_ms: Option<u64>) -> Result<(), Refusal> {
        let (got, limit) = (lines as u64, self.config.max_hold_lines);
        if got > limit {
            return Err(Refusal::TooManyLines { got, limit });
        }
        ttl_ms.map_or(Ok(()), |ttl_ms| self.check_ttl(ttl_ms))
    }

    pub(crate) fn check_ttl(&self, ttl_ms: u64) -> Result<(), Refusal> {
        let max_ms = self.config.max_ttl_ms;
        if ttl_ms == 0 || ttl_ms > max_ms { Err(Refusal::TtlOutOfRange { max_ms }) } else { Ok(()) }
    }

    /// Finds the stock row of each requested line. The refusal lists every missing row or, if none is missing, every retired one.
    /// When an order's lines are replaced, `old` is the slot of its previous hold.
    pub(crate) fn claims(
        &self,
        merged: &[MergedLine<'_>],
        old: Option<HoldSlot>,
    ) -> Result<LineVec<Claim>, Refusal> {
        let had: Option<BTreeMap<RowSlot, u64>> =
            old.map(|old| self.holds.get(old).reserved_lines().collect());
        let find = |merged: &MergedLine<'_>| self.find_row(&merged.line.store, &merged.line.item);
        // A single line, the usual case, is looked up without an allocation.
        let (one, several);
        let rows = if let [merged] = merged {
            one = find(merged);
            one.as_slice()
        } else {
            several = self.find_rows(merged).unwrap_or_default();
            &several
        };
        if rows.len() < merged.len() {
            let missing = merged.iter().filter(|merged| find(merged).is_none());
            return Err(Refusal::UnknownItem { rows: missing.map(MergedLine::key).collect(), omitted: 0 });
        }
        let mut claims = LineVec::with_capacity(merged.len());
        let mut retired = Vec::new();
        for (merged, &row) in merged.iter().zip(rows) {
            let own = had.as_ref().and_then(|had| had.get(&row)).copied().unwrap_or_default();
            let kept_from = old.filter(|_| own > 0);
            // A retired row takes no new units, but a replacement may keep those that it has.
            if self.rows.get(row).retired && merged.qty > own {
                retired.push(merged.key());
            }
            claims.push(Claim {
                requested: merged.qty,
                row,
                own,
                allowed: u64::MAX,
                granted: 0,
                preordered: 0,
                takes_incoming: false,
                accepts_incoming: kept_from.is_some_and(|old| self.holds.get(old).terms.accepts_incoming),
                is_forced: kept_from.is_some_and(|old| self.stays_forced(old, row)),
            });
        }
        if !retired.is_empty() {
            return Err(Refusal::ItemRetired { rows: retired, omitted: 0 });
        }
        Ok(claims)
    }

    /// Decides how much each line is granted, and expires the overdue holds whose stock it needs. A refusal expires no holds.
    pub(crate) fn grant(
        &mut self,
        step: &mut Step,
        terms: &Terms<'_>,
        claims: &mut [Claim],
        allow_partial: bool,
    ) -> Result<(), Refusal> {
        let short = self.measure(terms, claims);
        let is_nothing_granted = claims.iter().all(|claim| claim.granted == 0);
        if !short.is_empty() && (!allow_partial || is_nothing_granted) {
            self.check_live(terms, short.iter().map(|line| &line.row.store))?;
            return Err(Refusal::InsufficientStock { lines: short, omitted: 0 });
        }
        if let Some(claim) = claims.iter().find(|claim| !self.reserved_total_fits(claim.row, claim.more())) {
            return Err(out_of_range(self.row_key(claim.row)));
        }
        debug_assert!(
            claims
                .iter()
                .all(|it| it.granted == it.requested || (allow_partial && it.granted < it.requested)),
            "a line gets what it requests, or less if the caller allows that"
        );
        // Nothing can refuse from here on. Free the stock of overdue holds, and then see which lines must wait for a delivery.
        for claim in claims.iter().filter(|claim| claim.more() > 0) {
            self.expire_due_on(step, claim.row, |row| row.may_reserve(claim.more()));
        }
        for claim in claims {
            claim.preordered = self.preordered_after(terms, claim.row, claim.more());
            claim.accepts_incoming |=
                self.acceptable_incoming(terms, claim.row) > 0 && self.rules().incoming_needs_consent;
            claim.takes_incoming =
                claim.preordered > 0 && claim.preordered > self.extras.get(claim.row).preordered;
        }
        Ok(())
    }

    /// Refuses a request that accepts only live stores, if one of `stores` is silent.
    pub(crate) fn check_live<'a>(
        &self,
        terms: &Terms<'_>,
        mut stores: impl Iterator<Item = &'a StoreId>,
    ) -> Result<(), Refusal> {
        let silent = stores.find(|store| terms.live_only && self.is_silent(store));
        silent.map_or(Ok(()), |store| Err(Refusal::StoreSilent { store: store.clone() }))
    }

    /// Grants each line as much as is available, and returns the lines that lack stock.
    fn measure(&mut self, terms: &Terms<'_>, claims: &mut [Claim]) -> Vec<ShortLine> {
        let (forced, mut short) = (self.forced_rows(terms), Vec::new());
        for claim in claims {
            let requested = claim.requested;
            let available = self.available_to(terms, &forced, requested, claim.row, claim.own);
            claim.granted = requested.min(available.unsigned_abs()).min(claim.allowed);
            claim.is_forced |= !terms.forced.is_empty() && self.is_recorded_as_forced(&forced, claim.row);
            if claim.granted < requested {
                short.push(ShortLine { row: self.row_key(claim.row), requested, available });
            }
        }
        short
    }

    /// The units of `row` that a line can be granted: the sellable and acceptable incoming units, plus the `own` units of its old hold. A
    /// forced line gets all that is `wanted`. A row that is off sale, or in a silent store under `live_only`, yields only `own`.
    #[inline]
    pub(super) fn available_to(
        &mut self,
        terms: &Terms<'_>,
        forced: &ForcedRows,
        wanted: u64,
        row: RowSlot,
        own: u64,
    ) -> i64 {
        let own = own.max(self.handed_over_early(terms.order.map(|(order, _)| order), terms.reference, row));
        let Row { store, item, .. } = *self.rows.get(row);
        let is_forced =
            !terms.forced.is_empty() && forced.contains(self.stores.text(store), self.items.text(item));
        // Forcing does not override a stop-sale, unless the goods have left already.
        if is_forced && (terms.is_fact || !self.is_row_stopped(row)) {
            return signed(wanted);
        }
        if self.is_off_sale(row) || (terms.live_only && self.is_silent(self.stores.text(store))) {
            return signed(own);
        }
        let sellable = self.sellable_for(row, wanted.saturating_sub(own));
        #[cfg(feature = "planted-bugs")]
        let sellable = if crate::planted::is(crate::planted::Bug::DeliverySoldTwice) {
            sellable.max(0)
        } else {
            sellable
        };
        let incoming = self.acceptable_incoming(terms, row);
        sellable.saturating_add_unsigned(incoming).max(0).saturating_add_unsigned(own)
    }

    /// The quantity of a row that a command may reserve or sell. Stock reserved by holds past their deadline counts too, but
    /// summing it is costly, so it is added only when the row would otherwise have less than `wanted`.
    pub(super) fn sellable_for(&mut self, row: RowSlot, wanted: u64) -> i64 {
        let sellable = self.rows.get(row).sellable();
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::RefusedForAHoldThatIsOver) {
            return sellable;
        }
        if sellable >= signed(wanted) { sellable } else { sellable.saturating_add_unsigned(self.due_on(row)) }
    }

    /// Whether a row can reserve `qty` more without a balance exceeding `MAX_TOTAL`. Overdue holds do not count.
    pub(crate) fn reserved_total_fits(&mut self, row: RowSlot, qty: u64) -> bool {
        let mut total = self.rows.get(row).reserved + qty;
        // A forced line or a pre-order is not bounded by the backorder limit.
        if self.rules().bounded_shortage && qty > 0 {
            total = total.max(qty.saturating_add_signed(-self.rows.get(row).available));
        }
        total <= MAX_TOTAL || total - self.due_on(row) <= MAX_TOTAL
    }

    /// Creates a hold that reserves each claim's granted units. `content` is the request's hash, by which retries are recognised.
    pub(crate) fn make_hold(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        request: &HoldRequest<'_>,
        (content, deadline): (u64, NewDeadline),
        claims: &[Claim],
    ) -> HoldSlot {
        let cause = Cause::Hold { hold: request.hold, expires_at: deadline.at, order: request.order };
        for claim in claims.iter().filter(|claim| claim.granted > 0) {
            self.reserve_claim(step, by, claim, cause.clone());
        }

        let seq = self.clock.last_seq.0;
        let hold = Hold {
            id: request.hold,
            content,
            owner: request.owner.cloned(),
            order: request.order,
            made_seq: seq,
            last_seq: seq,
            deadline: deadline.at.into(),
            ended_by: None,
            ended_at: ClusterTime(0),
            lines: claims.iter().map(Claim::line).collect(),
            kind: HoldKind::Reservation,
            is_forced: claims.iter().any(|claim| claim.is_forced),
            terms: HoldTerms {
                has_default_deadline: deadline.is_default,
                accepts_incoming: claims.iter().any(|claim| claim.accepts_incoming),
            },
        };
        self.add_hold(hold)
    }

    /// Books the `Reserved` movement of a claim, and updates the row's pre-ordered units. A pre-ordering cart joins the delivery queue.
    #[inline]
    pub(super) fn reserve_claim(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        claim: &Claim,
        cause: Cause,
    ) {
        let qty = claim.granted;
        debug_assert!(qty > 0, "a reservation has units");
        if claim.takes_incoming
            && let Cause::Hold { hold, order: None, .. } = cause
            && self.rules().preorders_are_deferred
        {
            self.remember_preorder(hold, claim.row, qty, claim.preordered);
        }
        let preordered = self.capped_preorders(claim.row, claim.preordered, signed(qty));
        let row = self.revive_row_if_removed(step, by, claim.row);
        self.book_with(step, by, row, (MovementKind::Reserved, signed(qty), cause), |_, extra| {
            extra.preordered = preordered;
        });
    }

    /// The units of a row that left the store for an order before it could take them. They count as available to that order, because
    /// otherwise it would be refused for lacking the goods that its buyer already has.
    #[inline]
    pub(super) fn handed_over_early(
        &self,
        order: Option<OrderId>,
        reference: Option<&Reference>,
        row: RowSlot,
    ) -> u64 {
        if order.is_none() {
            return 0;
        }
        let sales = self.uncovered_hand_overs(order, reference);
        let on_row =
            sales.filter(|&(sold, _)| self.rows.get(sold).number.get() == self.rows.get(row).number.get());
        on_row.fold(0, |sum, (_, qty)| (sum + qty).min(MAX_TOTAL))
    }

    /// [`Self::handed_over_early`] for all rows, by their numbers.
    pub(super) fn early_hand_overs(
        &self,
        order: Option<OrderId>,
        reference: Option<&Reference>,
    ) -> BTreeMap<u64, u64> {
        let mut units = BTreeMap::new();
        for (row, qty) in self.uncovered_hand_overs(order, reference) {
            let sum = units.entry(self.rows.get(row).number.get()).or_insert(0);
            *sum = MAX_TOTAL.min(*sum + qty);
        }
        units
    }
}
