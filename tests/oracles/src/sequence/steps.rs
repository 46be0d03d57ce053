//! Proptest strategies for steps: the number of requests per entry, the passage of time, and retries.

use holdfast_model::{
    Actor, Command, ConfigChange, ItemId, MODEL_VERSION, Setting, StoreId, USUAL_TTL_MS, VERSION_10,
};
use proptest::collection::vec;
use proptest::option;
use proptest::prelude::*;
use proptest::sample::select;

use super::commands::command;
use super::{ChangedField, Draft, ITEMS, KeyDraft, STORES, Step};

/// The magnitude of the numbers in a sequence.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Scale {
    /// A few units, so that rows sell out and totals stay small.
    Small,
    /// Values up to the maximum of each type.
    Extreme,
}

/// Up to `most` steps, after a first step that sets the model version and small limits, and creates all rows but one.
pub fn steps(scale: Scale, most: usize) -> impl Strategy<Value = Vec<Step>> {
    (setup_step(), vec(step(scale), 1..=most)).prop_map(|(first, rest)| {
        let mut steps = vec![first];
        steps.extend(rest);
        steps
    })
}

fn setup_step() -> impl Strategy<Value = Step> {
    let expiries = one_of![3 => Just(1_u64), 1 => 2..=3_u64];
    let limits = (expiries, 2..=6_u64, 4..=40_u64, 60..=75_u64);
    let openings = vec(0..=12_u64, STORES.len() * ITEMS.len() - 1);
    let default_ttl_ms = || select(&[0, 0, 8_000, USUAL_TTL_MS][..]);
    let defaults = (default_ttl_ms(), default_ttl_ms());
    (limits, openings, defaults, VERSION_10..=MODEL_VERSION).prop_map(
        |(limits, openings, defaults, version)| {
            let (expiries, lines, records, seconds) = limits;
            let window = seconds * 1000;
            let set = |setting, value| ConfigChange { setting, value };
            let mut changes = vec![
                set(Setting::ExpiriesPerEntry, expiries),
                set(Setting::MaxHoldLines, lines),
                set(Setting::MaxOrderPayments, lines / 2),
                set(Setting::MaxSubscriptions, lines / 2),
                set(Setting::MaxDeadLetters, lines / 2),
                set(Setting::DeadLetterCapBytes, 1024 + 20 * records),
                set(Setting::MaxDeadLetterBytes, records),
                set(Setting::KeyTableCapBytes, records * 64),
                set(Setting::EventTableCapBytes, records.div_ceil(2) * 64),
                set(Setting::KeyWindowMs, window),
                set(Setting::EndedWindowMs, window),
                set(Setting::EventWindowMs, window),
                set(Setting::DefaultOrderTtlMs, defaults.0),
            ];
            changes.extend((version > VERSION_10).then_some(set(Setting::DefaultHoldTtlMs, defaults.1)));
            let mut commands =
                vec![Command::RaiseModelVersion { to: version }, Command::Configure { changes }];
            let rows = STORES.iter().flat_map(|store| ITEMS.iter().map(move |item| (store, item)));
            commands.extend(rows.zip(openings).map(|((store, item), opening)| Command::CreateSku {
                store: StoreId::new(store).expect("a store"),
                item: ItemId::new(item).expect("an item"),
                opening,
            }));
            let draft = |command| Draft::New { command, key: None, is_generated: false, actor: None };
            Step { passes_ms: 0, utc_offset_ms: None, drafts: commands.into_iter().map(draft).collect() }
        },
    )
}

fn step(scale: Scale) -> impl Strategy<Value = Step> {
    let offset = match scale {
        Scale::Small => (-100_000..100_000_i64).boxed(),
        // The step from one offset to the next must fit an `i64`, or a count cannot follow the clock.
        Scale::Extreme => (i64::MIN / 2..=i64::MAX / 2).boxed(),
    };
    let offset = one_of![9 => Just(None), 1 => offset.prop_map(Some)];
    (passes(scale), offset, vec(draft(command(scale)), 0..=4))
        .prop_map(|(passes_ms, utc_offset_ms, drafts)| Step { passes_ms, utc_offset_ms, drafts })
}

/// The time between two entries. With `Scale::Small` it is whole seconds, so that entries land exactly on hold deadlines.
fn passes(scale: Scale) -> BoxedStrategy<i64> {
    let usual = one_of![
        9 => Just(0),
        4 => (1..=4_i64).prop_map(|seconds| seconds * 1000),
        4 => (5..=30_i64).prop_map(|seconds| seconds * 1000),
        2 => (-20..0_i64).prop_map(|seconds| seconds * 1000),
        1 => (60..=200_i64).prop_map(|seconds| seconds * 1000),
    ];
    match scale {
        Scale::Small => usual.boxed(),
        Scale::Extreme => one_of![40 => usual, 2 => 1..5_000_i64, 1 => any::<i64>()].boxed(),
    }
}

fn draft(command: BoxedStrategy<Command>) -> BoxedStrategy<Draft> {
    let key = one_of![
        6 => Just(None),
        1 => (0..12_u8).prop_map(|number| Some(KeyDraft::Number(number))),
        2 => Just(Some(KeyDraft::New)),
    ];
    let actor = option::of(Just(Actor::new("anna").expect("an actor")));
    let parts_need = one_of![8 => Just(Some(KeyDraft::New)), 1 => Just(None)];
    let new = (command, key, parts_need, any::<bool>(), actor).prop_map(
        |(command, key, part_key, is_generated, actor)| {
            let key = key.or(part_key.filter(|_| is_part(&command)));
            Draft::New { command, key, is_generated, actor }
        },
    );
    let back = one_of![2 => 0..3_usize, 1 => 0..12_usize];
    let field = select(&[ChangedField::Owner, ChangedField::Time, ChangedField::Flag][..]);
    let almost = (0..4_usize, field).prop_map(|(back, field)| Draft::Altered { back, field });
    one_of![15 => new, 3 => back.prop_map(|back| Draft::Retry { back }), 1 => almost].boxed()
}

/// Whether a command acts on only part of a hold or transfer, and so needs an idempotency key.
fn is_part(command: &Command) -> bool {
    match command {
        Command::Confirm { lines, .. } | Command::Release { lines, .. } => lines.is_some(),
        Command::ReceiveTransfer { qty, .. } => qty.is_some(),
        _ => false,
    }
}
