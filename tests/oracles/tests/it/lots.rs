//! Derives lots from generated ledgers, and lets the leader review them.

use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_model::{
    ArchiveLookup, Command, Entry, Inventory, ItemId, MODEL_VERSION, Movement, Record, Request, Seq,
};
use holdfast_oracles::commands::{Rules, Run, parsed};
use holdfast_oracles::sequence::STORES;
use holdfast_report::books::Poster;
use holdfast_report::lots::{ItemRules, Listing, LotBook};
use holdfast_report::{Day, Lookup};

/// Releases and blocks each take a turn, and one may cause the other.
const MAX_REVIEWS: usize = 6;

struct Ledger(Vec<Record>);

impl Lookup for Ledger {
    fn movement(&self, seq: Seq) -> Option<Movement> {
        self.0.get(seq.0.checked_sub(1)? as usize)?.movement().cloned()
    }

    fn backorder_limit(&self, _: &Movement) -> u64 {
        0
    }
}

/// Returns the number of requests that the leader has sent.
fn review(log: Vec<Entry>) -> usize {
    let (mut state, mut ledger, mut book) = (Inventory::new(), Ledger(Vec::new()), LotBook::default());
    let (mut poster, mut entries, mut sent) = (Poster::default(), log, 0);
    for _ in 0..MAX_REVIEWS {
        let first = ledger.0.len();
        ledger.0.extend(entries.iter().flat_map(|entry| state.apply(entry).records));
        for movement in ledger.0[first..].iter().filter_map(Record::movement) {
            book.add(movement, &poster.changes(movement, &ledger), &ledger);
        }
        let now = state.now().to_utc(state.utc_offset_ms().unwrap_or(0));
        let rules = |item: &ItemId| ItemRules::read(&state, item, Day::of(now).0);
        let (mut requests, _) = book.review(rules, now, usize::MAX);
        if !requests.is_empty() {
            sent += requests.len();
            let lookup =
                Command::ArchiveLookup(ArchiveLookup::new(state.archive_bounds().covered, Vec::new()));
            requests.push(Request { command: lookup, key: None, actor: None });
            entries = vec![Entry { requests, ..Entry::default() }];
            continue;
        }
        for row in STORES.iter().flat_map(|store| book.rows_of_store(&parsed(store), None, now)) {
            let view = state.row(&row.store, &row.item);
            let (on_hand, blocked) =
                view.map_or((0, 0), |it| (it.on_hand().max(0).unsigned_abs(), it.detail.blocked));
            let rules = book.complete(&row.item, rules(&row.item));
            let lots = Listing::new(row, rules).lots(None, None);
            assert!(
                lots.iter().map(|lot| lot.likely_qty).sum::<u64>() <= on_hand,
                "{on_hand} on hand: {lots:?}"
            );
            for lot in lots {
                let is_found = |day: holdfast_api::Date| {
                    book.items_expiring_by(&lot.store_id, day.0).contains(&lot.item_id)
                };
                assert!(lot.expires_on.is_none_or(is_found), "{lot:?}");
                assert!(
                    lot.likely_qty <= lot.max_qty && lot.max_qty <= on_hand,
                    "{on_hand} on hand: {lot:?}"
                );
                let is_on_sale = lot.blocked_qty < lot.max_qty && blocked < on_hand;
                assert!(!is_on_sale || lot.status.as_deref() != Some("RECALLED"), "it is on sale: {lot:?}");
            }
        }
        return sent;
    }
    panic!("the review does not end: {entries:?}");
}

#[test]
fn lots_stay_within_their_rows_and_a_review_blocks_the_recalled_ones() {
    let (mut sent, mut failed) = (0, Vec::new());
    for seed in 0..300 {
        let mut run = Run::new(seed, Rules::at(MODEL_VERSION));
        assert_eq!(run.play(), Ok(()), "seed {seed}");
        let log = run.log.into_iter().map(|(entry, _)| entry).collect();
        match catch_unwind(AssertUnwindSafe(|| review(log))) {
            Ok(requests) => sent += requests,
            Err(_) => failed.push(seed),
        }
    }
    assert!(
        failed.is_empty() && sent > 30,
        "the leader sent {sent} requests, and the seeds {failed:?} failed"
    );
}
