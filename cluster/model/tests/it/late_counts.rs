//! Tests the limits on a stock count that is reported late: how far back the leader reads the ledger for it, and how long the result
//! stays valid.

use holdfast_model::{
    ClusterTime, Command, Entry, Fact, FactKind, Inventory, MAX_LOOKUP_MOVEMENTS, MODEL_VERSION, Occurred,
    Quantity, Record, Refusal, Request, Seq, UtcMillis,
};

const OPENING: u64 = 1_000_000;
const NOW_MS: i64 = 10_000;

/// Enough timestamped stock changes to overflow the model's in-memory window of recent changes.
const BEYOND_WINDOW: u64 = 40_000;

struct Shop {
    inventory: Inventory,
    ledger: Vec<Record>,
}

fn fact(item: &str, kind: FactKind, at_ms: i64) -> Command {
    Fact::new("S1".parse().unwrap(), item.parse().unwrap(), kind, Occurred::At(UtcMillis(at_ms)))
        .into_command()
}

fn count(item: &str, counted: u64, at_ms: i64) -> Command {
    fact(item, FactKind::Count { counted, as_of_seq: None }, at_ms)
}

impl Shop {
    fn open() -> Self {
        let mut shop = Self { inventory: Inventory::new(), ledger: Vec::new() };
        shop.apply(Command::RaiseModelVersion { to: MODEL_VERSION }).unwrap();
        for item in ["A", "B"] {
            let (store, item) = ("S1".parse().unwrap(), item.parse().unwrap());
            shop.apply(Command::CreateSku { store, item, opening: OPENING }).unwrap();
        }
        shop
    }

    fn apply(&mut self, command: Command) -> Result<(), Refusal> {
        let requests = vec![Request { command, key: None, actor: None }];
        let stamp = ClusterTime(if self.ledger.len() < 2 { 0 } else { NOW_MS.cast_unsigned() });
        let mut applied = self.inventory.apply(&Entry { stamp, utc_offset_ms: Some(0), requests });
        self.ledger.append(&mut applied.records);
        applied.replies.remove(0).result.map(drop)
    }

    fn sell(&mut self, item: &str, times: u64, at_ms: i64) {
        for _ in 0..times {
            self.apply(fact(item, FactKind::Sale(Quantity::new(1).unwrap()), at_ms)).unwrap();
        }
    }

    /// Performs the leader's ledger look-up for a stock count. Returns the completed command and the number of ledger records read.
    fn look_up(&self, mut count: Command) -> (Command, u64) {
        let mut reads = 0;
        let read = |seq: Seq| {
            reads += 1;
            Ok::<_, ()>(self.ledger[usize::try_from(seq.0).unwrap() - 1].clone())
        };
        let lookup = self.inventory.count_query(&count, UtcMillis(NOW_MS)).unwrap().run(read).unwrap();
        count.attach_lookup(lookup);
        (count, reads)
    }

    fn on_hand(&self, item: &str) -> u64 {
        self.inventory.row(&"S1".parse().unwrap(), &item.parse().unwrap()).unwrap().on_hand().cast_unsigned()
    }
}

#[test]
fn a_look_up_reads_up_to_its_limit_and_an_older_count_is_refused() {
    let mut shop = Shop::open();
    shop.sell("A", MAX_LOOKUP_MOVEMENTS - 1, 2000);
    let (within, reads) = shop.look_up(count("A", 500_000, 1000));
    assert_eq!(reads, MAX_LOOKUP_MOVEMENTS);
    shop.apply(within).unwrap();
    assert_eq!(shop.on_hand("A"), 500_000 - (MAX_LOOKUP_MOVEMENTS - 1));

    let before = shop.inventory.digest();
    let (beyond, reads) = shop.look_up(count("A", 7, 1500));
    assert_eq!(reads, MAX_LOOKUP_MOVEMENTS);
    assert_eq!(shop.apply(beyond), Err(Refusal::CursorCompacted { oldest: Seq(2) }));
    assert_eq!(shop.inventory.digest(), before);

    let (superseded, reads) = shop.look_up(count("A", 7, 500));
    assert_eq!((reads, shop.apply(superseded)), (0, Ok(())), "a count before the latest needs no history");
    let (fresh, reads) = shop.look_up(count("A", 7, NOW_MS));
    assert_eq!((reads, shop.apply(fresh), shop.on_hand("A")), (1, Ok(()), 7));
}

#[test]
fn a_look_up_goes_stale_only_if_its_row_has_changes_that_left_the_window() {
    let mut shop = Shop::open();
    let (on_busy_row, _) = shop.look_up(count("A", 50, 5000));
    let (on_quiet_row, _) = shop.look_up(count("B", 60, 5000));
    shop.sell("A", BEYOND_WINDOW, 4000);
    shop.sell("A", 3, 6000);
    shop.inventory = Inventory::restore(shop.inventory.freeze().chunks()).unwrap();

    assert_eq!((shop.apply(on_quiet_row), shop.on_hand("B")), (Ok(()), 60));
    let before = shop.inventory.digest();
    assert_eq!(shop.apply(on_busy_row), Err(Refusal::StaleLookup));
    assert_eq!(shop.inventory.digest(), before);
    let (again, _) = shop.look_up(count("A", 50, 5000));
    assert_eq!((shop.apply(again), shop.on_hand("A")), (Ok(()), 47));
    assert_eq!(shop.inventory.freeze().audit().violations, []);
}
