//! Runs the generator of every command, and checks that it is complete and finds planted bugs by itself.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_model::{
    Action, Cause, Command, EnrolmentAction, FactKind, FulfillmentMode, Goods, Inventory, ItemRef,
    MODEL_VERSION, Movement, Occurred, Origin, PaymentOutcome, ReceiptKind, Request, Setting, SignalBasis,
    Source, StocktakeAction, StocktakeScope, StoreEventKind, Uncounted, VERSION_10,
};
use holdfast_oracles::commands::{Kind, Recording, Rules, Run, search, variant_of};
use serde::de::{DeserializeOwned, Deserializer, Error, Visitor, value};
use serde_json::{Value, json};

const SEEDS: u64 = 1000;

#[test]
fn every_kind_of_command_is_accepted_and_every_check_passes() {
    // The rarest kinds are seldom accepted.
    let summary = search(0..5 * SEEDS, 2, Rules::of_seed);
    assert!(summary.failures.is_empty() && summary.never_accepted().is_empty(), "{summary}");
}

#[test]
fn every_check_passes_after_an_upgrade_from_each_model_version() {
    for version in 1..VERSION_10 {
        for recording in recordings(version).iter().take(12) {
            let rules = Rules { is_raised: true, ..Rules::at(VERSION_10) };
            let played = Run::after(&recording.entries, !recording.seed, rules).play();
            assert_eq!(played, Ok(()), "version {version}, seed {}", recording.seed);
        }
    }
}

pub fn recordings(version: u32) -> Vec<Recording> {
    let path = format!("{}/../fixtures/histories/version-{version}.lz4", env!("CARGO_MANIFEST_DIR"));
    Recording::decode_all(&std::fs::read(path).unwrap()).unwrap()
}

#[test]
fn the_log_is_determined_by_the_seed() {
    let logs = [7, 7, 8].map(|seed| played(seed).log);
    assert!(logs[0] == logs[1] && logs[0] != logs[2]);
}

fn played(seed: u64) -> Run {
    let mut run = Run::new(seed, Rules::at(if seed.is_multiple_of(10) { VERSION_10 } else { MODEL_VERSION }));
    assert_eq!(run.play(), Ok(()), "seed {seed}");
    run
}

#[cfg(feature = "planted-bugs")]
mod planted {
    use holdfast_model::planted::{Bug, plant};

    use super::{MODEL_VERSION, Rules, Run};

    /// A search for a planted bug gives up after this many seeds.
    const SEARCHED_SEEDS: u64 = 20_000;

    /// The runs that end with a failure of `kind`.
    fn failing(kind: &str) -> impl Iterator<Item = Run> {
        (0..SEARCHED_SEEDS).filter_map(move |seed| {
            let mut run = Run::new(seed, Rules::at(MODEL_VERSION));
            let failure = run.play().err().filter(|failure| failure.kind.contains(kind))?;
            println!("seed {seed}: {failure}");
            Some(run)
        })
    }

    #[test]
    fn a_time_beyond_the_year_9999_is_found() {
        plant(Some(Bug::TimeBeyondYear9999));
        assert!(failing("a time is not RFC 3339").next().is_some());
    }

    #[test]
    fn an_audit_that_expects_a_refund_of_the_final_payment_is_found() {
        plant(Some(Bug::AuditExpectsFinalRefund));
        let run = failing("does not match its payments").next().expect("a seed finds the bug");
        plant(None);
        assert_eq!(run.state.freeze().audit().violations, []);
    }
}

/// The compiler cannot ask for a new field or variant of a `non_exhaustive` type, so this test reads them from serde.
#[test]
fn every_option_field_and_variant_occurs_in_an_accepted_command() {
    let mut seen = Seen::default();
    for seed in 0..4 * SEEDS {
        for (entry, replies) in played(seed).log {
            for (request, _) in entry.requests.iter().zip(replies).filter(|(_, reply)| reply.result.is_ok()) {
                if !matches!(request.command, Command::ArchiveLookup(_)) {
                    // A `Value` takes a 128-bit number only from text.
                    let text = serde_json::to_string(request.command.plain()).unwrap();
                    let command: Value = serde_json::from_str(&text).unwrap();
                    seen.note("", &json!([command, {"options": request.command.options()}]));
                    seen.note("tagged", &tagged_options(&request.command));
                }
            }
        }
        // The leader logs a count with either field as a `Command::Fact`.
        if never_drawn(&seen) == ["Count.as_of", "Count.event"] {
            return;
        }
    }
    panic!("draw these variants, or other values for these fields: {:?}", never_drawn(&seen));
}

/// Serde sees the tagged options as one byte string, so this reads their fields from the `Debug` output.
fn tagged_options(command: &Command) -> Value {
    let text = format!("{:#?}", command.options().tagged);
    text.lines()
        .filter(|line| !line.starts_with("     "))
        .filter_map(|line| line.trim().split_once(": "))
        .collect()
}

#[test]
fn many_seeds_reroute_partly_picked_orders_and_remove_letters() {
    let (mut moves, mut removals) = (0, 0);
    // About one seed in twenty has such a move, and every new command changes which ones do.
    for seed in 0..400 {
        let mut run = Run::new(seed, Rules::at(MODEL_VERSION));
        assert_eq!(run.play(), Ok(()), "seed {seed}");
        moves += run.checker.partly_picked_moves();
        let results = run.log.iter().flat_map(|(entry, replies)| entry.requests.iter().zip(replies));
        removals += results
            .filter(|(request, reply)| {
                Kind::of(&request.command) == Kind::RemoveLetter && reply.result.is_ok()
            })
            .count();
        if seed >= 149 && moves >= 8 && removals >= 20 {
            return;
        }
    }
    panic!("{moves} moves, {removals} removals");
}

#[test]
fn many_seeds_settle_pending_matches_void_counts_and_voids_and_record_lots() {
    let mut reached: BTreeMap<String, BTreeSet<u64>> = BTreeMap::new();
    for seed in 0..SEEDS / 4 {
        let mut state = Inventory::new();
        for (entry, _) in played(seed).log {
            for situation in
                state.apply(&entry).movements().filter_map(|it| situation_of(it, &entry.requests))
            {
                reached.entry(situation).or_default().insert(seed);
            }
        }
    }
    let situations = [
        "Matched Sold",
        "Matched Received",
        "Matched Adjusted",
        "Voided Counted",
        "by reference",
        "reinstated",
        "label",
        "lots Paired",
        "lots Void",
    ];
    let seeds = situations.map(|it| (it, reached.get(it).map_or(0, BTreeSet::len)));
    println!("{seeds:?}");
    assert!(seeds.iter().all(|&(_, count)| count >= 5), "{seeds:?}");
}

fn situation_of(movement: &Movement, requests: &[Request]) -> Option<String> {
    if let Some(reversal) = movement.reversal() {
        return Some(format!("{:?} {:?}", movement.reason_code()?, reversal.kind));
    }
    if let Some(purpose) = movement.lot_note().and_then(|note| note.purpose.as_ref()) {
        return Some(format!("lots {}", variant_of(purpose)));
    }
    let [request, _archive_lookup] = requests else { return None };
    if movement.lot_note().is_some() && request.command.options().tagged.lots.is_none() {
        return Some("label".to_owned());
    }
    match (Kind::of(&request.command), &movement.cause) {
        (Kind::Receive | Kind::Fact, Cause::Transfer { .. }) => Some("by reference".to_owned()),
        // A void that only frees units for a match begins with a reversal.
        (Kind::Void, _)
            if movement.goods_moved() != 0 && movement.tagged().is_none_or(|it| it.first_seq.is_none()) =>
        {
            Some("reinstated".to_owned())
        }
        _ => None,
    }
}

fn never_drawn(seen: &Seen) -> Vec<String> {
    let variants = [
        variants::<Action>(),
        variants::<EnrolmentAction>(),
        variants::<FactKind>(),
        variants::<FulfillmentMode>(),
        variants::<Goods>(),
        variants::<ItemRef>(),
        variants::<Occurred>(),
        variants::<Origin>(),
        variants::<PaymentOutcome>(),
        variants::<ReceiptKind>(),
        variants::<Setting>(),
        variants::<SignalBasis>(),
        variants::<Source>(),
        variants::<StocktakeAction>(),
        variants::<StocktakeScope>(),
        variants::<StoreEventKind>(),
        variants::<Uncounted>(),
    ];
    let missing = variants.into_iter().flatten().filter(|name| !seen.names.contains(**name));
    let constant = seen.fields.iter().filter(|(_, values)| values.len() < 2);
    missing
        .map(ToString::to_string)
        .chain(constant.map(|((parent, name), _)| format!("{parent}.{name}")))
        .collect()
}

/// What the JSON form of commands has contained.
#[derive(Default)]
struct Seen {
    names: BTreeSet<String>,
    /// Up to two values of each field, by the names of its parent and itself.
    fields: BTreeMap<(String, String), Vec<Value>>,
}

impl Seen {
    fn note(&mut self, parent: &str, value: &Value) {
        match value {
            Value::String(name) => _ = self.names.insert(name.clone()),
            Value::Array(values) => values.iter().for_each(|value| self.note(parent, value)),
            Value::Object(fields) => {
                for (name, value) in fields {
                    self.names.insert(name.clone());
                    // The leader fills these in from the ledger.
                    if name.ends_with("lookup") || name == "Book" {
                        continue;
                    }
                    let values = self.fields.entry((parent.to_owned(), name.clone())).or_default();
                    if values.len() < 2 && !values.contains(value) {
                        values.push(value.clone());
                    }
                    self.note(name, value);
                }
            }
            Value::Null | Value::Bool(_) | Value::Number(_) => {}
        }
    }
}

type Names = &'static [&'static str];

fn variants<T: DeserializeOwned>() -> Names {
    let mut names = None;
    _ = T::deserialize(VariantProbe(&mut names));
    names.expect("the type is an enum")
}

struct VariantProbe<'a>(&'a mut Option<Names>);

impl<'de> Deserializer<'de> for VariantProbe<'_> {
    type Error = value::Error;

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Self::Error> {
        Err(Error::custom("the probe has no data"))
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &str,
        names: Names,
        visitor: V,
    ) -> Result<V::Value, Self::Error> {
        *self.0 = Some(names);
        self.deserialize_any(visitor)
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit unit_struct newtype_struct seq
        tuple tuple_struct map struct identifier ignored_any
    }
}
