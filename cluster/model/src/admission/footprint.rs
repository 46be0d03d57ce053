//! A *footprint* bounds what admitted requests may change. The leader pipelines entries, so its state does not show those changes yet.

use std::collections::BTreeMap;
use std::ops::Add;

use crate::tables::IndexKey;
use crate::{ArchiveId, ClusterTime, Command, GroupId, ItemId, Setting, Target};

/// The size of a hold or an order, or an upper bound on its growth.
#[derive(Clone, Copy, Default)]
pub struct RecordSize {
    pub lines: u64,
    /// The stores that the lines are in.
    pub stores: u64,
    /// Payments, replacements and recorded lines.
    pub history: u64,
    pub deposits: u64,
    pub has_picks: bool,
}

impl Add for RecordSize {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self {
            lines: self.lines + other.lines,
            stores: self.stores + other.stores,
            history: self.history + other.history,
            deposits: self.deposits + other.deposits,
            has_picks: self.has_picks || other.has_picks,
        }
    }
}

/// An upper bound on how one entry can raise the work of later requests.
#[derive(Default)]
pub struct Footprint {
    pub(super) records: BTreeMap<ArchiveId, RecordSize>,
    pub(super) kit_parts: BTreeMap<ItemId, u64>,
    /// The most components of any of those kits, to which a code may then lead.
    pub(super) largest_kit: u64,
    pub(super) group_stores: BTreeMap<GroupId, u64>,
    pub(super) max_hold_lines: u64,
    /// The most movements of any store event, which a void may reverse before the ledger has them.
    pub(super) largest_event: u64,
    /// The events and lines that may come to wait for a document, by the index key under which they would.
    pub(super) waiting: BTreeMap<IndexKey, (u64, u64)>,
    /// The rows that may have gained supply. A change of groups, kits or aliases counts as all.
    pub(super) restocked_rows: u64,
    /// The earliest time at which a hold that only took units may free them again.
    pub(super) first_deadline: Option<ClusterTime>,
    /// Whether a row may have come to lack units that it has promised.
    pub(super) may_cause_shortage: bool,
}

impl Footprint {
    /// Adds the effects that need no expansion of the command's lines: larger kits, groups or limits, restocking, and shortages.
    pub(super) fn note(&mut self, command: &Command) {
        let raise = |known: &mut u64, value: usize| *known = (*known).max(value as u64);
        match command.plain() {
            Command::PutCatalogItem(entry) if !entry.components.is_empty() => {
                raise(self.kit_parts.entry(entry.item.clone()).or_default(), entry.components.len());
                raise(&mut self.largest_kit, entry.components.len());
            }
            Command::SetGroup { group, stores } => {
                raise(self.group_stores.entry(group.clone()).or_default(), stores.len());
            }
            Command::Configure { changes } => {
                let limits = changes.iter().filter(|change| change.setting == Setting::MaxHoldLines);
                self.max_hold_lines = limits.fold(self.max_hold_lines, |most, change| most.max(change.value));
            }
            _ => {}
        }
        let target = command.properties().target;
        if matches!(target, Target::Cluster) {
            self.restocked_rows = u64::MAX;
        }
        self.may_cause_shortage |= match target {
            Target::NewHold(_) | Target::Hold(_) | Target::Order(_) => {
                let options = command.options();
                matches!(command.plain(), Command::Block { .. })
                    || options.accept_until.is_some()
                    || !options.forced.is_empty()
            }
            Target::Row(..)
            | Target::Store(_)
            | Target::Movement(_)
            | Target::Stocktake(_)
            | Target::NewTransfer { .. } => true,
            Target::Transfer(_)
            | Target::Subscription(_)
            | Target::ApiKey(_)
            | Target::Cluster
            | Target::Batch => false,
        };
    }

    pub(super) fn grow(&mut self, id: ArchiveId, growth: RecordSize) {
        let known = self.records.entry(id).or_default();
        *known = *known + growth;
    }
}
