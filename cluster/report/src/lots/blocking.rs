//! Decides which blocks the leader creates and releases, so that expired and recalled lots are off sale.
//!
//! It compares what should be blocked with what the ledger shows to be, and keeps no progress of its own. A new block's id derives from
//! the last movement of the row's blocks, so two leaders that decide from the same ledger create one block.

use holdfast_model::{
    Command, CommandOptions, HoldId, Inventory, ItemId, Key, Line, Lot, LotCause, LotCode, Quantity, Request,
    StatedLots, UtcMillis, codec,
};
use xxhash_rust::xxh3::xxh3_128;

use super::book::{LotBook, RowLots};
use super::history::History;
use super::shelf::is_same;

/// What takes an item's lots off sale.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ItemRules {
    /// The current day in the chain's time zone.
    pub(super) today: i64,
    pub(super) min_shelf_life_days: u32,
    /// Each recalled code, with the dates that it is known to have.
    pub(super) recalled: Vec<(LotCode, Vec<i32>)>,
}

impl ItemRules {
    /// Reads an item's rules. [`LotBook::complete`] adds the dates of its recalled lots.
    #[must_use]
    pub fn read(inventory: &Inventory, item: &ItemId, today: i64) -> Self {
        let item = inventory.final_id(item);
        let own = inventory
            .stopped_lots()
            .iter()
            .filter(|stop| stop.item.as_ref().is_some_and(|it| inventory.final_id(it) == item));
        let recalled = own.filter_map(|stop| Some((stop.code.clone()?, Vec::new()))).collect();
        Self { today, min_shelf_life_days: inventory.item_tags(item).min_shelf_life_days, recalled }
    }

    /// The recall that covers `lot`. Units that were received with only a date may be of any lot that has it.
    pub(super) fn recall_of(&self, lot: &Lot) -> Option<&LotCode> {
        let covers = |(code, dates): &&(LotCode, Vec<i32>)| {
            lot.has_code(code)
                || (lot.code.is_none() && lot.expires_on.is_some_and(|date| dates.contains(&date)))
        };
        self.recalled.iter().find(covers).map(|(code, _)| code)
    }

    fn applies(&self, cause: LotCause, lot: &Lot) -> bool {
        match cause {
            LotCause::Recalled => self.recall_of(lot).is_some(),
            LotCause::Expired => lot.has_expired(self.today, self.min_shelf_life_days),
        }
    }
}

impl LotBook {
    /// Adds the dates of the recalled lots to the `rules` of `item`.
    #[must_use]
    pub fn complete(&self, item: &ItemId, mut rules: ItemRules) -> ItemRules {
        if let Some(item) = self.items.get(item) {
            rules.recalled.iter_mut().for_each(|(code, dates)| *dates = item.dates_of(code).collect());
        }
        rules
    }

    /// Notes that any item's rules may have changed. With `all_rows`, rows are reviewed again even where they have not.
    pub fn review_again(&mut self, all_rows: bool) {
        for (id, item) in &mut self.items {
            item.reviewed_with.take_if(|_| all_rows);
            self.unreviewed.insert(id.clone());
        }
    }

    /// Reviews up to `max_rows` rows that have changed, and returns the requests that they need, and whether those were all.
    pub fn review(
        &mut self,
        rules_of: impl Fn(&ItemId) -> ItemRules,
        now: UtcMillis,
        mut max_rows: usize,
    ) -> (Vec<Request>, bool) {
        let mut requests = Vec::new();
        while max_rows > 0
            && let Some(id) = self.unreviewed.pop_first()
        {
            let rules = self.complete(&id, rules_of(&id));
            let item = self.items.get_mut(&id).expect("the item has lots");
            // A date that one row learns can make another's lot expire.
            let basis = (rules.clone(), Vec::from_iter(item.dated_codes.keys().cloned()));
            if item.reviewed_with.as_ref() != Some(&basis) {
                item.reviewed_with = Some(basis);
                item.unreviewed = item.rows.keys().cloned().collect();
            }
            max_rows -= 1;
            while let Some(store) = item.unreviewed.pop_first() {
                requests.extend(item.lots(&store, &id, now).into_iter().flat_map(|row| row.requests(&rules)));
                let Some(less) = max_rows.checked_sub(1) else { break };
                max_rows = less;
            }
            if !item.unreviewed.is_empty() {
                self.unreviewed.insert(id);
            }
        }
        (requests, self.unreviewed.is_empty())
    }
}

impl RowLots {
    /// Releases come first. Their movements bring the row up for review again.
    fn requests(&self, rules: &ItemRules) -> Vec<Request> {
        let releases = self.releases(rules);
        if !releases.is_empty() {
            return releases;
        }
        let (mut free, mut requests) =
            (self.on_hand.max(0).unsigned_abs().saturating_sub(self.blocked), Vec::new());
        for cause in [LotCause::Recalled, LotCause::Expired] {
            // A recall blocks at least as much as an expiry would.
            let is_due = |lot: &Lot| {
                rules.applies(cause, lot) && (cause == LotCause::Recalled || rules.recall_of(lot).is_none())
            };
            for portion in self.shelf.open_lots().filter(|it| is_due(&it.lot)) {
                let wanted = if cause == LotCause::Recalled { portion.max } else { portion.likely };
                let qty = wanted.saturating_sub(History::blocked(&self.blocks, &portion.lot)).min(free);
                free -= qty;
                requests.extend(self.line(qty).map(|line| {
                    let id = xxh3_128(&codec::encode(&(
                        &self.store,
                        &self.item,
                        &portion.lot,
                        cause,
                        self.last_block,
                    )));
                    let hold =
                        HoldId::from_uuid(uuid::Builder::from_custom_bytes(id.to_le_bytes()).into_uuid());
                    let reason = cause.reason().parse().expect("the reason is short");
                    let reference = portion.lot.to_string().parse().ok();
                    request(
                        Command::Block { hold, lines: vec![line], reason, reference },
                        &portion.lot,
                        cause,
                        None,
                    )
                }));
            }
        }
        requests
    }

    /// Releases the leader's blocks whose cause has ended, and their units beyond what can be left of their lots.
    fn releases(&self, rules: &ItemRules) -> Vec<Request> {
        let (mut blocks, mut requests) = (self.blocks.clone(), Vec::new());
        for position in (0..blocks.len()).rev() {
            let block = blocks[position].clone();
            let Some(cause) = block.cause else { continue };
            let max = self.shelf.lots().filter(|it| is_same(&it.lot, &block.lot)).map(|it| it.max).sum();
            let surplus = History::blocked(&blocks, &block.lot).saturating_sub(max);
            let qty = if rules.applies(cause, &block.lot) { surplus.min(block.open) } else { block.open };
            blocks[position].open -= qty;
            requests.extend(self.line(qty).map(|line| {
                let mut options = CommandOptions::default();
                options.if_open_qty = Some(block.open);
                let command = Command::Unblock {
                    hold: block.hold,
                    lines: Some(vec![line]),
                    write_off: false,
                    reason: None,
                    reference: None,
                };
                let key =
                    Key { id: xxh3_128(&codec::encode(&(block.hold, qty, self.last_block))), fingerprint: 0 };
                request(command.with_options(options), &block.lot, cause, Some(key))
            }));
        }
        requests
    }

    fn line(&self, qty: u64) -> Option<Line> {
        Some(Line { store: self.store.clone(), item: self.item.clone(), qty: Quantity::new(qty).ok()? })
    }
}

fn request(command: Command, lot: &Lot, cause: LotCause, key: Option<Key>) -> Request {
    let mut stated = StatedLots::default();
    (stated.lots, stated.cause) = (vec![(lot.clone(), 0)], Some(cause));
    Request { command: command.with_tagged(|tagged| tagged.lots = Some(Box::new(stated))), key, actor: None }
}
