//! Records an *agreement*: the rows whose imported counts match their balances. Each row gets an *entry* there instead of a movement.
//!
//! `booking::agreed_counts` books an entry as a movement when a late fact depends on it.

use crate::commands::prelude::*;
use crate::tables::agreements::{Agreement, AgreementPlace, AgreementTerms};
use crate::{AGREEMENT_RETENTION_MS, AgreedRows, MAX_AGREEMENT_ROWS, MAX_STORE_AGREEMENTS};

/// Rows that have changed since the caller compared them are skipped. The caller finds those in the state, and sends counts for them.
pub struct Agree<'a> {
    pub rows: &'a AgreedRows,
}

impl<'a> Handler<'a> for Agree<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            idempotent: true,
            batchable: false,
            ..Properties::new(Role::Stock, Target::Store(&self.rows.store))
        }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        // It may also have to forget as many rows of an old agreement.
        scale.once().plus((self.rows.slot_gaps.len() + MAX_AGREEMENT_ROWS) as u64 * RESERVATION)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, cx: &Context<'_>) -> Decision {
        let request = self.rows;
        // This command is never refused: the caller sends ordinary counts for the rows that it does not record.
        let done = Ok(Success::applied(OutcomeRef::Ticked));
        let is_past = request.occurred_at <= state.clock.utc().0;
        let Some(store) = state.stores.find(request.store.as_str()).filter(|_| is_past) else { return done };
        state.forget_old_agreement(store);
        let known = state.find_agreement(store, request);
        let agreeing =
            request.slots().map(RowSlot::from).filter(|&ix| state.still_agrees(ix, store, request, known));
        let ordinals = Vec::from_iter(agreeing.map(|ix| state.rows.ordinal(ix)));
        let is_full = known.is_none() && state.agreements.of_store(store).len() >= MAX_STORE_AGREEMENTS;
        if ordinals.is_empty() || is_full {
            return done;
        }
        let place = known.unwrap_or_else(|| {
            let terms = AgreementTerms {
                occurred_at: request.occurred_at,
                through: request.read_at,
                recorded_at: state.clock.now,
                actor: cx.by.actor.cloned(),
                withdrawn_rows: 0,
                recorded_at_utc: state.rules().fixed_agreement_times.then(|| state.clock.utc().0),
            };
            let agreement = Agreement::new(request.store.clone(), request.run, terms);
            state.agreements.add(&mut state.sums.keys, store, agreement)
        });
        debug_assert!(
            state.agreements.of_store(store).is_sorted_by_key(|it| it.terms.occurred_at),
            "a store's agreements are in the order of their times"
        );
        state.agreements.set_rows(&mut state.sums.keys, place, &ordinals, true);
        done
    }
}

impl Inventory {
    /// The store's agreement with the run and time of `request`. A large import adds to one agreement in several commands.
    fn find_agreement(&self, store: u32, request: &AgreedRows) -> Option<AgreementPlace> {
        let mut all = self.agreements.of_store(store).iter();
        let position =
            all.position(|known| (known.run, known.terms.occurred_at) == (request.run, request.occurred_at))?;
        Some(AgreementPlace { store, position })
    }

    /// Whether row `ix` may join the agreement: it has not changed since the caller read it, and it has no later count or agreement.
    /// `known` is the request's agreement, if an earlier command has created it.
    fn still_agrees(
        &self,
        ix: RowSlot,
        store: u32,
        request: &AgreedRows,
        known: Option<AgreementPlace>,
    ) -> bool {
        // The slot comes from the request, so it may not exist.
        if u64::from(ix) >= self.rows.slot_count() {
            return false;
        }
        let row = self.rows.get(ix);
        if row.store != store || row.removed || Seq(row.last_seq) > request.read_at {
            return false;
        }
        let booked = self.timeline.of_row(ix).latest_count;
        let follows = |newest: AgreementPlace| match known {
            Some(known) => newest.position <= known.position,
            None => self.agreements.get(newest).terms.occurred_at <= request.occurred_at,
        };
        booked.is_none_or(|count| count.utc(self.clock.utc()) < request.occurred_at)
            && self.agreements_of_row(ix).next_back().is_none_or(follows)
    }

    /// Evicts a bounded part of the store's oldest agreement, if that is past its retention or the store has reached its limit.
    fn forget_old_agreement(&mut self, store: u32) {
        let all = self.agreements.of_store(store);
        let retention_ms = AGREEMENT_RETENTION_MS.max(self.config.event_window_ms);
        let is_old =
            all.first().is_some_and(|oldest| self.is_past_window(oldest.terms.recorded_at, retention_ms));
        if is_old || all.len() >= MAX_STORE_AGREEMENTS {
            self.forget_agreement(AgreementPlace { store, position: 0 }, MAX_AGREEMENT_ROWS);
        }
    }

    /// Evicts the agreements dated after `time`. That moves their entries into the timeline, where they can be redated like other counts.
    #[cold]
    pub(super) fn forget_agreements_after(&mut self, time: UtcMillis) {
        for store in (0..).take(self.stores.len()) {
            let position = self.agreements.of_store(store).partition_point(|it| it.terms.occurred_at <= time);
            while position < self.agreements.of_store(store).len() {
                self.forget_agreement(AgreementPlace { store, position }, usize::MAX);
            }
        }
    }

    /// Evicts an agreement in steps. Rows whose latest count it is keep that time in the timeline, and one call moves at most `limit` of
    /// them. The agreement is removed once a call finds fewer than that.
    fn forget_agreement(&mut self, place: AgreementPlace, limit: usize) {
        let (agreement, roster) = (self.agreements.get(place), self.rows.roster(place.store));
        let later = &self.agreements.of_store(place.store)[place.position + 1..];
        let is_latest =
            |&ordinal: &usize| roster.get(ordinal).is_some_and(|&ix| self.latest_agreement(ix).is_some());
        let ordinals = Vec::from_iter(agreement.ordinals_without(later).filter(is_latest).take(limit));
        let time = agreement.count_time();
        for &ordinal in &ordinals {
            self.replace_latest_count(self.rows.roster(place.store)[ordinal], time);
        }
        if ordinals.len() < limit {
            self.agreements.remove(&mut self.sums.keys, place);
        } else {
            self.agreements.set_rows(&mut self.sums.keys, place, &ordinals, false);
        }
    }
}
