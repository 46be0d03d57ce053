//! Tests that the on-disk encoding of archived records is stable, and that the model handles corrupt records.

use std::fmt::Write as _;

use holdfast_fuzz::{damaged, edits};
use holdfast_model::{
    Amount, ArchiveLookup, ArchivedRecord, Checkout, Command, Entry, FulfillmentMode, Goods, Inventory,
    OrderAction, Origin, PaymentOutcome, Refusal, Request, Seq, Source, SourcedLine, UtcMillis, codec,
};
use holdfast_oracles::commands::{check_encodings, keyless, parsed};
use holdfast_oracles::mixed::copy;
use holdfast_oracles::sequence::{hold, order, transfer};
use proptest::prelude::*;

use super::shop::{
    Shop, confirmed, keyed, lines, one, pay, place, reserve, return_goods, sale, transfer_at_once,
};

/// The part of `ArchivedRecord::size_bytes` that is not the body.
const HEADER_BYTES: usize = 80;

/// Named lists of requests, each of which leaves one record to archive.
fn samples() -> Vec<(&'static str, Vec<Request>)> {
    let (reason, reference) = (None, None);
    let block = [
        Command::Block { hold: hold(2), lines: lines(), reason: parsed("damaged"), reference: None },
        Command::Unblock { hold: hold(2), lines: None, write_off: true, reason: None, reference: None },
    ];
    let line = || SourcedLine { source: Source::Store(parsed("S1")), item: parsed("A"), qty: one() };
    let checkout =
        Checkout::new(Goods::Lines { hold: hold(4), lines: vec![line(), line()] }, FulfillmentMode::Deferred);
    let amount = Amount::new(250, parsed("EUR")).ok();
    let deferred = [
        OrderAction::Checkout(Box::new(checkout)),
        OrderAction::Pay {
            payment: parsed("p1"),
            outcome: PaymentOutcome::Succeeded,
            amount,
            reacquire: false,
        },
        OrderAction::Fulfil { fulfillment: parsed("f1"), lines: Some(lines()) },
        OrderAction::CancelLines { refund: Some(parsed("c1")), lines: None, amount, reason: None },
        OrderAction::RefundLines { refund: parsed("c1") },
    ];
    let deferred = deferred.map(|action| Command::Order { order: order(4), action });
    let (from, expected_at) = (Box::new(Origin::Supplier(None)), Some(UtcMillis(9)));
    let delivery = [
        Command::Ship {
            transfer: transfer(6),
            item: parsed("A"),
            from,
            to: parsed("S1"),
            qty: one(),
            expected_at,
            reason,
            reference,
        },
        Command::ReceiveTransfer { transfer: transfer(6), qty: None },
    ];
    let all = |commands: &[Command]| commands.iter().cloned().map(keyless).collect::<Vec<_>>();
    vec![
        ("hold", all(&confirmed(hold(1)))),
        ("block", all(&block)),
        ("order", all(&[place(3), pay(order(3), false)])),
        ("deferred-order", [all(&deferred), all(&[return_goods(order(4), "r1")])].concat()),
        ("transfer", all(&[transfer_at_once(5)])),
        ("delivery", all(&delivery)),
        ("key", vec![keyed("k1", sale(None))]),
        ("refused-key", vec![keyed("k2", Command::Extend { hold: hold(9), ttl_ms: 1000 })]),
        ("event", all(&[sale(Some("e1"))])),
    ]
}

/// Builds a fixture whose archive holds one record for each of `samples()`, in the same order.
fn archived_samples() -> Shop {
    let mut shop = Shop::without_memory();
    for (name, requests) in samples() {
        shop.now_ms += 1;
        let replies = shop.send_all(requests);
        assert!(replies.iter().all(|reply| reply.result.is_ok() != (name == "refused-key")), "{replies:?}");
    }
    shop.settle();
    assert_eq!(shop.archive.records.len(), samples().len());
    shop
}

/// A retry of every sample request, and the commands that modify a record after it has ended, such as a late confirmation.
fn late_requests() -> Vec<Request> {
    let mut commands =
        vec![Command::Confirm { hold: hold(1), lines: None, reacquire: true }, reserve(hold(3))];
    for order in [order(3), order(4)] {
        let cancel = Command::Order { order, action: OrderAction::Cancel { reason: None } };
        commands.extend([pay(order, true), return_goods(order, "r2"), cancel]);
    }
    commands
        .extend([5, 6].map(|number| Command::CancelTransfer { transfer: transfer(number), reason: None }));
    samples()
        .into_iter()
        .flat_map(|(_, requests)| requests)
        .chain(commands.into_iter().map(keyless))
        .collect()
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().fold(String::new(), |mut text, byte| {
        write!(text, "{byte:02x}").unwrap();
        text
    })
}

/// Existing archives contain these bytes. A new encoding needs a new enum variant, and the golden file must keep its old lines.
#[test]
fn each_kind_of_archived_record_keeps_its_encoding() {
    let mut actual = String::new();
    for ((name, _), record) in samples().iter().zip(&archived_samples().archive.records) {
        let bytes = codec::encode(record);
        assert_eq!(codec::encode_fast(record), bytes);
        assert_eq!(codec::decode::<ArchivedRecord>(&bytes).unwrap(), *record);
        assert_eq!(codec::decode_fast::<ArchivedRecord>(&bytes).unwrap(), *record);
        assert!(bytes.len() <= record.size_bytes(), "{name}");
        let id = record.ids().next().unwrap().to_bytes();
        writeln!(actual, "{name} {} {}", hex(&id), hex(&bytes)).unwrap();
    }
    assert!(actual == include_str!("records.hex"), "the encodings are now:\n{actual}");
}

#[test]
fn entries_with_the_new_commands_survive_both_codecs() {
    let mut shop = archived_samples();
    let mut requests = late_requests();
    requests.push(keyless(Command::TrimArchive { before: Seq(300) }));
    let lookup = shop.look_up(&requests);
    assert!(shop.archive.records.iter().all(|record| lookup.found.contains(record)));
    let entry = shop.entry(requests, Some(lookup));
    check_encodings(&entry, &shop.inventory.apply(&entry)).unwrap();
}

/// The body is the last field of a record, and starts with the codec's format byte.
fn with_unreadable_body(record: &ArchivedRecord) -> ArchivedRecord {
    let mut bytes = codec::encode(record);
    let body_start = bytes.len() - (record.size_bytes() - HEADER_BYTES);
    assert_eq!(bytes[body_start], codec::FORMAT);
    bytes[body_start] ^= 0xff;
    codec::decode(&bytes).unwrap()
}

#[test]
fn an_unreadable_attached_record_refuses_the_entry_instead_of_making_its_id_new() {
    let shop = archived_samples();
    for ((name, requests), record) in samples().into_iter().zip(&shop.archive.records) {
        let mut inventory = copy(&shop.inventory);
        let lookup = ArchiveLookup::new(shop.archive.last(), vec![with_unreadable_body(record)]);
        let replies = inventory.apply(&shop.entry(requests, Some(lookup))).replies;
        assert!(replies.iter().all(|reply| reply.result == Err(Refusal::StaleLookup)), "{name}: {replies:?}");
        assert_eq!(inventory.digest(), shop.inventory.digest(), "{name}");
    }
}

/// Applies an entry that may carry a corrupt archived record. Eviction and a snapshot round trip must still work afterwards.
fn apply_corrupt(shop: &Shop, entry: &Entry) {
    holdfast_model::suspend_assertions();
    let mut inventory = copy(&shop.inventory);
    assert_eq!(inventory.apply(entry).replies.len(), entry.requests.len());
    inventory.apply(&Entry::default());
    copy(&inventory);
}

#[test]
fn no_bit_flip_in_an_attached_record_makes_apply_panic() {
    let (shop, requests) = (archived_samples(), late_requests());
    for record in &shop.archive.records {
        let bytes = codec::encode(record);
        for (place, mask) in (0..bytes.len()).flat_map(|place| [1, 2, 0x80].map(|mask| (place, mask))) {
            let mut bytes = bytes.clone();
            bytes[place] ^= mask;
            if let Ok(corrupt) = codec::decode(&bytes) {
                let lookup = ArchiveLookup::new(shop.archive.last(), vec![corrupt]);
                apply_corrupt(&shop, &shop.entry(requests.clone(), Some(lookup)));
            }
        }
    }
}

proptest! {
    #![proptest_config(holdfast_fuzz::cases(1))]

    #[test]
    fn a_corrupt_entry_with_a_look_up_is_rejected_or_applied_without_a_panic(edits in edits()) {
        let shop = archived_samples();
        let mut requests = late_requests();
        requests.push(keyless(Command::TrimArchive { before: Seq(2) }));
        let entry = shop.entry(requests.clone(), Some(shop.look_up(&requests)));
        let bytes = damaged(&codec::encode(&entry), &edits);
        let entry = codec::decode_fast::<Entry>(&bytes).ok();
        prop_assert_eq!(&entry, &codec::decode::<Entry>(&bytes).ok());
        if let Some(entry) = entry {
            apply_corrupt(&shop, &entry);
        }
    }

    #[test]
    fn a_corrupt_snapshot_never_restores_a_different_archive_tail(
        edits in edits(),
        from_end in 1..=2_usize,
    ) {
        let mut shop = archived_samples();
        shop.send_all(late_requests());
        shop.run([Command::Tick]);
        prop_assert!(shop.inventory.archived_after(Seq(0)).count() > 0);
        // The last two snapshot chunks hold the archive's counters and its tail (evicted records that are still in memory).
        let mut chunks: Vec<Vec<u8>> = shop.inventory.freeze().chunks().collect();
        let chunk = chunks.len() - from_end;
        chunks[chunk] = damaged(&chunks[chunk], &edits);
        if let Ok(restored) = Inventory::restore(chunks.into_iter()) {
            prop_assert_eq!(restored.archive_bounds(), shop.inventory.archive_bounds());
            prop_assert!(restored.archived_after(Seq(0)).eq(shop.inventory.archived_after(Seq(0))));
        }
    }
}
