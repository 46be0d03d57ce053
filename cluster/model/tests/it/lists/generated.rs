//! Compares random queries with a filter over all records, along histories with rollbacks, archiving and restores. The records are
//! looked up by the ids in the ledger, so the expected results use no list index.

use std::collections::{BTreeMap, BTreeSet};

use fastrand::Rng;
use holdfast_model::{
    Cause, Fetched, HoldFilter, HoldId, HoldKind, HoldStatus, HoldView, Inventory, ItemId, MODEL_VERSION,
    OrderEventKind, OrderId, OrderQuery, Record, RowFilter, RowView, StoreId, TransferFilter, TransferId,
    TransferStatus, TransferView, UtcMillis, VERSION_10,
};
use holdfast_oracles::commands::{ITEMS, Rules, Run, parsed};
use holdfast_oracles::mixed::copy;
use holdfast_oracles::sequence::STORES;

use super::validators::{self, HitRate};
use super::{HOLD_KINDS, HOLD_STATUSES, TRANSFER_STATUSES, read, selections};

const SEEDS: u64 = 100;
const SCANNED_SEEDS: u64 = 60;
const STEPS: usize = 150;

#[derive(Default)]
struct Ids {
    holds: BTreeSet<HoldId>,
    orders: BTreeMap<u64, OrderId>,
    transfers: BTreeSet<TransferId>,
    stores: BTreeSet<StoreId>,
}

impl Ids {
    fn note(&mut self, record: &Record) {
        match record {
            Record::Order(event) => {
                self.holds.insert(event.hold);
                self.orders
                    .extend((event.kind == OrderEventKind::Placed).then_some((event.seq.0, event.order)));
            }
            Record::Movement(movement) => {
                match movement.cause {
                    Cause::Hold { hold, .. } => {
                        self.holds.insert(hold);
                        self.transfers.insert(hold.as_request());
                    }
                    Cause::Transfer { transfer } => _ = self.transfers.insert(transfer),
                    _ => {}
                }
                self.stores.insert(movement.store.clone());
            }
        }
    }
}

fn maybe<T>(rng: &mut Rng, values: impl IntoIterator<Item = T>) -> Option<T> {
    rng.choice(Vec::from_iter(values)).filter(|_| rng.u8(..3) == 0)
}

struct Check<'a> {
    state: &'a Inventory,
    ids: &'a Ids,
    stores: Option<&'a [StoreId]>,
    item: Option<&'a ItemId>,
}

impl Check<'_> {
    fn wants(&self, store: &StoreId, item: &ItemId) -> bool {
        self.stores.is_none_or(|stores| stores.contains(store)) && self.item.is_none_or(|it| it == item)
    }

    fn holds(&self, rng: &mut Rng) {
        let all = Vec::from_iter(self.ids.holds.iter().filter_map(|&id| self.state.hold(id)));
        let mut filter = HoldFilter::default();
        (filter.stores, filter.item) = (self.stores, self.item);
        filter.owner = maybe(rng, all.iter().filter_map(|hold| hold.owner.as_ref()));
        for (status, kind) in
            HOLD_STATUSES.into_iter().flat_map(|status| HOLD_KINDS.map(|kind| (status, kind)))
        {
            (filter.status, filter.kind) = (Some(status), kind);
            let matches = |hold: &&HoldView| {
                let mut lines =
                    hold.lines.iter().filter(|line| status != HoldStatus::Held || line.reserved > 0);
                let is_written_off = (status, hold.detail.kind) == (HoldStatus::Confirmed, HoldKind::Block);
                let request = self.state.transfer(hold.hold.as_request());
                let is_of_request =
                    hold.status == HoldStatus::Held && request.is_some_and(|it| it.is_request());
                hold.status == status
                    && !is_of_request
                    && kind.map_or(!is_written_off, |kind| kind == hold.detail.kind)
                    && (filter.owner.is_none() || filter.owner == hold.owner.as_ref())
                    && ((self.stores, self.item) == (None, None)
                        || lines.any(|line| self.wants(&line.row.store, &line.row.item)))
            };
            let (mut listed, _) = read(|after| self.state.scan_holds(&filter, after, 2));
            assert!(
                status != HoldStatus::Held
                    || listed.is_sorted_by_key(|hold| (hold.expires_at.is_none(), hold.expires_at))
            );
            listed.sort_by_key(|hold| hold.hold);
            assert_eq!(listed, Vec::from_iter(all.iter().filter(matches).cloned()), "{filter:?}");
            assert_eq!(self.state.count_holds(&filter, None), (listed.len() as u64, None), "{filter:?}");
        }
    }

    fn orders(&self, rng: &mut Rng) {
        let all = Vec::from_iter(
            self.ids.orders.iter().filter_map(|(&seq, &id)| Some((seq, self.state.order(id)?))),
        );
        let (mut query, fetched) = (OrderQuery::default(), Fetched::new());
        (query.stores, query.item) = (self.stores, self.item);
        query.owner = maybe(rng, all.iter().filter_map(|(_, order)| order.hold.owner.as_ref()));
        query.created_before =
            maybe(rng, all.iter().filter_map(|(_, order)| order.detail.as_ref()?.created_at));
        query.ready_before = maybe(rng, [None, Some(UtcMillis(i64::MAX))]).flatten();
        let history = self.state.history(&fetched);
        for selection in selections() {
            query.selection = selection;
            let expected = all.iter().filter_map(|(seq, order)| history.order_at(*seq, order.order, &query));
            assert_eq!(
                read(|after| self.state.scan_orders(&query, after, 2)).0,
                Vec::from_iter(expected),
                "{query:?}"
            );
            let (mut expected, _) = read(|after| self.state.scan_orders(&query, after, 2));
            expected.retain(holdfast_model::OrderView::is_payment_due);
            let mut due = query;
            due.payment_due = true;
            assert_eq!(read(|after| self.state.scan_orders(&due, after, 2)).0, expected, "{due:?}");
        }
    }

    fn transfers(&self, rng: &mut Rng) {
        let all = Vec::from_iter(self.ids.transfers.iter().filter_map(|&id| self.state.transfer(id)));
        let mut filter = TransferFilter::default();
        (filter.stores, filter.item) = (self.stores, self.item);
        (filter.from, filter.to) = (maybe(rng, &self.ids.stores), maybe(rng, &self.ids.stores));
        filter.expected_before = maybe(rng, all.iter().filter_map(|transfer| transfer.detail.expected_at));
        filter.possible_reference =
            maybe(rng, all.iter().filter_map(|it| it.detail.tagged.reference.as_ref()));
        for (status, requested) in TRANSFER_STATUSES
            .map(|status| (status, false))
            .into_iter()
            .chain([(Some(TransferStatus::Shipped), true)])
        {
            (filter.status, filter.requested) = (status, requested);
            let matches = |it: &&TransferView| {
                status.is_none_or(|status| status == it.status)
                    && it.is_request() == requested
                    && (self.wants(&it.from, &it.item) || self.wants(&it.to, &it.item))
                    && filter.from.is_none_or(|from| *from == it.from && !it.detail.is_delivery)
                    && filter
                        .possible_reference
                        .is_none_or(|wanted| it.detail.tagged.reference.iter().all(|kept| kept == wanted))
                    && filter.to.is_none_or(|to| *to == it.to)
                    && filter
                        .expected_before
                        .is_none_or(|time| it.detail.expected_at.is_some_and(|at| at < time))
            };
            let (mut listed, _) = read(|after| self.state.scan_transfers(&filter, after, 2));
            listed.sort_by_key(|transfer| transfer.transfer);
            assert_eq!(listed, Vec::from_iter(all.iter().filter(matches).cloned()), "{filter:?}");
        }
    }

    fn oversold_rows(&self) {
        let (mut filter, mut expected) = (RowFilter::default(), Vec::new());
        filter.oversold = true;
        for store in self.ids.stores.iter().filter(|store| self.stores.is_none_or(|it| it.contains(store))) {
            let mut rows = self.state.rows_of_store(store, None, usize::MAX).items;
            rows.retain(RowView::oversold);
            assert_eq!(read(|after| self.state.scan_rows(store, &filter, after, 2)).0, rows);
            expected.extend(rows);
        }
        let (listed, _) = read(|after| self.state.scan_oversold(self.stores, after, 2));
        assert!(listed.len() == expected.len() && expected.iter().all(|row| listed.contains(row)));
    }
}

fn check_scans(run: &Run, seed: u64) {
    let (mut state, mut ids, rng) = (Inventory::new(), Ids::default(), &mut Rng::with_seed(seed));
    for (entry, _) in &run.log {
        state.apply(entry).records.iter().for_each(|record| ids.note(record));
        if rng.u8(..50) == 0 {
            state = copy(&state);
        }
        // Some entries have no reader, so that changes of carts accumulate.
        for _ in 0..rng.u8(..3) {
            let stores =
                rng.bool().then(|| Vec::from_iter(STORES.into_iter().filter(|_| rng.bool()).map(parsed)));
            let item = maybe(rng, ITEMS).map(parsed);
            let check = Check { state: &state, ids: &ids, stores: stores.as_deref(), item: item.as_ref() };
            check.holds(rng);
            check.orders(rng);
            check.transfers(rng);
            check.oversold_rows();
        }
    }
}

fn played(seed: u64, version: u32) -> Run {
    println!("seed {seed} at model version {version}");
    let mut run = Run::new(seed, Rules { steps: STEPS, ..Rules::at(version) });
    run.play().unwrap();
    run
}

/// Generating a history costs more than checking its lists, so the checks share their histories.
#[test]
fn every_list_matches_a_plain_scan_and_a_valid_list_is_never_stale() {
    let mut pick_lists = HitRate::default();
    let mut deliveries = HitRate::default();
    for seed in 0..SEEDS {
        let version = if seed % 4 == 0 { VERSION_10 } else { MODEL_VERSION };
        let run = played(seed, version);
        validators::check(&run, validators::pick_list, &mut pick_lists);
        validators::check(&run, validators::deliveries, &mut deliveries);
        if seed < SCANNED_SEEDS {
            let newest = if version == MODEL_VERSION { run } else { played(seed, MODEL_VERSION) };
            check_scans(&newest, seed);
        }
    }
    assert!(pick_lists.is_above_half(), "too few unchanged pick lists stayed valid: {pick_lists:?}");
    assert!(deliveries.is_above_half(), "too few unchanged lists of deliveries stayed valid: {deliveries:?}");
}
