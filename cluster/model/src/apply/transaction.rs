//! Atomic batches. The commands run as usual while the undo log records their mutations, which are reverted if one is refused.

use std::collections::BTreeSet;

use super::refused;
use crate::commands::Step;
use crate::tables::Undo;
use crate::tables::clock::Clock;
use crate::tables::digest::Sums;
use crate::tables::rows::Number;
use crate::{Command, Inventory, Outcome, Refusal, Reply, Request, Seq, Target};

/// The counters at the start of a transaction.
struct Checkpoint {
    clock: Clock,
    sums: Sums,
    next_row_number: Number,
    stores: usize,
    items: usize,
    records: usize,
}

impl Command {
    /// Whether the command may be part of an atomic batch. Reversals and commands on rows, holds, orders and transfers may.
    #[must_use]
    pub fn can_be_atomic(&self) -> bool {
        match self.properties().target {
            Target::Row(..)
            | Target::NewHold(_)
            | Target::Hold(_)
            | Target::NewTransfer { .. }
            | Target::Transfer(_)
            | Target::Order(_)
            | Target::Movement(_) => true,
            Target::Store(_)
            | Target::Subscription(_)
            | Target::Stocktake(_)
            | Target::ApiKey(_)
            | Target::Cluster
            | Target::Batch => false,
        }
    }
}

impl Inventory {
    /// Applies all of `batch` or none of it. `marker` is the [`Command::Atomic`] that precedes it in the entry. Returns the reply to
    /// `marker`, then one for each request.
    pub(super) fn apply_atomically(
        &mut self,
        step: &mut Step,
        marker: &Request,
        batch: &[Request],
    ) -> Vec<Reply> {
        let aborted = || refused(Refusal::BatchAborted);
        let is_valid = matches!(marker.command, Command::Atomic { commands } if commands as usize == batch.len())
            && batch.iter().all(|request| request.command.can_be_atomic());
        let invalid = self.version_refusal(&marker.command).or((!is_valid).then_some(Refusal::BatchAborted));
        if let Some(refusal) = invalid {
            return vec![refused(refusal); batch.len() + 1];
        }

        // Each command recognises its own retry. Only the marker's key can tell that the batch has gained or lost a command.
        let key = marker.key.filter(|_| self.rules().atomic_batch_has_key);
        let known = key.and_then(|key| self.stored_key(step, key.id));
        if known.as_ref().zip(key).is_some_and(|(known, key)| known.fingerprint != key.fingerprint) {
            return std::iter::once(refused(Refusal::KeyReused))
                .chain(batch.iter().map(|_| aborted()))
                .collect();
        }

        let checkpoint = self.begin(step);
        // The commands after a refused one still run, so that the response names every offending command.
        let mut replies = vec![aborted()];
        for request in batch {
            step.note_scope(request);
            let refusal = self.version_refusal(&request.command);
            replies.push(refusal.map_or_else(|| self.decide(step, request), refused));
            self.update_receipt_notices(step);
        }
        let mutations = self.undo.end();
        if replies[1..].iter().all(|reply| reply.result.is_ok()) {
            self.end_command(step);
            replies[0] = Reply { result: Ok(Outcome::Ticked), seq: Seq(0), replayed: false };
            // A batch from before model version 7 has no key on its marker, and its retry must change nothing.
            let is_retry = replies[1..].iter().all(|reply| reply.replayed);
            if let Some(key) = key.filter(|_| known.is_none() && !is_retry) {
                self.store_under_key(key, &replies[0], &marker.command);
            }
            return replies;
        }

        self.roll_back(step, checkpoint, mutations);
        // Later refusals may only be consequences of the first, so they must not outlive its correction.
        if let Some((request, reply)) =
            batch.iter().zip(&replies[1..]).find(|(_, reply)| reply.result.is_err())
        {
            self.remember_refusal(step, request, reply);
        }
        replies.iter_mut().filter(|reply| reply.result.is_ok()).for_each(|reply| *reply = aborted());
        replies
    }

    /// Stores a refusal that the rollback removed from the key table. A delayed copy of the batch then fails as this one did.
    fn remember_refusal(&mut self, step: &Step, request: &Request, reply: &Reply) {
        if let Some(key) = request.key
            && self.version_refusal(&request.command).is_none()
            && self.stored_key(step, key.id).is_none()
            && self.free_key_slots() > 0
        {
            self.store_under_key(key, reply, &request.command);
        }
    }

    fn begin(&mut self, step: &Step) -> Checkpoint {
        self.undo.begin();
        Checkpoint {
            clock: self.clock.clone(),
            sums: self.sums,
            next_row_number: self.rows.next_number(),
            stores: self.stores.len(),
            items: self.items.len(),
            records: step.records.len(),
        }
    }

    /// Reverts `mutations`, newest first, and resets the counters to `checkpoint`.
    fn roll_back(&mut self, step: &mut Step, checkpoint: Checkpoint, mutations: Vec<Undo>) {
        // The index of orders' claims on rows is not in the undo log, so it is rebuilt for each changed order that remains.
        let mut orders = BTreeSet::new();
        for mutation in mutations.into_iter().rev() {
            if let Undo::Order(ix, _) = mutation {
                orders.insert(ix);
            } else if let Undo::OrderAdded(ix) = mutation {
                orders.remove(&ix);
                self.claims.remove(ix);
            }
            self.revert(mutation);
        }
        for ix in orders {
            self.index_claims(ix);
        }
        (self.clock, self.sums) = (checkpoint.clock, checkpoint.sums);
        self.rows.reset_next_number(checkpoint.next_row_number);
        self.truncate_stores(checkpoint.stores);
        self.items.truncate(checkpoint.items);
        step.truncate(checkpoint.records);
    }

    fn revert(&mut self, mutation: Undo) {
        match mutation {
            Undo::Row(ix, old) => self.rows.put_back(ix, old),
            Undo::RowAdded => self.rows.pop(&self.items),
            Undo::RowExtra(ix, old) => self.extras.set(ix, old),
            Undo::Hold(ix, old) => self.holds.change(ix, |hold| *hold = old),
            Undo::HoldAdded(ix) => _ = self.holds.evict(ix),
            Undo::BlockAdded(hold) => {
                let ix = self.blocks.find(hold.uuid()).expect("the transaction added the block");
                self.blocks.remove(ix);
            }
            Undo::Order(ix, old) => self.orders.change(ix, |order| *order = old),
            Undo::OrderAdded(ix) => _ = self.orders.evict(ix),
            Undo::Transfer(ix, old) => self.transfers.change(ix, |transfer| *transfer = old),
            Undo::TransferAdded(ix) => _ = self.transfers.evict(ix),
            Undo::ItemSums(item, old) => self.transfers.set_sums(item, old),
            Undo::Timeline(mark) => self.timeline.roll_back(&mark),
            Undo::AgreedRow(place, ordinal) => self.agreements.set_rows(&mut 0, place, &[ordinal], true),
            Undo::Recent(id, old) => _ = self.recent.set(id, old),
            Undo::KeyAdded => self.keys.pop(),
            Undo::EventAdded => self.events.pop(),
        }
    }
}
