//! Compares scans with a filter over all records, and counts what they read.

use holdfast_model::{
    ClusterTime, HoldId, Movement, MovementDetail, OrderEvent, OrderEventKind, OrderId, OrderStatus,
    TransferId, UtcMillis, codec,
};
use tempfile::TempDir;
use uuid::Uuid;

use super::ScanOrder::{NewestFirst, OldestFirst};
use super::*;

const END: u64 = 2 * SPAN_RECORDS + 500;

fn store(number: u64) -> StoreId {
    format!("S{number}").parse().unwrap()
}

/// The movements `1..END`, each in the store that `number_of` gives for its sequence number.
fn movements(number_of: impl Fn(u64) -> u64) -> Vec<Record> {
    let template = crate::tests::inventory(1).1[0][0].movement().unwrap().clone();
    let movement = |seq| Movement { seq: Seq(seq), store: store(number_of(seq)), ..template.clone() };
    (1..END).map(movement).map(Record::Movement).collect()
}

fn order_event(seq: u64, stores: Range<u64>) -> Record {
    Record::Order(OrderEvent {
        seq: Seq(seq),
        at: ClusterTime(seq),
        at_utc: UtcMillis(0),
        kind: OrderEventKind::Placed,
        order: OrderId::from_uuid(Uuid::from_u128(1)),
        status: OrderStatus::Fulfilled,
        hold: HoldId::from_uuid(Uuid::from_u128(2)),
        payment: None,
        amount: None,
        actor: None,
        reason: None,
        reference: None,
        detail: None,
        stores: stores.map(store).collect(),
    })
}

struct Fixture {
    index: LedgerIndex<StoreId>,
    ledger: Ledger,
    _dir: TempDir,
}

impl Fixture {
    fn new(records: &[Record]) -> Self {
        let dir = TempDir::new().unwrap();
        let (ledger, _) = Ledger::open(&dir.path().join("ledger")).unwrap();
        records.chunks(100).for_each(|entry| ledger.append(entry).unwrap());
        Self { index: LedgerIndex::default(), ledger, _dir: dir }
    }

    fn finish(&self, scan: &mut LedgerScan<'_>, limit: usize) -> Result<Vec<Record>, LedgerError> {
        let mut all = Vec::new();
        while !scan.remaining.is_empty() {
            let records = self.index.scan(&self.ledger, scan, limit)?;
            assert!(records.len() <= limit);
            all.extend(records);
        }
        Ok(all)
    }

    fn seqs(&self, number: u64, seqs: Range<u64>) -> Result<Vec<u64>, LedgerError> {
        let records = self.finish(&mut LedgerScan::new(&[store(number)], seqs, OldestFirst), 100)?;
        Ok(records.iter().map(|record| record.seq().0).collect())
    }
}

#[test]
fn a_scan_equals_a_filter_whatever_has_been_evicted() {
    let mut records = movements(|seq| if seq % 3000 < 600 { 1 } else { seq % 11 });
    for seq in (50..END).step_by(97) {
        records[seq as usize - 1] = order_event(seq, 2..3 + seq % 20);
    }
    let (fixture, mut random) = (Fixture::new(&records), fastrand::Rng::with_seed(1));
    for _ in 0..100 {
        let count = [0, 1, 1, 1, 3, MAX_MERGED_KEYS + 1][random.usize(..6)];
        let stores = Vec::from_iter((0..count).map(|_| store(random.u64(..13))));
        let start =
            [1, SPAN_RECORDS - 1, SPAN_RECORDS, random.u64(1..END), random.u64(1..END)][random.usize(..5)];
        let seqs = start..END.min(start + [1, SPAN_RECORDS, random.u64(..2000)][random.usize(..3)]);
        let order = if random.bool() { OldestFirst } else { NewestFirst };
        let mut expected = records[seqs.start as usize - 1..seqs.end as usize - 1].to_vec();
        expected.retain(|record| count == 0 || record.concerned_stores().any(|store| stores.contains(store)));
        if order == NewestFirst {
            expected.reverse();
        }
        let found = fixture.finish(&mut LedgerScan::new(&stores, seqs.clone(), order), random.usize(1..300));
        assert!(found.unwrap() == expected, "{stores:?} in {seqs:?}, {order:?}");

        let (position_bytes, copy_bytes) = (random.usize(20_000..80_000), random.usize(..400_000));
        let mut spans = fixture.index.0.lock();
        spans.evict(Seq(1), position_bytes, copy_bytes);
        assert!(spans.by_number.values().map(Span::position_bytes).sum::<usize>() <= position_bytes);
        assert!(spans.by_number.values().map(Span::copy_bytes).sum::<usize>() <= copy_bytes);
    }
}

#[test]
fn interleaved_stores_share_one_read_of_the_ledger() {
    for stores in [30, 300] {
        let first = Fixture::new(&movements(|seq| seq % stores));
        let wanted = [store(0)];
        let mut scan = LedgerScan::new(&wanted, 1..END, OldestFirst);
        first.finish(&mut scan, 10).unwrap();
        assert_eq!(scan.indexed as u64, END - 1);
        let without_ledger = Fixture { index: first.index, ..Fixture::new(&[]) };
        for number in 1..stores {
            let expected = Vec::from_iter((number..END).step_by(stores as usize));
            assert_eq!(without_ledger.seqs(number, 1..END).unwrap(), expected);
        }
    }
}

#[test]
fn consecutive_records_of_one_store_are_not_copied() {
    let fixture = Fixture::new(&movements(|seq| seq / 1024));
    assert_eq!(fixture.seqs(5, 1..END).unwrap().len(), 1024);
    assert_eq!(fixture.index.0.lock().by_number[&1].copy_bytes(), 0);
}

#[test]
fn runs_of_one_store_are_indexed_without_encoding_them() {
    let mut span = Span::<StoreId>::starting_at(1);
    span.extend(&movements(|seq| (seq - 1) / 100)[..1000]);
    assert_eq!(span.copy_bytes(), 1000 * size_of::<u16>());
}

#[test]
fn a_store_gets_its_order_events_and_the_shipments_to_it() {
    let mut records = movements(|_| 0);
    let incoming = (TransferId::from_uuid(Uuid::from_u128(1)), store(7), 1_u64, None::<UtcMillis>);
    let mut detail = MovementDetail::default();
    detail.incoming = Some(codec::decode(&codec::encode(&incoming)).unwrap());
    let shipment = Movement { detail: Some(Box::new(detail)), ..records[2].movement().unwrap().clone() };
    (records[2], records[4], records[5]) =
        (Record::Movement(shipment), order_event(5, 6..8), order_event(6, 1..7));
    let fixture = Fixture::new(&records[..7]);
    assert_eq!(fixture.seqs(7, 1..8).unwrap(), [3, 5]);
    assert_eq!(fixture.seqs(0, 1..8).unwrap(), [1, 2, 3, 4, 7]);
}

#[test]
fn a_trim_within_a_span_leaves_the_rest_indexed() {
    let fixture = Fixture::new(&movements(|seq| seq % 100));
    assert_eq!(fixture.seqs(0, 1..201).unwrap(), [100, 200]);
    fixture.ledger.trim(Seq(450)).unwrap();
    assert_eq!(fixture.seqs(0, 450..601).unwrap(), [500, 600]);
    assert_eq!(fixture.index.0.lock().by_number[&0].seqs(), 450..601);
    assert!(matches!(fixture.seqs(0, 449..601), Err(LedgerError::Compacted { oldest: Seq(450) })));
    fixture.ledger.trim(Seq(END - 1)).unwrap();
    fixture.seqs(0, END - 1..END).unwrap();
    assert!(fixture.index.0.lock().by_number.keys().eq(&[2]));
}

#[test]
fn a_gap_after_a_snapshot_fails_only_the_scans_that_reach_it() {
    let records = movements(|seq| seq % 100);
    let fixture = Fixture::new(&records[..200]);
    fixture.ledger.note_snapshot(Seq(400), Seq(1)).unwrap();
    fixture.ledger.append(&records[400..600]).unwrap();
    assert_eq!(fixture.seqs(0, 401..601).unwrap(), [500, 600]);
    assert_eq!(fixture.seqs(0, 1..201).unwrap(), [100, 200]);
    assert!(matches!(fixture.seqs(0, 1..601), Err(LedgerError::Rebuilding { .. })));
    fixture.ledger.append(&records[200..400]).unwrap();
    assert!(fixture.ledger.skip_stored().unwrap());
    assert_eq!(fixture.seqs(0, 1..601).unwrap(), [100, 200, 300, 400, 500, 600]);
}

#[test]
fn an_author_is_found_by_actor_and_by_staff_name_without_the_other_records() {
    let mut records = movements(|seq| seq % 300);
    for (seq, record) in (1..).zip(&mut records) {
        let Record::Movement(movement) = record else { continue };
        movement.actor = format!("phone-{}", seq % 300).parse().ok();
        movement.tagged_mut().staff = "Ana".parse().ok().filter(|_| seq % 1000 == 0);
    }
    let (fixture, empty, index) = (Fixture::new(&records), Fixture::new(&[]), LedgerIndex::default());
    let seqs = |ledger, author: Author| {
        let authors = [author];
        let (mut scan, mut found) = (LedgerScan::new(&authors, 1..END, OldestFirst), Vec::new());
        while !scan.remaining.is_empty() {
            found.extend(index.scan(ledger, &mut scan, 7).unwrap().iter().map(|record| record.seq().0));
        }
        found
    };
    let (phone, ana) = (Author::Actor("phone-7".parse().unwrap()), Author::Staff("Ana".parse().unwrap()));
    assert_eq!(seqs(&fixture.ledger, phone), Vec::from_iter((7..END).step_by(300)));
    assert_eq!(seqs(&empty.ledger, ana), Vec::from_iter((1000..END).step_by(1000)));
}
