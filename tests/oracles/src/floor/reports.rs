//! Delivers reports from a store's outbox to Holdfast, and handles the responses as the store would.

use super::act::{Act, Label, Report};
use super::{CASE, Floor, ITEMS};

/// Holdfast's response to a store's report.
#[derive(Debug, Clone, Copy)]
pub enum Response {
    Booked { seq: u64, has_conflict: bool },
    Refused,
}

impl Floor {
    pub(super) fn report(&mut self, shelf: usize, act: Act, qty: u64, is_event: bool) -> &mut Report {
        let (id, at_ms) = (self.new_id(), self.now_ms);
        let label = match self.rng.u8(0..3) {
            _ if matches!(act, Act::Undo { .. }) => Label::Id,
            0 => Label::Id,
            1 if act != Act::KitSale && qty.is_multiple_of(CASE) => Label::CaseCode,
            _ => Label::Barcode,
        };
        self.outboxes[shelf / ITEMS].push(id);
        self.reports.entry(id).or_insert(Report {
            id,
            shelf,
            act,
            qty,
            at_ms,
            is_event,
            label,
            is_mistake: false,
            document: None,
            attempt: 0,
            booked: None,
        })
    }

    /// A random subset of a store's outbox in random order, or all of it. Some reports stay there, to be delivered again.
    pub(super) fn deliver(&mut self, store: usize, is_whole: bool) -> Vec<Report> {
        let mut outbox = std::mem::take(&mut self.outboxes[store]);
        self.rng.shuffle(&mut outbox);
        let chosen = outbox.split_off(if is_whole { 0 } else { self.rng.usize(0..=outbox.len()) });
        let mut batch = Vec::new();
        for report in chosen.into_iter().map(|id| self.reports[&id]).collect::<Vec<_>>() {
            // A reversal needs the sequence number of the report that it undoes, so it waits for that. Voiding an event need not wait.
            let must_wait = !report.is_event && self.undone(&report).is_some_and(|it| it.booked.is_none());
            if must_wait || self.one_in(5) {
                outbox.push(report.id);
            }
            batch.extend((!must_wait).then_some(report));
        }
        self.outboxes[store] = outbox;
        batch
    }

    /// If `report` is a retraction, returns the mistaken report that it retracts.
    pub(super) fn undone(&self, report: &Report) -> Option<&Report> {
        if let Act::Undo { report } = report.act { self.reports.get(&report) } else { None }
    }

    /// Checks the response to one delivery of a report. A refused report is sent again later, unless it is a mistake.
    pub(super) fn handle_response(&mut self, sent: &Report, response: Response) -> Result<(), String> {
        let known = self.reports[&sent.id];
        if known.booked.is_some() {
            known.names().for_each(|name| self.note(format!("{name} twice")));
            return Ok(());
        }
        let is_contradicted = !matches!(response, Response::Booked { has_conflict: false, .. });
        if is_contradicted && !known.document.is_some_and(|id| self.document(id).may_conflict) {
            return Err(format!("nothing contradicts {known:?}"));
        }
        match response {
            Response::Refused if sent.is_event => return Err(format!("an event was refused: {known:?}")),
            Response::Refused if sent.attempt == known.attempt && !known.is_mistake => {
                self.reports.insert(known.id, Report { attempt: known.attempt + 1, ..known });
                self.outboxes[known.shelf / ITEMS].push(known.id);
            }
            Response::Refused => {}
            Response::Booked { seq, has_conflict } => {
                self.note_booking(&known, has_conflict);
                self.reports.insert(known.id, Report { booked: Some(seq), ..known });
                if let Some(id) = known.document.filter(|_| has_conflict) {
                    self.document(id).is_disputed = true;
                }
            }
        }
        Ok(())
    }

    fn note_booking(&mut self, report: &Report, has_conflict: bool) {
        let undone = self.undone(report).copied();
        let occurred = undone.as_ref().unwrap_or(report);
        let later = self.reports.range(occurred.id + 1..).map(|(_, later)| later);
        let mut counts = later.filter(|it| it.act == Act::Count && it.shelf == report.shelf);
        if counts.any(|count| count.booked.is_some()) {
            let undo = if undone.is_some() { " undone" } else { "" };
            occurred.names().for_each(|name| self.note(format!("{name}{undo} after a later count")));
        }
        if undone.is_some_and(|mistake| mistake.booked.is_none()) {
            self.note("void before its event");
        }
        if has_conflict {
            self.note("conflict");
        }
    }

    /// The reports that Holdfast has yet to accept. A mistaken command that it has not accepted is excluded, as is its reversal.
    pub(super) fn unbooked(&self) -> impl Iterator<Item = &Report> {
        let is_moot = |report: &Report| {
            !report.is_event
                && (report.is_mistake || self.undone(report).is_some_and(|it| it.booked.is_none()))
        };
        self.reports.values().filter(move |report| report.booked.is_none() && !is_moot(report))
    }

    /// Switches to store events for the reports that keep being refused as commands because their order or transfer is disputed.
    /// Returns whether there were any.
    pub(super) fn fall_back_to_events(&mut self) -> bool {
        let is_disputed =
            |report: &&Report| report.document.is_some_and(|id| self.documents[&id].is_disputed);
        let stuck = self.unbooked().filter(is_disputed).filter(|it| it.act.has_event() && !it.is_event);
        let stuck: Vec<Report> = stuck.filter(|it| self.undone(it).is_none()).copied().collect();
        for report in &stuck {
            self.reports.insert(report.id, Report { is_event: true, ..*report });
        }
        !stuck.is_empty()
    }
}
