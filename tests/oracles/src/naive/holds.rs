//! The life cycle of holds: reserve, confirm, release, extend, expire and forget.

use holdfast_model::{
    Cause, ClusterTime, Command, HoldDetail, HoldId, HoldLineView, HoldStatus, HoldView, Line, MAX_TOTAL,
    MovementKind, OrderId, Outcome, Owner, Refusal, RowKey, Seq, ShortLine, TaggedOptions, VERSION_10,
};

use super::rows::signed;
use super::{Attribution, Decision, Naive, key};

/// What ended a hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EndedBy {
    Confirm,
    Release,
    Expiry,
}

/// The parameters that a hold was created with. A request with the same id and parameters is a retry.
#[derive(Clone, PartialEq)]
pub struct HoldRequest {
    pub lines: Vec<(RowKey, u64)>,
    pub ttl_ms: Option<u64>,
    pub allow_partial: bool,
    pub owner: Option<Owner>,
}

#[derive(Clone)]
pub struct Hold {
    pub id: HoldId,
    pub hold_request: HoldRequest,
    /// The order that owns the hold, if any.
    pub order: Option<OrderId>,
    pub lines: Vec<HoldLineView>,
    pub deadline: Option<ClusterTime>,
    pub ended: Option<EndedBy>,
    pub created_seq: Seq,
    last_seq: Seq,
}

impl Hold {
    pub fn status(&self) -> HoldStatus {
        match self.ended {
            None => HoldStatus::Held,
            Some(_) if self.lines.iter().any(|line| line.confirmed > 0) => HoldStatus::Confirmed,
            Some(EndedBy::Confirm) => HoldStatus::Confirmed,
            Some(EndedBy::Release) => HoldStatus::Released,
            Some(EndedBy::Expiry) => HoldStatus::Expired,
        }
    }

    pub fn is_due(&self, now: ClusterTime) -> bool {
        self.ended.is_none() && self.deadline.is_some_and(|deadline| deadline <= now)
    }
}

/// Sums the quantities of lines on the same row, keeping the rows in order of first appearance.
pub fn merge(lines: &[Line]) -> Result<Vec<(RowKey, u64)>, Refusal> {
    if lines.is_empty() {
        return Err(Refusal::NoLines);
    }
    let mut merged: Vec<(RowKey, u64)> = Vec::new();
    for line in lines {
        let row = key(&line.store, &line.item);
        match merged.iter_mut().find(|(other, _)| *other == row) {
            Some((_, qty)) => *qty += line.qty.get(),
            None => merged.push((row.clone(), line.qty.get())),
        }
        if merged.iter().any(|&(_, qty)| qty > MAX_TOTAL) {
            return Err(Refusal::QuantityOutOfRange { row: Some(row) });
        }
    }
    Ok(merged)
}

/// Validates the lines of a partial confirm or release, which needs an idempotency key. `None` means the whole hold.
fn part(lines: Option<&[Line]>, has_key: bool) -> Result<Option<Vec<(RowKey, u64)>>, Refusal> {
    match lines {
        Some(_) if !has_key => Err(Refusal::KeyRequired),
        Some(lines) => Ok(Some(merge(lines)?)),
        None => Ok(None),
    }
}

/// Refuses a hold that belongs to an order, because only order commands may change it.
fn check_no_order(hold: &Hold) -> Result<(), Refusal> {
    match hold.order {
        Some(order) => Err(Refusal::HoldOfOrder { hold: hold.id, order }),
        None => Ok(()),
    }
}

pub fn is_same_request(known: &HoldRequest, hold_request: &HoldRequest) -> bool {
    are_same_lines(&known.lines, &hold_request.lines)
        && *known == HoldRequest { lines: known.lines.clone(), ..hold_request.clone() }
}

/// The order of the lines does not matter.
pub fn are_same_lines(known: &[(RowKey, u64)], lines: &[(RowKey, u64)]) -> bool {
    known.len() == lines.len() && known.iter().all(|line| lines.contains(line))
}

impl Naive {
    pub(super) fn find(&self, id: HoldId) -> Result<&Hold, Refusal> {
        self.holds.iter().find(|hold| hold.id == id).ok_or(Refusal::UnknownHold { hold: id })
    }

    pub(super) fn find_mut(&mut self, id: HoldId) -> &mut Hold {
        self.holds.iter_mut().find(|hold| hold.id == id).expect("the hold was looked up")
    }

    /// Fetches a hold for a command, first expiring it if it is overdue.
    pub(super) fn touch_hold(&mut self, id: HoldId) -> Result<Hold, Refusal> {
        if self.find(id)?.is_due(self.now) {
            self.expire(id);
        }
        self.find(id).cloned()
    }

    pub fn hold_view(&self, id: HoldId) -> Option<HoldView> {
        let hold = self.find(id).ok()?;
        let left = |deadline: ClusterTime| if hold.ended.is_some() { 0 } else { deadline.since(self.now) };
        Some(HoldView {
            hold: id,
            status: hold.status(),
            expires_at: hold.deadline,
            expires_at_utc: hold.deadline.map(|at| at.to_utc(self.utc_offset_ms.unwrap_or(0))),
            expires_in_ms: hold.deadline.map(left),
            owner: hold.hold_request.owner.clone(),
            order: hold.order,
            lines: hold.lines.clone(),
            detail: HoldDetail::default(),
        })
    }

    fn hold_outcome(&self, id: HoldId) -> Outcome {
        Outcome::Hold(self.hold_view(id).expect("the hold was looked up"))
    }

    /// The open holds that are overdue, in the order in which they expire.
    fn due(&self) -> Vec<Hold> {
        let mut due: Vec<Hold> = self.holds.iter().filter(|hold| hold.is_due(self.now)).cloned().collect();
        due.sort_by_key(|hold| (hold.deadline, hold.created_seq));
        due
    }

    pub(super) fn sweep(&mut self) {
        let limit = usize::try_from(self.config.expiries_per_entry).unwrap_or(usize::MAX);
        for hold in self.due().into_iter().take(limit) {
            let before = self.last_seq();
            self.expire(hold.id);
            self.add_details(before);
        }
    }

    /// The units of a row that overdue holds still reserve.
    pub(super) fn due_on(&self, row: &RowKey) -> i128 {
        let due = self.due();
        let lines = due.iter().flat_map(|hold| &hold.lines).filter(|line| line.row == *row);
        lines.map(|line| i128::from(line.reserved)).sum()
    }

    /// Expires the overdue holds on a row, one by one, until `fits` returns true.
    pub(super) fn expire_due_on(&mut self, row: &RowKey, fits: impl Fn(&Self) -> bool) {
        for hold in self.due() {
            let is_there = hold.lines.iter().any(|line| line.reserved > 0 && line.row == *row);
            if is_there && !fits(self) {
                self.expire(hold.id);
            }
        }
    }

    /// Expires the overdue holds that reserve stock needed for `parts`, and then applies `change`. Rolls both back if a total
    /// overflows.
    pub(super) fn claim(
        &mut self,
        parts: &[(RowKey, u64)],
        change: impl FnOnce(&mut Self),
    ) -> Result<(), Refusal> {
        let before = self.clone();
        for (row, qty) in parts.iter().filter(|(_, qty)| *qty > 0) {
            let qty = i128::from(*qty);
            self.expire_due_on(row, |naive| {
                naive.sellable(row) >= qty && naive.reserved(row) + qty <= i128::from(MAX_TOTAL)
            });
        }
        self.unless_too_large(change).inspect_err(|_| *self = before)
    }

    /// The units of a row that would be sellable if all its overdue holds had expired.
    pub(super) fn obtainable(&self, row: &RowKey) -> i128 {
        self.sellable(row) + self.due_on(row)
    }

    fn expire(&mut self, id: HoldId) {
        let open = self.open_lines(id);
        self.change(
            id,
            &open,
            Some(EndedBy::Expiry),
            MovementKind::Expired,
            &Attribution::default(),
            |line, qty| {
                line.reserved -= qty;
                line.expired += qty;
            },
        );
        if let Some(order) = self.find(id).expect("the hold was looked up").order {
            self.expire_order(order);
        }
    }

    /// The units that a hold still reserves, by row.
    pub(super) fn open_lines(&self, id: HoldId) -> Vec<(RowKey, u64)> {
        let hold = self.find(id).expect("the hold was looked up");
        let open = hold.lines.iter().filter(|line| line.reserved > 0);
        open.map(|line| (line.row.clone(), line.reserved)).collect()
    }

    /// Updates a hold's lines, ends the hold if nothing is left reserved, and appends a ledger movement for each line.
    pub(super) fn change(
        &mut self,
        id: HoldId,
        parts: &[(RowKey, u64)],
        end: Option<EndedBy>,
        kind: MovementKind,
        attribution: &Attribution,
        change: impl Fn(&mut HoldLineView, u64),
    ) {
        let hold = self.find_mut(id);
        for line in &mut hold.lines {
            if let Some((_, qty)) = parts.iter().find(|(row, _)| *row == line.row) {
                change(line, *qty);
            }
        }
        if hold.lines.iter().all(|line| line.reserved == 0) {
            hold.ended = end.or(hold.ended);
        }
        let cause = Cause::Hold { hold: id, expires_at: hold.deadline, order: hold.order };
        for (row, qty) in parts {
            self.book(row, kind, i128::from(*qty), cause.clone(), attribution);
        }
        let last_seq = self.last_seq();
        self.find_mut(id).last_seq = last_seq;
    }

    pub(super) fn reserve(&mut self, command: &Command, attribution: Attribution) -> Decision {
        let Command::Reserve { hold: id, lines, ttl_ms, allow_partial, owner } = command.plain() else {
            unreachable!("called only for `Reserve`")
        };
        let merged = merge(lines);
        let hold_request = HoldRequest {
            lines: merged.clone().unwrap_or_default(),
            ttl_ms: *ttl_ms,
            allow_partial: *allow_partial,
            owner: owner.clone(),
        };
        if let Ok(hold) = self.touch_hold(*id) {
            return if is_same_request(&hold.hold_request, &hold_request) && hold.order.is_none() {
                Ok((self.hold_outcome(*id), Some(hold.created_seq)))
            } else {
                Err(Refusal::HoldExists { hold: *id, state: hold.status() })
            };
        }
        merged?;
        self.check_shape(&hold_request)?;
        self.check_rows(&hold_request.lines)?;
        let short = self.short(&hold_request.lines);
        let granted = self.lines_of(&hold_request.lines);
        if !short.is_empty() && (!allow_partial || granted.iter().all(|line| line.granted == 0)) {
            return Err(Refusal::InsufficientStock { lines: short, omitted: 0 });
        }
        let deadline = self.deadline(*ttl_ms, self.config.retention.hold_ms, &command.options().tagged);
        let parts: Vec<_> = granted.iter().map(|line| (line.row.clone(), line.granted)).collect();
        self.claim(&parts, |naive| naive.make(*id, hold_request, (None, deadline), granted, &attribution))?;
        Ok((self.hold_outcome(*id), None))
    }

    /// The deadline of a new hold. A default of 0 means none, and model version 10 ignores a request for none.
    pub(super) fn deadline(
        &self,
        ttl_ms: Option<u64>,
        default_ms: u64,
        options: &TaggedOptions,
    ) -> Option<ClusterTime> {
        let has_default = default_ms > 0 && !(options.no_deadline && self.model_version > VERSION_10);
        let default_ms = has_default.then_some(default_ms.min(self.config.max_ttl_ms));
        ttl_ms.or(default_ms).map(|ttl_ms| self.now.plus(ttl_ms))
    }

    pub(super) fn check_shape(&self, hold_request: &HoldRequest) -> Result<(), Refusal> {
        let (got, limit) = (hold_request.lines.len() as u64, self.config.max_hold_lines);
        if got > limit {
            return Err(Refusal::TooManyLines { got, limit });
        }
        hold_request.ttl_ms.map_or(Ok(()), |ttl_ms| self.check_ttl(ttl_ms))
    }

    fn check_ttl(&self, ttl_ms: u64) -> Result<(), Refusal> {
        let max_ms = self.config.max_ttl_ms;
        if (1..=max_ms).contains(&ttl_ms) { Ok(()) } else { Err(Refusal::TtlOutOfRange { max_ms }) }
    }

    fn check_rows(&self, lines: &[(RowKey, u64)]) -> Result<(), Refusal> {
        let rows = || lines.iter().map(|(row, _)| row);
        let unknown: Vec<RowKey> = rows().filter(|row| self.row(row).is_none()).cloned().collect();
        if !unknown.is_empty() {
            return Err(Refusal::UnknownItem { rows: unknown, omitted: 0 });
        }
        let retired = rows().filter(|row| self.row(row).is_some_and(|row| row.retired));
        let retired: Vec<RowKey> = retired.cloned().collect();
        if retired.is_empty() { Ok(()) } else { Err(Refusal::ItemRetired { rows: retired, omitted: 0 }) }
    }

    /// The lines that ask for more than can be sold.
    fn short(&self, lines: &[(RowKey, u64)]) -> Vec<ShortLine> {
        let short = lines.iter().filter(|(row, qty)| self.obtainable(row) < i128::from(*qty));
        let named = short.map(|(row, qty)| ShortLine {
            row: row.clone(),
            requested: *qty,
            available: signed(self.obtainable(row).max(0)),
        });
        named.collect()
    }

    /// Builds the hold's lines, granting each as much of its quantity as is sellable.
    fn lines_of(&self, lines: &[(RowKey, u64)]) -> Vec<HoldLineView> {
        let line = |(row, requested): &(RowKey, u64)| {
            let granted = self.obtainable(row).clamp(0, i128::from(*requested));
            let granted = u64::try_from(granted).expect("clamped to the requested quantity");
            HoldLineView {
                row: row.clone(),
                requested: *requested,
                granted,
                reserved: granted,
                confirmed: 0,
                released: 0,
                expired: 0,
            }
        };
        lines.iter().map(line).collect()
    }

    pub(super) fn make(
        &mut self,
        id: HoldId,
        hold_request: HoldRequest,
        (order, deadline): (Option<OrderId>, Option<ClusterTime>),
        lines: Vec<HoldLineView>,
        attribution: &Attribution,
    ) {
        let granted: Vec<_> = lines.iter().map(|line| (line.row.clone(), line.granted)).collect();
        let (created_seq, last_seq) = (Seq(0), Seq(0));
        self.holds.push(Hold {
            id,
            hold_request,
            order,
            lines,
            deadline,
            ended: None,
            created_seq,
            last_seq,
        });
        let cause = Cause::Hold { hold: id, expires_at: deadline, order };
        for (row, qty) in granted.into_iter().filter(|(_, qty)| *qty > 0) {
            self.book(&row, MovementKind::Reserved, i128::from(qty), cause.clone(), attribution);
        }
        let last_seq = self.last_seq();
        let hold = self.find_mut(id);
        (hold.created_seq, hold.last_seq) = (last_seq, last_seq);
    }

    pub(super) fn confirm(
        &mut self,
        id: HoldId,
        lines: Option<&[Line]>,
        reacquire: bool,
        refuses_short: bool,
        has_key: bool,
        attribution: Attribution,
    ) -> Decision {
        let hold = self.touch_hold(id);
        let (lines, hold) = (part(lines, has_key)?, hold?);
        check_no_order(&hold)?;
        match hold.ended {
            None => {
                let parts = self.parts(&hold, lines, |line| line.reserved)?;
                if refuses_short {
                    self.check_goods_are_there(&parts)?;
                }
                self.unless_too_large(|naive| naive.sell(id, &parts, EndedBy::Confirm, &attribution))?;
                Ok((self.hold_outcome(id), None))
            }
            Some(EndedBy::Confirm) => self.repeat(&hold, lines),
            Some(EndedBy::Release) => Err(Refusal::HoldReleased { hold: id }),
            Some(EndedBy::Expiry) if !reacquire => Err(Refusal::HoldExpired { hold: id }),
            Some(EndedBy::Expiry) => self.reacquire(&hold, lines, attribution),
        }
    }

    pub(super) fn sell(
        &mut self,
        id: HoldId,
        parts: &[(RowKey, u64)],
        ended_by: EndedBy,
        attribution: &Attribution,
    ) {
        self.change(id, parts, Some(ended_by), MovementKind::Confirmed, attribution, |line, qty| {
            line.reserved -= qty;
            line.confirmed += qty;
        });
    }

    pub(super) fn reacquire(
        &mut self,
        hold: &Hold,
        lines: Option<Vec<(RowKey, u64)>>,
        attribution: Attribution,
    ) -> Decision {
        let parts = self.parts(hold, lines, |line| line.expired)?;
        let rows: Vec<RowKey> = parts.iter().map(|(row, _)| row.clone()).collect();
        let gone: Vec<RowKey> = rows.iter().filter(|row| self.row(row).is_none()).cloned().collect();
        if !gone.is_empty() {
            return Err(Refusal::UnknownItem { rows: gone, omitted: 0 });
        }
        let is_retired = |row: &&RowKey| self.row(row).is_some_and(|row| row.retired);
        let retired: Vec<RowKey> = rows.iter().filter(is_retired).cloned().collect();
        if !retired.is_empty() {
            return Err(Refusal::ItemRetired { rows: retired, omitted: 0 });
        }
        let short = self.short(&parts);
        if !short.is_empty() {
            return Err(Refusal::InsufficientStock { lines: short, omitted: 0 });
        }
        let taken: u128 = parts.iter().map(|&(_, qty)| u128::from(qty)).sum();
        let expired: u128 = hold.lines.iter().map(|line| u128::from(line.expired)).sum();
        let ended_by = if taken == expired { EndedBy::Confirm } else { EndedBy::Expiry };
        self.claim(&parts, |naive| {
            naive.change(hold.id, &parts, None, MovementKind::Reserved, &attribution, |line, qty| {
                line.expired -= qty;
                line.reserved += qty;
            });
            naive.sell(hold.id, &parts, ended_by, &attribution);
        })?;
        Ok((self.hold_outcome(hold.id), None))
    }

    pub(super) fn release(
        &mut self,
        id: HoldId,
        lines: Option<&[Line]>,
        has_key: bool,
        attribution: Attribution,
    ) -> Decision {
        let hold = self.touch_hold(id);
        let (lines, hold) = (part(lines, has_key)?, hold?);
        check_no_order(&hold)?;
        match hold.ended {
            None => {
                let parts = self.parts(&hold, lines, |line| line.reserved)?;
                let end = Some(EndedBy::Release);
                self.change(id, &parts, end, MovementKind::Released, &attribution, |line, qty| {
                    line.reserved -= qty;
                    line.released += qty;
                });
                Ok((self.hold_outcome(id), None))
            }
            Some(EndedBy::Confirm) => Err(Refusal::HoldConfirmed { hold: id }),
            Some(EndedBy::Release | EndedBy::Expiry) => self.repeat(&hold, lines),
        }
    }

    /// Returns the requested lines, or all of the hold's lines if none are given. The error lists every line that exceeds the hold.
    fn parts(
        &self,
        hold: &Hold,
        lines: Option<Vec<(RowKey, u64)>>,
        of: impl Fn(&HoldLineView) -> u64,
    ) -> Result<Vec<(RowKey, u64)>, Refusal> {
        let Some(lines) = lines else {
            let all = hold.lines.iter().filter(|line| of(line) > 0);
            return Ok(all.map(|line| (line.row.clone(), of(line))).collect());
        };
        let available = |row: &RowKey| hold.lines.iter().find(|line| line.row == *row).map_or(0, &of);
        let too_much = lines.iter().filter(|(row, qty)| available(row) < *qty);
        let named: Vec<ShortLine> = too_much
            .map(|(row, qty)| ShortLine {
                row: row.clone(),
                requested: *qty,
                available: signed(available(row).into()),
            })
            .collect();
        if named.is_empty() {
            Ok(lines)
        } else {
            Err(Refusal::ExceedsHold { hold: hold.id, lines: named, omitted: 0 })
        }
    }

    /// Replays a confirm or release of a hold that has already ended. A partial one is refused, because no units remain.
    fn repeat(&self, hold: &Hold, lines: Option<Vec<(RowKey, u64)>>) -> Decision {
        if lines.is_some() {
            self.parts(hold, lines, |line| line.reserved)?;
        }
        Ok((self.hold_outcome(hold.id), Some(hold.last_seq)))
    }

    pub(super) fn extend(&mut self, id: HoldId, ttl_ms: u64, attribution: Attribution) -> Decision {
        let hold = self.touch_hold(id);
        self.check_ttl(ttl_ms)?;
        let hold = hold?;
        match hold.ended {
            Some(EndedBy::Confirm) => return Err(Refusal::HoldConfirmed { hold: id }),
            Some(EndedBy::Release) => return Err(Refusal::HoldReleased { hold: id }),
            Some(EndedBy::Expiry) => return Err(Refusal::HoldExpired { hold: id }),
            None => {}
        }
        let later = self.now.plus(ttl_ms);
        if hold.deadline.is_some_and(|deadline| deadline < later) {
            self.find_mut(id).deadline = Some(later);
            let open = self.open_lines(id);
            self.change(id, &open, None, MovementKind::Extended, &attribution, |_, _| {});
            hold.order.into_iter().for_each(|order| self.raise_version(order));
        }
        Ok((self.hold_outcome(id), None))
    }
}
