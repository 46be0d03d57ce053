//! Atomically replaces the lines of a cart. The cart keeps its id and its deadline, and its own units count as available to it.

use super::allowance::Excess;
use super::claims::Claim;
use crate::SourcedLine;
use crate::commands::booking::lines::LineVec;
use crate::commands::prelude::*;

/// The reason on the movements that release a hold's replaced lines.
const LINES_REPLACED: &str = "the hold's lines were replaced";

pub struct ReplaceHoldLines<'a> {
    pub hold: HoldId,
    pub lines: &'a [SourcedLine],
    pub terms: Terms<'a>,
}

impl<'a> Handler<'a> for ReplaceHoldLines<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { effect: Effect::Grows, ..Properties::new(Role::Sell, Target::Hold(self.hold)) }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        Work { movements: 2, sets_lines: true, ..scale.once() }
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { lines, ref terms, .. } = *self;
        let ix = cx.hold(self.hold)?;
        state.check_is_cart(ix)?;
        state.check_open(ix)?;
        let launches = state.plan_launches(step, (Some(ix), None), (&[], lines), terms, Excess::Refuse)?;
        let allow_partial = false;
        let bound = state.source(terms, lines, Some(ix), allow_partial)?;
        // An emptied cart keeps its id and its deadline.
        let is_emptied = lines.is_empty() && state.rules().carts_can_be_empty;
        let merged = if is_emptied { LineVec::new() } else { merge_lines(&bound)? };
        if state.reserves_exactly(ix, &merged) {
            // No stock moves, but the same units may form other kits, count differently for a launch, or be forced.
            let has_other_kits = state.names_other_kits(ix, lines);
            if has_other_kits {
                state.replace_cart_kits(ix, lines);
            }
            let is_recounted = launches.as_ref().is_some_and(|plan| plan.changes_count);
            if is_recounted {
                state.update_launch_allowance(ix, launches);
            }
            if state.mark_forced_if_requested(ix, terms) || is_recounted || has_other_kits {
                return Ok(Success::applied(ix));
            }
            return Ok(Success::unchanged(ix, Seq(state.holds.get(ix).last_seq)));
        }
        state.check_hold_limits(merged.len(), None)?;
        let mut claims = state.claims(&merged, Some(ix))?;
        // Lines with confirmed or released units stay in the hold, and count against the limit too.
        state.check_hold_limits(state.with_history(ix, &claims)?.len(), None)?;
        state.grant(step, terms, &mut claims, allow_partial)?;
        let new_lines = state.with_history(ix, &claims)?;
        state.rebook(step, cx.by, ix, &claims);
        let last_seq = state.clock.last_seq.0;
        state.change_hold(ix, |hold| {
            (hold.lines, hold.last_seq) = (new_lines.into_iter().collect(), last_seq);
            hold.is_forced = claims.iter().any(|claim| claim.is_forced);
            hold.terms.accepts_incoming = claims.iter().any(|claim| claim.accepts_incoming);
        });
        state.replace_cart_kits(ix, lines);
        state.update_launch_allowance(ix, launches);
        debug_assert!(state.reserves_exactly(ix, &merged), "a cart reserves its new lines and no others");
        Ok(Success::applied(ix))
    }
}

impl Inventory {
    /// Books the difference between what hold `ix` reserves and `claims`. A line that grows is released and reserved anew, so that
    /// a `Reserved` movement always states the whole line, even to a reader that starts in the middle of the ledger.
    fn rebook(&mut self, step: &mut Step, by: Attribution<'_>, ix: HoldSlot, claims: &[Claim]) {
        let (cause, reason) = (self.cause_of_hold(ix), Reason::new(LINES_REPLACED).ok());
        let releasing = Attribution { reason: reason.as_ref(), code: Some(ReasonCode::LinesReplaced), ..by };
        let mut to_reserve = map_of(claims.iter().map(Claim::line).map(|line| (line.row, line.reserved)));
        let open: Vec<(RowSlot, u64)> = self.holds.get(ix).reserved_lines().collect();
        for (row, had) in open {
            let kept = to_reserve.get(&row).copied().filter(|&qty| qty <= had).unwrap_or(0);
            if kept > 0 {
                to_reserve.remove(&row);
            }
            if kept < had {
                let release = (MovementKind::Released, cause.clone(), HoldKind::Reservation);
                self.unreserve(step, releasing, row, had - kept, release);
            }
        }
        for claim in claims.iter().filter(|claim| to_reserve.contains_key(&claim.line().row)) {
            self.reserve_claim(step, by, claim, cause.clone());
        }
    }

    /// Whether hold `ix` reserves these quantities and nothing else.
    pub(crate) fn reserves_exactly(&self, ix: HoldSlot, lines: &[MergedLine<'_>]) -> bool {
        let open: BTreeMap<RowSlot, u64> = map_of(self.holds.get(ix).reserved_lines());
        let reserved = |merged: &MergedLine<'_>| {
            open.get(&self.find_row(&merged.line.store, &merged.line.item)?).copied()
        };
        open.len() == lines.len() && lines.iter().all(|merged| reserved(merged) == Some(merged.qty))
    }

    /// The lines of `claims`, plus the units that hold `old` has confirmed or released. Refuses a line beyond [`MAX_TOTAL`].
    pub(crate) fn with_history(&self, old: HoldSlot, claims: &[Claim]) -> Result<Vec<HoldLine>, Refusal> {
        let mut lines: Vec<HoldLine> = claims.iter().map(Claim::line).collect();
        let positions: BTreeMap<RowSlot, usize> =
            map_of(lines.iter().enumerate().map(|(position, line)| (line.row, position)));
        for past in self.holds.get(old).lines.iter() {
            let ended = past.confirmed + past.released;
            match positions.get(&past.row).map(|&position| &mut lines[position]) {
                Some(line) if line.requested + ended > MAX_TOTAL => {
                    return Err(out_of_range(self.row_key(past.row)));
                }
                Some(line) => {
                    (line.requested, line.granted) = (line.requested + ended, line.granted + ended);
                    (line.confirmed, line.released) = (past.confirmed, past.released);
                }
                None if ended > 0 => {
                    lines.push(HoldLine { requested: ended, granted: ended, reserved: 0, ..past });
                }
                None => {}
            }
        }
        Ok(lines)
    }

    /// Whether `lines`, which amount to the units that the cart already reserves, group them into other kits than the cart has recorded.
    fn names_other_kits(&self, ix: HoldSlot, lines: &[SourcedLine]) -> bool {
        let items = || lines.iter().map(|line| (&line.item, line.qty.get()));
        let (hold, kits) = (self.holds.get(ix), self.ordered_kits(items()));
        self.rules().recalls_by_unit
            && !kits.is_empty()
            && (kits != self.kits_of(hold)
                || self.count_loose_sets(hold, &kits, items()) != self.loose_sets_of(hold))
    }

    /// Replaces the kits and loose sets that are recorded for a cart with those of its new `lines`.
    fn replace_cart_kits(&mut self, ix: HoldSlot, lines: &[SourcedLine]) {
        let hold = self.holds.get(ix).id;
        self.take_cart_kits(hold);
        self.take_cart_loose_sets(hold);
        let items = || lines.iter().map(|line| (&line.item, line.qty.get()));
        if self.keep_cart_kits(hold, items()) {
            self.keep_cart_loose_sets(ix, items());
        }
    }

    /// Remembers the kits among a cart's new lines until its checkout, and returns whether there are any.
    #[inline]
    pub(super) fn keep_cart_kits<'a>(
        &mut self,
        hold: HoldId,
        items: impl Iterator<Item = (&'a ItemId, u64)>,
    ) -> bool {
        let kits = self.ordered_kits(items);
        let has_kits = !kits.is_empty();
        if has_kits {
            self.recent_mut().cart_kits().set(hold, kits);
        }
        has_kits
    }

    /// Remembers a cart's loose sets (see `holds::kits`) until its checkout. The cart must have reserved its `items` already.
    pub(super) fn keep_cart_loose_sets<'a>(
        &mut self,
        ix: HoldSlot,
        items: impl Iterator<Item = (&'a ItemId, u64)>,
    ) {
        let hold = self.holds.get(ix);
        let (id, sets) = (hold.id, self.count_loose_sets(hold, self.kits_of(hold), items));
        if !sets.is_empty() {
            self.recent_mut().cart_loose_sets().set(id, sets);
        }
    }
}
