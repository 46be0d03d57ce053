//! The limits on recent records, which are too large for a script or a random sequence to reach, and the size of a till's sale.

use holdfast_model::{
    ClusterTime, Command, Entry, Event, Fact, FactKind, Inventory, MODEL_VERSION, Occurred, Quantity,
    ReceiptKind, Record, Reporter, Request, UtcMillis, codec,
};

const DAY_MS: u64 = 86_400_000;

fn apply(chain: &mut Inventory, stamp: u64, commands: impl IntoIterator<Item = Command>) -> Vec<Record> {
    let requests = commands.into_iter().map(|command| Request { command, key: None, actor: None }).collect();
    let applied = chain.apply_unasked(&Entry { stamp: ClusterTime(stamp), utc_offset_ms: Some(0), requests });
    assert_eq!(applied.replies, []);
    applied.records
}

fn chain_at(version: u32) -> Inventory {
    let mut chain = Inventory::new();
    let create = |store: &str| Command::CreateSku {
        store: store.parse().unwrap(),
        item: "A".parse().unwrap(),
        opening: 10,
    };
    apply(&mut chain, 0, [Command::RaiseModelVersion { to: version }, create("Leeds"), create("York")]);
    chain
}

fn report(store: &str, kind: FactKind, number: u64, reporter: Option<Reporter>) -> Command {
    let event = Event {
        id: format!("{reporter:?}-{number}").replace(['(', ')'], "").parse().unwrap(),
        occurred_at: UtcMillis(0),
    };
    let mut fact = Fact::new(store.parse().unwrap(), "A".parse().unwrap(), kind, Occurred::Event(event));
    fact.reference = format!("N{number}X").parse().ok();
    fact.into_command().with_tagged(|options| options.reporter = reporter)
}

fn receipt(store: &str, number: u64, reporter: Reporter) -> Command {
    report(store, FactKind::Receipt(Quantity::ONE, ReceiptKind::Delivery), number, Some(reporter))
}

/// Whether the till's report of a delivery to Leeds books nothing more, after `store` has had `others` and `days` have passed.
fn pairs(version: u32, (store, others): (&str, u64), days: u64) -> bool {
    let mut chain = chain_at(version);
    apply(&mut chain, 1, [receipt("Leeds", 0, Reporter::Staff)]);
    apply(&mut chain, 2, (1..=others).map(|number| receipt(store, number, Reporter::Staff)));
    let on_hand =
        |chain: &Inventory| chain.row(&"Leeds".parse().unwrap(), &"A".parse().unwrap()).unwrap().on_hand();
    let before = on_hand(&chain);
    apply(&mut chain, 3 + days * DAY_MS, [receipt("Leeds", 0, Reporter::Till)]);
    on_hand(&chain) == before
}

#[test]
fn only_a_stores_own_receipts_displace_its_unannounced_delivery() {
    assert!(pairs(MODEL_VERSION, ("York", 50_001), 8));
    assert!(!pairs(MODEL_VERSION, ("Leeds", 50_000), 0));
    assert!(!pairs(9, ("York", 50_000), 0));
}

#[test]
fn a_store_keeps_2000_unannounced_lines_beyond_a_week() {
    assert!(pairs(MODEL_VERSION, ("Leeds", 2000), 6));
    assert!(pairs(MODEL_VERSION, ("Leeds", 1999), 8));
    assert!(!pairs(MODEL_VERSION, ("Leeds", 2000), 8));
}

#[test]
fn the_reporter_of_a_sale_takes_one_byte_of_the_ledger() {
    let [plain, reported] = [None, Some(Reporter::Till)].map(|reporter| {
        let sale = report("Leeds", FactKind::Sale(Quantity::ONE), 1, reporter);
        let record = apply(&mut chain_at(MODEL_VERSION), 1, [sale]).remove(0);
        assert_eq!(record.movement().unwrap().reporter(), reporter);
        let bytes = codec::encode_fast(&record);
        assert_eq!(codec::decode::<Record>(&bytes).unwrap(), record);
        bytes.len() - record.movement().unwrap().event().unwrap().as_str().len()
    });
    assert_eq!(reported, plain + 1);
}
