//! Creates holds: validates the lines, decides how much each is granted and reserves the stock.
//!
//! Called by [`Inventory::perform`], and by `order` when an order is placed or its lines are replaced.

use std::collections::BTreeMap;

use serde::Serialize;
use xxhash_rust::xxh3::xxh3_64;

use super::kits::ForcedRows;
use super::lines::{LineVec, MergedLine, merge};
use super::step::{Attribution, Step};
use super::success::{Decision, OutcomeRef, Success};
use crate::inventory::state::Inventory;
use crate::inventory::tables::holds::{Hold, HoldLine};
use crate::inventory::tables::rows::signed;
use crate::{
    Cause, ClusterTime, CommandOptions, HoldId, HoldKind, Line, MAX_TOTAL, MovementKind, OrderId, Owner,
    Refusal, Seq, ShortLine, SourcedLine, StoreId, codec,
};

/// The fields of [`crate::Command::Reserve`], and the order that the hold is for, if any.
#[derive(Clone, Copy)]
pub struct HoldRequest<'a> {
    pub hold: HoldId,
    pub lines: &'a [Line],
    pub ttl_ms: Option<u64>,
    pub allow_partial: bool,
    pub owner: Option<&'a Owner>,
    pub order: Option<OrderId>,
}

/// A requested line, its row and the quantity that it is granted.
pub struct Claim<'a> {
    merged: MergedLine<'a>,
    row: u32,
    /// When an order's lines are replaced, the quantity that its old hold reserves on this row; otherwise 0. This quantity can
    /// always be granted again.
    own: u64,
    granted: u64,
    /// The row's pre-ordered units once the line is reserved. They are fixed in advance, because releasing an old hold lowers them.
    preordered: u64,
}

impl Claim<'_> {
    /// The hold line that reserves the granted quantity.
    pub fn line(&self) -> HoldLine {
        HoldLine {
            row: self.row,
            requested: self.merged.qty,
            granted: self.granted,
            reserved: self.granted,
            confirmed: 0,
            released: 0,
        }
    }

    /// The additional quantity to reserve: the granted quantity minus what the order's old hold, if any, already reserves on the
    /// row.
    pub fn more(&self) -> u64 {
        self.granted.saturating_sub(self.own)
    }
}

impl Inventory {
    pub(super) fn reserve(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ask: &HoldRequest<'_>,
    ) -> Decision {
        #[expect(clippy::needless_late_init, reason = "`merged` borrows it, and must be dropped first")]
        let bound;
        let (merged, terms) = (merge(ask.lines), step.terms());
        let hash = |merged: &[MergedLine<'_>]| terms.mix(content_hash(ask, merged));
        if let Some(ix) = self.find_and_expire_hold(step, ask.hold) {
            let known = self.holds.get(ix).content;
            return self.replay_hold(ix, merged.is_ok_and(|merged| self.has_content(known, &merged, hash)));
        }
        let merged = merged?;
        self.check_hold_limits(merged.len(), ask.ttl_ms)?;
        let content = self.content(&merged, hash);
        bound = self.bind_kits(&step.options, ask.lines, None, ask.allow_partial)?;
        let merged = bound.as_deref().map_or(Ok(merged), |bound| self.merge_within_limit(bound))?;
        self.reserve_merged(step, by, ask, merged, content)
    }

    /// Like `reserve`, for lines that may name groups. `ask` has no lines of its own.
    pub(super) fn reserve_sourced(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ask: &HoldRequest<'_>,
        lines: &[SourcedLine],
    ) -> Decision {
        let terms = step.terms();
        let hash =
            |lines: &[SourcedLine]| terms.mix(hash_of(&(lines, ask.ttl_ms, ask.allow_partial, ask.owner)));
        if let Some(ix) = self.find_and_expire_hold(step, ask.hold) {
            return self.replay_hold(ix, self.has_content(self.holds.get(ix).content, lines, hash));
        }
        let content = self.content(lines, hash);
        let bound = self.source(&step.options, lines, None, ask.allow_partial)?;
        let merged = merge(&bound)?;
        self.check_hold_limits(merged.len(), ask.ttl_ms)?;
        self.reserve_merged(step, by, ask, merged, content)
    }

    #[inline]
    fn reserve_merged(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ask: &HoldRequest<'_>,
        merged: LineVec<MergedLine<'_>>,
        content: u64,
    ) -> Decision {
        let mut claims = self.claims(merged, None)?;
        self.grant(step, &mut claims, ask.allow_partial)?;
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::LostLine) && claims.len() > 1 {
            claims.pop();
        }
        let ix = self.make_hold(step, by, ask, (content, self.deadline_of(ask.ttl_ms)), &claims);
        Ok(Success::applied(OutcomeRef::Hold(ix)))
    }

    /// Handles a reused hold id: the same content is a retry, and different content is refused.
    pub(super) fn replay_hold(&self, ix: u32, same_content: bool) -> Decision {
        let hold = self.holds.get(ix);
        if same_content {
            Ok(Success::replayed(OutcomeRef::Hold(ix), Seq(hold.made_seq)))
        } else {
            Err(Refusal::HoldExists { hold: hold.id, state: hold.status() })
        }
    }

    /// Merges lines that the state has bound, which may be more than the request had.
    pub(super) fn merge_within_limit<'a>(
        &self,
        bound: &'a [Line],
    ) -> Result<LineVec<MergedLine<'a>>, Refusal> {
        let merged = merge(bound)?;
        self.check_hold_limits(merged.len(), None).map(|()| merged)
    }

    pub(super) fn check_hold_limits(&self, lines: usize, ttl_ms: Option<u64>) -> Result<(), Refusal> {
        let (got, limit) = (lines as u64, self.config.max_hold_lines);
        if got > limit {
            return Err(Refusal::TooManyLines { got, limit });
        }
        ttl_ms.map_or(Ok(()), |ttl_ms| self.check_ttl(ttl_ms))
    }

    pub(super) fn check_ttl(&self, ttl_ms: u64) -> Result<(), Refusal> {
        let max_ms = self.config.max_ttl_ms;
        if ttl_ms == 0 || ttl_ms > max_ms { Err(Refusal::TtlOutOfRange { max_ms }) } else { Ok(()) }
    }

    /// Finds the stock row of each requested line. The refusal lists every missing row or, if none is missing, every retired one.
    /// When an order's lines are replaced, `old` is the slot of its previous hold.
    pub(super) fn claims<'a>(
        &self,
        merged: LineVec<MergedLine<'a>>,
        old: Option<u32>,
    ) -> Result<LineVec<Claim<'a>>, Refusal> {
        let had: Option<BTreeMap<u32, u64>> = old.map(|old| self.holds.get(old).reserved_lines().collect());
        let find = |merged: &MergedLine<'_>| self.find_row(&merged.line.store, &merged.line.item);
        let (one, several);
        let rows = if let [merged] = &merged[..] {
            one = find(merged);
            one.as_slice()
        } else {
            several = self.find_rows(&merged).unwrap_or_default();
            &several
        };
        if rows.len() < merged.len() {
            let missing = merged.iter().filter(|merged| find(merged).is_none());
            return Err(Refusal::UnknownItem { rows: missing.map(MergedLine::key).collect(), omitted: 0 });
        }
        let mut claims = LineVec::with_capacity(merged.len());
        let mut retired = Vec::new();
        for (merged, &row) in merged.into_iter().zip(rows) {
            let own = had.as_ref().and_then(|had| had.get(&row)).copied().unwrap_or_default();
            if self.rows.get(row).retired && merged.qty > own {
                retired.push(merged.key());
            }
            claims.push(Claim { merged, row, own, granted: 0, preordered: 0 });
        }
        if !retired.is_empty() {
            return Err(Refusal::ItemRetired { rows: retired, omitted: 0 });
        }
        Ok(claims)
    }

    /// Decides how much each line is granted, and expires the overdue holds whose stock it needs. A refusal expires no holds.
    pub(super) fn grant(
        &mut self,
        step: &mut Step,
        claims: &mut [Claim<'_>],
        allow_partial: bool,
    ) -> Result<(), Refusal> {
        let short = self.measure(&step.options, claims);
        let nothing = claims.iter().all(|claim| claim.granted == 0);
        if !short.is_empty() && (!allow_partial || nothing) {
            self.check_live(&step.options, short.iter().map(|line| &line.row.store))?;
            return Err(Refusal::InsufficientStock { lines: short, omitted: 0 });
        }
        if let Some(claim) = claims.iter().find(|claim| !self.reserved_total_fits(claim.row, claim.more())) {
            return Err(Refusal::QuantityOutOfRange { row: Some(claim.merged.key()) });
        }
        for claim in claims.iter().filter(|claim| claim.more() > 0) {
            self.expire_due_on(step, claim.row, |row| row.may_reserve(claim.more()));
        }
        for claim in claims {
            claim.preordered = self.preordered_after(&step.options, claim.row, claim.more());
        }
        Ok(())
    }

    /// Refuses a request that accepts only live stores, if one of `stores` is silent.
    pub(super) fn check_live<'a>(
        &self,
        options: &CommandOptions,
        mut stores: impl Iterator<Item = &'a StoreId>,
    ) -> Result<(), Refusal> {
        let silent = stores.find(|store| options.live_only && self.is_silent(store));
        silent.map_or(Ok(()), |store| Err(Refusal::StoreSilent { store: store.clone() }))
    }

    /// Grants each line as much as is available, and returns the lines that lack stock.
    fn measure(&mut self, options: &CommandOptions, claims: &mut [Claim<'_>]) -> Vec<ShortLine> {
        let (forced, mut short) = (self.forced_rows(options), Vec::new());
        for claim in claims {
            let requested = claim.merged.qty;
            let available = self.available_to(options, &forced, claim.merged, claim.row, claim.own);
            claim.granted = requested.min(available.unsigned_abs());
            if claim.granted < requested {
                short.push(ShortLine { row: claim.merged.key(), requested, available });
            }
        }
        short
    }

    /// How much a line may have of its row, of which its old hold reserves `own`.
    #[inline]
    pub(super) fn available_to(
        &mut self,
        options: &CommandOptions,
        forced: &ForcedRows,
        merged: MergedLine<'_>,
        row: u32,
        own: u64,
    ) -> i64 {
        if forced.contains(&merged.line.store, &merged.line.item) {
            return signed(merged.qty);
        }
        if options.live_only && self.is_silent(&merged.line.store) {
            return signed(own);
        }
        let sellable = self.sellable_for(row, merged.qty.saturating_sub(own));
        #[cfg(feature = "planted-bugs")]
        let sellable = if crate::planted::is(crate::planted::Bug::DeliverySoldTwice) {
            sellable.max(0)
        } else {
            sellable
        };
        sellable
            .saturating_add_unsigned(self.acceptable_incoming(options, row))
            .max(0)
            .saturating_add_unsigned(own)
    }

    /// The quantity of a row that a command may reserve or sell. Stock reserved by holds past their deadline counts too, but
    /// summing it is costly, so it is added only when the row would otherwise have less than `wanted`.
    pub(super) fn sellable_for(&mut self, row: u32, wanted: u64) -> i64 {
        let sellable = self.rows.get(row).sellable();
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::RefusedForAHoldThatIsOver) {
            return sellable;
        }
        if sellable >= signed(wanted) { sellable } else { sellable.saturating_add_unsigned(self.due_on(row)) }
    }

    /// Whether a row can reserve `qty` more without a balance exceeding `MAX_TOTAL`. Overdue holds do not count.
    pub(super) fn reserved_total_fits(&mut self, row: u32, qty: u64) -> bool {
        let mut total = self.rows.get(row).reserved + qty;
        // A forced line or a pre-order is not bounded by the backorder limit.
        if self.rules().bounded_shortage && qty > 0 {
            total = total.max(qty.saturating_add_signed(-self.rows.get(row).available));
        }
        total <= MAX_TOTAL || total - self.due_on(row) <= MAX_TOTAL
    }

    pub(super) fn deadline_of(&self, ttl_ms: Option<u64>) -> Option<ClusterTime> {
        ttl_ms.map(|ttl_ms| self.clock.now.plus(ttl_ms))
    }

    /// Creates a hold that reserves each line's granted quantity, and returns its slot. `content` is the request's hash, by which
    /// retries are recognised.
    pub(super) fn make_hold(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ask: &HoldRequest<'_>,
        (content, deadline): (u64, Option<ClusterTime>),
        claims: &[Claim<'_>],
    ) -> u32 {
        let cause = Cause::Hold { hold: ask.hold, expires_at: deadline, order: ask.order };
        for claim in claims.iter().filter(|claim| claim.granted > 0) {
            self.reserve_claim(step, by, claim, cause.clone());
        }

        let seq = self.clock.last_seq.0;
        let hold = Hold {
            id: ask.hold,
            content,
            owner: ask.owner.cloned(),
            order: ask.order,
            made_seq: seq,
            last_seq: seq,
            deadline: deadline.into(),
            ended_by: None,
            ended_at: ClusterTime(0),
            lines: claims.iter().map(Claim::line).collect(),
            kind: HoldKind::Reservation,
        };
        self.add_hold(hold)
    }

    /// Moves the granted units of a line from available to reserved.
    #[inline]
    pub(super) fn reserve_claim(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        claim: &Claim<'_>,
        cause: Cause,
    ) {
        let qty = claim.granted;
        self.book_with_extra(
            step,
            by,
            claim.row,
            (MovementKind::Reserved, signed(qty), cause),
            |row, extra| {
                row.available -= signed(qty);
                row.reserved += qty;
                extra.preordered = claim.preordered;
            },
        );
    }

    /// Moves `qty` of a row from available to reserved.
    pub(super) fn reserve_units(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        row: u32,
        qty: u64,
        cause: Cause,
    ) {
        self.book(step, by, row, (MovementKind::Reserved, signed(qty), cause), |row| {
            row.available -= signed(qty);
            row.reserved += qty;
        });
    }
}

/// The content hash of a request of model version 5 or later, which distinguishes a retry from a reuse of its id.
pub fn hash_of(request: &impl Serialize) -> u64 {
    xxh3_64(&codec::encode(request))
}

/// The content hash of a hold request, which distinguishes a retry from a reuse of the id.
pub fn content_hash(ask: &HoldRequest<'_>, merged: &[MergedLine<'_>]) -> u64 {
    /// The encoded size in bytes of a hold line whose store and item ids have a typical length.
    const USUAL_LINE_BYTES: usize = 48;
    let mut bytes = Vec::with_capacity(USUAL_LINE_BYTES * (merged.len() + 1));
    let mut put = |part: &[u8]| {
        bytes.extend_from_slice(&(part.len() as u64).to_le_bytes());
        bytes.extend_from_slice(part);
    };
    for merged in merged {
        put(merged.line.store.as_str().as_bytes());
        put(merged.line.item.as_str().as_bytes());
        put(&merged.qty.to_le_bytes());
    }
    put(&[u8::from(ask.allow_partial)]);
    put(ask.ttl_ms.map(u64::to_le_bytes).as_ref().map_or(&[], |bytes| &bytes[..]));
    put(ask.owner.map_or(&[], |owner| owner.as_str().as_bytes()));
    if let Some(order) = ask.order {
        put(order.uuid().as_bytes());
    }
    xxh3_64(&bytes)
}
