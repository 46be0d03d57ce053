//! Baskets and availability reads over the groups of a large chain.

use std::cmp::Reverse;
use std::sync::Arc;

use holdfast_model::{
    Admission, CatalogItem, ClusterTime, Command, ConfigChange, Entry, HoldId, Inventory, ItemId, Line,
    MODEL_VERSION, Outcome, Quantity, Refusal, Request, Setting, Source, SourcedLine, StoreId, Strategy,
    Verdict, decode_replies, encode_replies,
};
use uuid::Uuid;

fn store(number: usize) -> StoreId {
    format!("S{number}").parse().unwrap()
}

fn item(number: usize) -> ItemId {
    format!("I{number}").parse().unwrap()
}

fn entry(commands: impl IntoIterator<Item = Command>) -> Entry {
    let requests = commands.into_iter().map(|command| Request { command, key: None, actor: None }).collect();
    Entry { requests, ..Entry::default() }
}

/// A group of `stores`. `stock` gives the units of a store and an item, if there is a row.
fn chain(stores: usize, items: usize, stock: impl Fn(usize, usize) -> Option<u64>) -> Inventory {
    let group = Command::SetGroup { group: "all".parse().unwrap(), stores: (0..stores).map(store).collect() };
    let pairs = (0..stores).flat_map(|at| (0..items).map(move |of| (at, of)));
    let rows = pairs.filter_map(|(at, of)| {
        stock(at, of).map(|opening| Command::CreateSku { store: store(at), item: item(of), opening })
    });
    let mut inventory = Inventory::new();
    let commands = [Command::RaiseModelVersion { to: MODEL_VERSION }, group].into_iter().chain(rows);
    assert_eq!(inventory.apply_unasked(&entry(commands)).replies, []);
    inventory
}

/// One unit of each of the first `items`, from any store.
fn basket(hold: u128, items: usize) -> Command {
    let source = Source::Group { group: "all".parse().unwrap(), allow_split: false };
    let lines = (0..items)
        .map(|of| SourcedLine { source: source.clone(), item: item(of), qty: Quantity::ONE })
        .collect();
    let hold = HoldId::from_uuid(Uuid::from_u128(hold));
    Command::ReserveSourced { hold, lines, ttl_ms: None, allow_partial: false, owner: None }
}

/// Reserves a basket, which the leader must admit, and returns the store of each line.
fn reserve(inventory: &mut Inventory, items: usize) -> Result<Vec<StoreId>, Refusal> {
    let entry = entry([basket(1, items)]);
    assert_eq!(Admission::new(inventory, None, &[]).admit(&entry.requests), Verdict::Admit(1));
    let Outcome::Hold(hold) = inventory.apply(&entry).replies.remove(0).result? else {
        panic!("expected a hold")
    };
    Ok(hold.lines.iter().map(|line| line.row.store.clone()).collect())
}

#[test]
fn a_basket_within_the_budget_gets_the_greedy_cover_of_the_whole_group() {
    let mut random = fastrand::Rng::with_seed(1);
    for (stores, items, percent) in [(300, 34, 90), (300, 34, 30), (1000, 100, 3), (5000, 20, 5)] {
        let shelves = Vec::from_iter((0..stores * items).map(|_| random.u8(..100) < percent));
        let has = |at: usize, of: usize| shelves[at * items + of];
        let (mut expected, mut open) = (vec![store(0); items], Vec::from_iter(0..items));
        while !open.is_empty() {
            let best = (0..stores)
                .min_by_key(|&at| Reverse(open.iter().filter(|&&of| has(at, of)).count()))
                .unwrap();
            for of in open.extract_if(.., |of| has(best, *of)) {
                expected[of] = store(best);
            }
        }
        assert_eq!(
            reserve(&mut chain(stores, items, |at, of| has(at, of).then_some(1)), items),
            Ok(expected)
        );
    }
}

fn set_strategy(inventory: &mut Inventory, strategy: Strategy) {
    let group = "all".parse().unwrap();
    let command = Command::SetGroup { stores: inventory.group(&group).unwrap().to_vec(), group };
    apply_and_encode(inventory, command.with_tagged(|tagged| tagged.strategy = Some(strategy)));
}

/// Applies a command, whose reply must survive the binary encoding.
fn apply_and_encode(inventory: &mut Inventory, command: Command) {
    let replies = inventory.apply(&entry([command])).replies;
    assert!(replies[0].result.is_ok(), "{replies:?}");
    assert_eq!(decode_replies::<1>(&encode_replies(&replies)).unwrap(), replies);
}

#[test]
fn every_round_of_the_cover_breaks_its_tie_by_the_strategy_and_the_buffers() {
    let mut random = fastrand::Rng::with_seed(1);
    let sizes = [(1000, 3, 90), (1000, 40, 3)].into_iter().chain([(6, 8, 40); 50]);
    for (stores, items, percent) in sizes {
        for strategy in [Strategy::Ordered, Strategy::Deepest] {
            // The units and the buffer of each row. Every item has a row.
            let rows = Vec::from_iter((0..stores).map(|at| {
                Vec::from_iter((0..items).map(|of| {
                    (at == of % stores || random.u8(..100) < percent)
                        .then(|| (random.u64(1..=6), random.u64(..5)))
                }))
            }));
            let mut inventory = chain(stores, items, |at, of| rows[at][of].map(|(units, _)| units));
            set_strategy(&mut inventory, strategy);
            for (at, of) in (0..stores).flat_map(|at| (0..items).map(move |of| (at, of))) {
                let Some((_, buffer)) = rows[at][of] else { continue };
                let policy = Command::SetPolicy {
                    store: store(at),
                    item: item(of),
                    safety_stock: None,
                    backorder_limit: None,
                    expected_version: None,
                };
                apply_and_encode(
                    &mut inventory,
                    policy.with_tagged(|tagged| tagged.ranking_buffer = Some(buffer)),
                );
            }
            let cost = |(units, buffer): (u64, u64)| match strategy {
                Strategy::Deepest if units > buffer => 60 / (units - buffer),
                Strategy::Deepest => 60 * (buffer - units + 2),
                _ => u64::from(units <= buffer),
            };
            let (mut expected, mut open) = (vec![store(0); items], Vec::from_iter(0..items));
            while !open.is_empty() {
                let rank = |&at: &usize| {
                    let covered = open.iter().filter_map(|&of| rows[at][of]);
                    (Reverse(covered.clone().count()), covered.map(cost).sum::<u64>())
                };
                let best = (0..stores).min_by_key(rank).unwrap();
                open.extract_if(.., |of| rows[best][*of].is_some()).for_each(|of| expected[of] = store(best));
            }
            assert_eq!(reserve(&mut inventory, items), Ok(expected));
        }
    }
}

#[test]
fn a_basket_beyond_the_budget_goes_to_the_deepest_store_of_its_first_window() {
    let mut inventory = chain(1000, 200, |at, _| (at < 60).then_some(at as u64 + 1));
    set_strategy(&mut inventory, Strategy::Deepest);
    assert_eq!(reserve(&mut inventory, 200), Ok(vec![store(49); 200]));
}

#[test]
fn a_larger_basket_searches_the_later_stores_only_for_the_lines_that_are_left() {
    let source = |of: usize| if of < 3 { 4999 } else { of % 7 };
    let stock = |at, of| (at == source(of) || of < 3).then(|| u64::from(at == source(of)));
    assert_eq!(reserve(&mut chain(5000, 1000, stock), 1000), Ok((0..1000).map(source).map(store).collect()));
}

#[test]
fn the_buyers_of_a_launch_are_spread_over_entries_unless_their_batch_is_atomic() {
    let (inventory, buyers) = (chain(800, 1, |_, _| Some(1)), || (1..=200).map(|hold| basket(hold, 1)));
    let admit = |entry: Entry| Admission::new(&inventory, None, &[]).admit(&entry.requests);
    assert!(matches!(admit(entry(buyers())), Verdict::Admit(20..40)));
    let atomic = [Command::Atomic { commands: 200 }].into_iter().chain(buyers());
    assert_eq!(admit(entry(atomic)), Verdict::Admit(201));
}

#[test]
fn the_buyers_of_a_sold_out_item_are_charged_for_the_stores_that_may_have_it_by_then() {
    let work = |inventory: &Inventory, earlier: Vec<Command>, stamp| {
        let mut first = Admission::new(inventory, None, &[]);
        assert_eq!(first.admit(&entry(earlier.clone()).requests), Verdict::Admit(earlier.len()));
        let in_flight = [Arc::new(first.into_footprint())];
        let mut admission = Admission::new(inventory, None, &in_flight).stamped_by(ClusterTime(stamp));
        assert_eq!(
            admission.admit(&entry((1..=20).map(|hold| basket(hold, 1))).requests),
            Verdict::Admit(20)
        );
        admission.work()
    };
    let sold_out = |stores| chain(stores, 1, |_, _| Some(0));
    let mut stocked = chain(800, 1, |_, _| Some(1));
    let (in_full, of_ten) = (work(&stocked, vec![], 0), work(&sold_out(10), vec![], 0));
    assert!(work(&sold_out(800), vec![], 0) <= of_ten);

    let new_rows = (0..800).map(|at| Command::CreateSku { store: store(at), item: item(0), opening: 1 });
    assert_eq!(work(&chain(800, 0, |_, _| None), new_rows.collect(), 0), in_full);

    let lines = (0..800).map(|at| Line { store: store(at), item: item(0), qty: Quantity::ONE }).collect();
    let hold = HoldId::from_uuid(Uuid::max());
    apply_and_encode(
        &mut stocked,
        Command::Reserve { hold, lines, ttl_ms: Some(5), allow_partial: false, owner: None },
    );
    assert!(work(&stocked, vec![], 4) <= of_ten);
    assert_eq!(work(&stocked, vec![], 5), in_full);
    assert_eq!(work(&stocked, vec![Command::Release { hold, lines: None, reason: None }], 4), in_full);
}

/// The model's debug assertions compare each result with a search of all stores, and each examined row with the supply index.
#[test]
#[cfg(debug_assertions)]
fn scarce_goods_are_sourced_as_if_every_store_were_examined() {
    let mut random = fastrand::Rng::with_seed(1);
    let mut inventory = chain(70, 4, |_, _| Some(0));
    let mut kit = CatalogItem::new(item(4));
    kit.components = vec![(item(0), Quantity::ONE), (item(1), Quantity::ONE)];
    let changes = vec![ConfigChange { setting: Setting::ExpiriesPerEntry, value: 1 }];
    let mut commands = vec![Command::PutCatalogItem(Box::new(kit)), Command::Configure { changes }];
    let (groups, mut results) = (["all", "some", "others"], [0, 0]);
    for step in 1..3000 {
        if step % 100 == 1 {
            let stores = (0..50).map(|_| store(random.usize(..75))).collect();
            let group = Command::SetGroup { group: groups[random.usize(1..3)].parse().unwrap(), stores };
            let strategy = random.choice([Strategy::Ordered, Strategy::Deepest]);
            commands.push(group.with_tagged(|tagged| tagged.strategy = strategy));
        }
        let lines = Vec::from_iter((0..random.usize(1..4)).map(|_| {
            let source = Source::Group {
                group: groups[random.usize(..3)].parse().unwrap(),
                allow_split: random.bool(),
            };
            SourcedLine {
                source,
                item: item(random.usize(..5)),
                qty: Quantity::new(random.u64(1..3)).unwrap(),
            }
        }));
        let id = |step: u64| HoldId::from_uuid(Uuid::from_u128(step.into()));
        let (store, item) = (store(9 * random.usize(..8)), item(random.usize(..4)));
        commands.extend(random.bool().then_some(Command::Atomic { commands: 2 }));
        let counted = random.u64(..3);
        commands.push(Command::Count {
            store,
            item,
            counted,
            as_of: None,
            reason: None,
            reference: None,
            event: None,
        });
        commands.push(if step % 3 == 0 {
            Command::ReplaceHoldLines { hold: id(step - 1), lines }
        } else {
            Command::ReserveSourced {
                hold: id(step),
                lines,
                ttl_ms: Some(1),
                allow_partial: false,
                owner: None,
            }
        });
        let entry = Entry { stamp: ClusterTime(step / 10), ..entry(commands.drain(..)) };
        results[usize::from(inventory.apply(&entry).replies.pop().unwrap().result.is_ok())] += 1;
    }
    assert!(results.iter().all(|&count| count > 300), "{results:?}");
}

#[test]
fn a_search_is_refused_once_it_has_used_up_its_budget() {
    let mut inventory = chain(5000, 0, |_, _| None);
    let rows = (0..5000).map(|at| Command::CreateSku { store: store(at), item: item(99), opening: 0 });
    let kits = (0..6).map(|of| {
        let mut kit = CatalogItem::new(item(of));
        kit.components = vec![(item(99), Quantity::ONE)];
        Command::PutCatalogItem(Box::new(kit))
    });
    assert_eq!(inventory.apply_unasked(&entry(rows.chain(kits))).replies, []);
    assert!(matches!(reserve(&mut inventory, 5), Err(Refusal::Unsourced { .. })));
    assert_eq!(reserve(&mut inventory, 6), Err(Refusal::TooManyPairs { got: 120_000 }));
}

#[test]
fn availability_follows_the_order_of_the_request_for_few_stores_and_for_many() {
    let stock = |at: usize, of: usize| (at < 40 && of < 2 && at != of).then_some((10 * at + of) as u64);
    let inventory = chain(40, 2, stock);
    for stores in [vec![7, 1, 99, 7], (0..45).rev().chain([3, 3]).collect()] {
        let pairs =
            inventory.availability(&[1, 2, 0].map(item), &Vec::from_iter(stores.iter().copied().map(store)));
        let expected = [1, 2, 0].into_iter().flat_map(|of| stores.iter().map(move |&at| stock(at, of)));
        assert!(pairs.into_iter().map(|pair| Some(pair?.sellable.unsigned_abs())).eq(expected));
    }
}
