//! Compares the saved summaries with one summary of the whole ledger, through restarts and corruption.

use std::cell::Cell;

use holdfast_model::{ClusterTime, Command, Entry, Inventory, MODEL_VERSION, Request, UtcMillis};
use holdfast_report::Lookup;
use holdfast_report::books::Averages;
use serde_json::{Value, json};

use super::*;

const FIRST_MIDNIGHT: i64 = 1_798_416_000_000;
const HOUR_MS: u64 = 3_600_000;

#[derive(Default)]
struct Chain {
    inventory: Inventory,
    ledger: Vec<Record>,
    hour: u64,
    epoch: &'static str,
    /// How much of the ledger is applied.
    applied: Cell<usize>,
    reads: Cell<usize>,
    trimmed: u64,
}

impl LedgerSource for Chain {
    fn epoch(&self) -> Option<String> {
        Some(self.epoch.to_owned())
    }

    fn seqs(&self) -> RangeInclusive<Seq> {
        Seq(self.trimmed + 1)..=Seq(self.applied.get() as u64)
    }

    fn records(&self, after: Seq, limit: usize) -> Result<Vec<Record>, LedgerError> {
        let records = Vec::from_iter(self.ledger.iter().skip(after.0 as usize).take(limit).cloned());
        self.reads.set(self.reads.get() + records.len());
        Ok(records)
    }

    fn with_state<T>(&self, read: impl FnOnce(&Inventory) -> T) -> T {
        read(&self.inventory)
    }

    fn now(&self) -> UtcMillis {
        UtcMillis(FIRST_MIDNIGHT + (self.hour * HOUR_MS) as i64)
    }
}

impl Lookup for Chain {
    fn movement(&self, seq: Seq) -> Option<Movement> {
        self.ledger.get(seq.0.checked_sub(1)? as usize)?.movement().cloned()
    }

    fn backorder_limit(&self, _: &Movement) -> u64 {
        0
    }
}

impl Chain {
    fn apply(&mut self, mut command: Command) {
        command.assign_ids(uuid::Uuid::now_v7);
        if let Some(query) = self.inventory.count_query(&command, self.now()) {
            command.attach_lookup(
                query.run(|seq| Ok::<_, ()>(self.ledger[seq.0 as usize - 1].clone())).unwrap(),
            );
        }
        let (stamp, requests) =
            (ClusterTime(self.hour * HOUR_MS), vec![Request { command, key: None, actor: None }]);
        let applied = self.inventory.apply(&Entry { stamp, utc_offset_ms: Some(FIRST_MIDNIGHT), requests });
        applied.replies[0].result.as_ref().unwrap();
        self.ledger.extend(applied.records);
        self.applied.set(self.ledger.len());
    }

    fn send(&mut self, request: &Value) {
        self.apply(serde_json::from_str::<holdfast_api::BatchCommand>(&request.to_string()).unwrap().command);
    }

    fn new(stores: usize) -> Self {
        let mut chain = Self { epoch: "one", ..Self::default() };
        chain.apply(Command::RaiseModelVersion { to: MODEL_VERSION });
        for store in 0..stores {
            let (store, item) = (format!("S{store}").parse().unwrap(), "mug".parse().unwrap());
            chain.apply(Command::CreateSku { store, item, opening: 1000 });
        }
        chain
    }

    /// Each store takes an order that it fulfils on the next day, has a count, and reports a sale from before that.
    fn trade(&mut self, stores: usize) {
        let order = |day: u64, store: usize| format!("O-01981c50-0000-7000-8000-{day:06}{store:06}");
        let day = self.hour / 24;
        for number in 0..stores {
            let store = format!("S{number}");
            let lines = json!([{"storeId": store, "itemId": "mug", "qty": 2}]);
            self.send(&json!({"op": "placeOrder", "orderId": order(day, number), "fulfillment": "DEFERRED", "lines": lines}));
            self.send(&json!({"op": "commitOrder", "orderId": order(day, number)}));
            if day > 0 {
                self.send(
                    &json!({"op": "fulfilOrder", "orderId": order(day - 1, number), "fulfillmentId": "f1"}),
                );
            }
            self.send(
                &json!({"op": "count", "storeId": store, "itemId": "mug", "counted": 900 - day % 7 * 9}),
            );
        }
        let sold_at = rfc3339(UtcMillis(self.now().0 - 1));
        self.hour += 24;
        for store in (0..stores).map(|number| format!("S{number}")) {
            self.send(
                &json!({"op": "sale", "storeId": store, "itemId": "mug", "qty": 1, "occurredAt": sold_at}),
            );
        }
    }

    fn query(&self, days: i64, stores: Option<&[&str]>) -> ReportQuery {
        let stores = stores.map(|stores| stores.iter().map(|store| store.parse().unwrap()).collect());
        let today = Day::of(self.now());
        ReportQuery {
            zone: "America/Lima".parse().unwrap(),
            days: Day(today.0 - days)..=today,
            stores,
            shows_costs: true,
        }
    }

    fn reported(&self, summary: &LedgerSummary, query: &ReportQuery) -> Report {
        loop {
            let report = summary.report(self, query, (*self.seqs().end(), Instant::now())).unwrap();
            if report.complete {
                return report;
            }
        }
    }

    fn expected(&self, query: &ReportQuery) -> Report {
        let mut summary = Summary::default();
        self.ledger.iter().for_each(|record| summary.add(record, self));
        let mut report = summary.report_in(&query.zone, query.days.clone(), query.stores.as_deref());
        report.complete = true;
        report
    }
}

fn traded(stores: usize, days: usize) -> Chain {
    let mut chain = Chain::new(stores);
    (0..days).for_each(|_| chain.trade(stores));
    chain
}

fn files_in(dir: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path());
    entries.flat_map(|path| if path.is_dir() { files_in(&path) } else { vec![path] }).collect()
}

#[test]
fn a_restart_after_any_record_gives_the_same_report() {
    let (chain, dir) = (traded(2, 3), tempfile::tempdir().unwrap());
    for applied in 1..=chain.ledger.len() {
        chain.applied.set(applied);
        let summary = LedgerSummary::new(dir.path());
        while !summary.advance(&chain).unwrap().is_empty() {}
        // The others are crashes.
        if applied % 3 > 0 {
            summary.save(&chain).unwrap();
        }
    }
    let summary = LedgerSummary::new(dir.path());
    for query in [chain.query(7, None), chain.query(1, Some(&["S1", "S1", "S9"]))] {
        assert_eq!(chain.reported(&summary, &query), chain.expected(&query));
    }
    assert_eq!(chain.expected(&chain.query(7, None)).total.kept, 4);
}

#[test]
fn a_report_after_a_clean_stop_reads_no_ledger_record() {
    let (chain, dir) = (traded(3, 10), tempfile::tempdir().unwrap());
    let (summary, query) = (LedgerSummary::new(dir.path()), chain.query(7, Some(&["S2"])));
    chain.reported(&summary, &query);
    summary.save(&chain).unwrap();
    drop(summary);
    chain.reads.set(0);
    assert_eq!(chain.reported(&LedgerSummary::new(dir.path()), &query), chain.expected(&query));
    assert_eq!(chain.reads.get(), 0);
}

#[test]
fn the_books_are_the_same_through_saves_crashes_and_corruption() {
    let (mut chain, dir) = (Chain::new(2), tempfile::tempdir().unwrap());
    let mut summary = LedgerSummary::new(dir.path());
    let figures = |summary: &LedgerSummary, chain: &Chain, day: i64| {
        let query = Zone::UTC.times_of(Day(20_815 + day)..=Day(20_815 + day + 9)).into();
        let (store, deadline) = (StoreId::new("S1").unwrap(), Instant::now() + Duration::from_secs(60));
        summary
            .books
            .rows(chain, (&store, &query), &mut Averages::default(), deadline)
            .map(|rows| rows[0].figures)
    };
    for day in 0..60 {
        chain.trade(2);
        let sold_at = rfc3339(UtcMillis(FIRST_MIDNIGHT + day * 10_000_000));
        chain.send(&json!({"op": "sale", "storeId": "S1", "itemId": "mug", "qty": 3, "occurredAt": sold_at}));
        while !summary.advance(&chain).unwrap().is_empty() {}
        if day % 5 > 1 {
            summary.save(&chain).unwrap();
            (0..2).for_each(|_| _ = summary.advance(&chain).unwrap());
        }
        if day % 7 == 0 {
            summary = LedgerSummary::new(dir.path());
        }
    }
    // Books that are never saved have no condensed blocks.
    let unsaved_dir = tempfile::tempdir().unwrap();
    let expected = [-1, 12, 30, 50]
        .map(|day| (day, figures(&LedgerSummary::new(unsaved_dir.path()), &chain, day).unwrap()));
    assert_eq!([expected[0].1.opening_stock, expected[2].1.sold], [1000, 30]);
    chain.reads.set(0);
    expected.iter().for_each(|&(day, it)| assert_eq!(figures(&summary, &chain, day).unwrap(), it));
    assert_eq!(chain.reads.get(), 0);

    drop(summary);
    for file in files_in(&dir.path().join("books"))
        .into_iter()
        .filter(|file| file.parent().unwrap().ends_with("tables"))
    {
        let mut bytes = std::fs::read(&file).unwrap();
        bytes[60] ^= 1;
        std::fs::write(file, bytes).unwrap();
    }
    let summary = LedgerSummary::new(dir.path());
    assert!(expected.iter().any(|&(day, _)| figures(&summary, &chain, day).is_err()));
    while !summary.advance(&chain).unwrap().is_empty() {}
    expected.iter().for_each(|&(day, it)| assert_eq!(figures(&summary, &chain, day).unwrap(), it));
}

#[test]
fn a_count_list_is_the_same_through_folds_restarts_and_crashes() {
    use holdfast_report::count_list::{Evidence, Signs, row_states};
    let (mut chain, dir) = (Chain::new(2), tempfile::tempdir().unwrap());
    let (store, mut summary) = (StoreId::new("S1").unwrap(), LedgerSummary::new(dir.path()));
    for item in 0..300 {
        chain.apply(Command::CreateSku {
            store: store.clone(),
            item: format!("I{item}").parse().unwrap(),
            opening: 50,
        });
    }
    for day in 0..12 {
        for item in 0..300 {
            let op = if (item + day) % 5 == 0 { "receive" } else { "sale" };
            chain.send(
                &json!({"op": op, "storeId": store, "itemId": format!("I{item}"), "qty": 1 + item * day % 7}),
            );
        }
        chain.trade(2);
        while !summary.advance(&chain).unwrap().is_empty() {}
        if day % 4 > 0 {
            summary.save(&chain).unwrap();
            summary.advance(&chain).unwrap();
        }
        if day % 3 == 0 {
            summary = LedgerSummary::new(dir.path());
        }
        let mut whole = Evidence::default();
        let movements = chain.ledger.iter().filter_map(Record::movement).filter(|it| it.store == store);
        movements.filter_map(super::Entry::of).for_each(|entry| whole.add(&entry));
        let rows = row_states(|visit| visit(&chain.inventory), &store, chain.now());
        let expected = whole.rank(rows.clone(), chain.now(), Signs::ALL, 50);
        let query = CountListQuery::new(store.clone(), rows, 50, holdfast_api::RankBy::Units);
        let no_deadline = Instant::now() + Duration::from_secs(600);
        let list = summary.count_list(&chain, query, (*chain.seqs().end(), no_deadline)).unwrap();
        assert_eq!(
            Vec::from_iter(list.rows.into_iter().map(|it| (it.item_id, it.likely_error_qty))),
            Vec::from_iter(expected.into_iter().map(|it| (it.item, it.likely_error_qty))),
        );
    }
    let saved = summary.state.lock().store.clone().unwrap();
    assert!(saved.0.scan_prefix("eS1").count() > 1, "the evidence has several pieces");
}

#[test]
fn corrupt_summaries_and_those_of_another_epoch_are_rebuilt() {
    let mut chain = traded(3, 5);
    let query = chain.query(7, None);
    for fault in 0..12 {
        let dir = tempfile::tempdir().unwrap();
        let summary = LedgerSummary::new(dir.path());
        chain.reported(&summary, &query);
        summary.save(&chain).unwrap();
        drop(summary);
        for file in files_in(dir.path()) {
            let mut bytes = std::fs::read(&file).unwrap();
            match fault {
                0 => bytes.clear(),
                1 => bytes.truncate(300),
                _ => bytes.iter_mut().skip(fault * 97).take(8).for_each(|byte| *byte ^= 0x55),
            }
            std::fs::write(file, bytes).unwrap();
        }
        assert_eq!(
            chain.reported(&LedgerSummary::new(dir.path()), &query),
            chain.expected(&query),
            "fault {fault}"
        );
    }

    let dir = tempfile::tempdir().unwrap();
    let summary = LedgerSummary::new(dir.path());
    chain.reported(&summary, &query);
    summary.save(&chain).unwrap();
    drop(summary);
    chain = Chain { epoch: "two", ..traded(1, 5) };
    assert_eq!(chain.reported(&LedgerSummary::new(dir.path()), &query), chain.expected(&query));
}

#[test]
fn the_files_stop_growing_and_days_beyond_a_year_are_deleted() {
    let (mut chain, dir) = (Chain::new(10), tempfile::tempdir().unwrap());
    let summary = LedgerSummary::new(dir.path());
    let size_bytes = || files_in(dir.path()).iter().map(|file| file.metadata().unwrap().len()).sum::<u64>();
    let mut sizes = Vec::new();
    for _ in 0..3 * MAX_AGE_DAYS {
        chain.trade(10);
        while !summary.advance(&chain).unwrap().is_empty() {}
        summary.save(&chain).unwrap();
        sizes.push(size_bytes());
    }
    let largest_in = |year: usize| sizes[year * 365..][..365].iter().max().copied().unwrap();
    assert!(largest_in(2) <= largest_in(1) * 5 / 4, "{} after {}", largest_in(2), largest_in(1));
    let mut days = 0;
    let store = summary.state.lock().store.clone().unwrap();
    store.visit_days(None, Day(0)..=Day(i64::MAX), |_, _, _| days += 1).unwrap();
    assert!((3650..=10 * (MAX_AGE_DAYS + LEAD_DAYS + 2)).contains(&days), "{days}");
}

#[test]
fn an_upgrade_keeps_the_days_that_a_trimmed_ledger_cannot_rebuild() {
    let (mut chain, dir) = (Chain::new(1), tempfile::tempdir().unwrap());
    (0..3).for_each(|_| chain.trade(1));
    let days = Day::of(UtcMillis(FIRST_MIDNIGHT))..=Day::of(chain.now());
    let query = ReportQuery { zone: Zone::UTC, days, stores: None, shows_costs: false };
    let counts = |chain: &Chain| {
        let summary = LedgerSummary::new(dir.path());
        let report = summary.report(chain, &query, (*chain.seqs().end(), Instant::now())).unwrap();
        summary.save(chain).unwrap();
        report.total.counts
    };
    assert_eq!(counts(&chain), 3);
    let summaries = dir.path().join(SUMMARIES_DIR);
    chain.trimmed = chain.ledger.len() as u64 - 1;
    for previous in ["one-2", "one-3"] {
        std::fs::rename(summaries.join("one-4"), summaries.join(previous)).unwrap();
        assert_eq!(counts(&chain), 3);
    }
}
