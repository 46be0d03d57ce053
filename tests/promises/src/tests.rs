//! Checks the simulation's own accounting on scripted events, and that the worlds are what the page says.

use crate::chain::simulate;
use crate::outcome::{Cause, Outcome, ratio};
use crate::policy::{Counts, Policy, SafetyStock};
use crate::scenario::{DAY, Event, HOUR, STORES, Scenario, Supply};
use crate::setup::{SETUPS, Setup};
use crate::study::Study;
use crate::world::{COUNTING_ERRORS, FASHION, GROCERY, Mistakes, WORLDS, YEARLY_COUNTS};

const ONE_ITEM: Scenario = Scenario { items: 1, warm_up_days: 0, ..GROCERY };
const REROUTING: Policy = Policy { reroutes: true, ..Policy::LIVE };

const fn small(world: Scenario) -> Scenario {
    Scenario { items: world.items / 5, warm_up_days: 14, measured_days: 14, ..world }
}

/// Each store books 6 units and loses some. After the morning's counts, the first store's customers order one after the other.
fn play(scenario: Scenario, policy: Policy, losses: [u64; STORES], orders: &[u64]) -> Outcome {
    let mut events = Vec::new();
    for (store, qty) in losses.into_iter().enumerate() {
        events.push((HOUR, store, Event::Delivery(vec![Supply { level: 6, case: 6, error: 0 }])));
        events.push((HOUR, store, Event::Loss { item: 0, qty }));
    }
    events.push((7 * HOUR, 0, Event::Count));
    for (number, &qty) in (1..).zip(orders) {
        let time = number as i64 * DAY;
        events.push((time, 0, Event::Order { number, basket: vec![(0, qty)] }));
        events.push((time + HOUR, 0, Event::Pick { number }));
    }
    simulate(scenario, 1, &events, policy)
}

#[test]
fn a_moved_line_counts_every_short_pick_and_every_parcel() {
    let figures = |policy, losses| {
        let outcome = play(ONE_ITEM, policy, losses, &[3]);
        [outcome.all_short_picks(), outcome.parcels, outcome.kept, outcome.undelivered]
    };
    assert_eq!(figures(Policy::LIVE, [5, 0, 0]), [1, 1, 0, 1]);
    assert_eq!(figures(REROUTING, [5, 0, 0]), [1, 2, 1, 0]);
    assert_eq!(figures(REROUTING, [5, 5, 0]), [2, 3, 1, 0]);
    assert_eq!(figures(REROUTING, [5, 6, 6]), [3, 1, 0, 1]);
}

#[test]
fn a_pick_check_prevents_the_next_short_pick_unless_it_is_confirmed_blindly() {
    let figures = |blind_confirmation| {
        let scenario = Scenario {
            mistakes: Mistakes { blind_confirmation, ..ONE_ITEM.mistakes },
            is_grouped: false,
            ..ONE_ITEM
        };
        let outcome = play(scenario, Policy { checks_picks: true, ..Policy::LIVE }, [5, 0, 0], &[1, 1]);
        [outcome.all_short_picks(), outcome.refused, outcome.counts]
    };
    assert_eq!([figures(0.0), figures(1.0)], [[0, 1, 1], [1, 0, 2]]);
}

#[test]
fn a_gap_with_stock_on_record_costs_a_scan_and_a_back_room_check() {
    let outcome = play(ONE_ITEM, Policy { scans_gaps: true, ..Policy::LIVE }, [6, 0, 0], &[1]);
    assert_eq!([outcome.counts, outcome.all_short_picks(), outcome.kept_elsewhere], [2, 0, 1]);
}

#[test]
fn with_true_records_and_instant_picks_only_late_reports_break_promises() {
    let scenario = Scenario { loss_share: 0.0, time_to_pick: 0, ..small(GROCERY) };
    let mut events = scenario.events(1);
    events.retain(|(.., event)| !matches!(event, Event::Outage { .. }));
    for (.., event) in &mut events {
        if let Event::Delivery(supplies) = event {
            supplies.iter_mut().for_each(|supply| supply.error = 0);
        }
    }
    let [live, checked, nightly] =
        [Policy::LIVE, Policy::recommended(scenario), Policy { upload_every: Some(DAY), ..Policy::LIVE }]
            .map(|policy| simulate(scenario, 1, &events, policy));
    assert!(
        live.kept > 500 && live.all_short_picks() + checked.all_short_picks() == 0,
        "{live:?} {checked:?}"
    );
    let late = nightly.short_picks[Cause::LateReport as usize];
    assert!(late > 0 && nightly.all_short_picks() == late, "{nightly:?}");
}

#[test]
fn yearly_counts_begin_with_the_errors_of_a_year() {
    let rate = |prior_days| {
        let scenario = Scenario { prior_days, warm_up_days: 0, ..small(YEARLY_COUNTS) };
        Study::new(1..2).total(scenario, Policy::BASELINE).short_rate()
    };
    assert!(rate(YEARLY_COUNTS.prior_days) > 2.0 * rate(0));
}

#[test]
fn correlation_adds_no_loss() {
    let [correlated, independent] = [COUNTING_ERRORS, GROCERY].map(|world| {
        world.events(1).iter().filter(|(.., event)| matches!(event, Event::Loss { .. })).count() as u64
    });
    assert!((0.9..1.1).contains(&ratio(correlated, independent)), "{correlated} {independent}");
}

#[test]
fn the_equal_effort_baseline_counts_as_much_as_the_recommended_setting() {
    let (mut study, scenario) = (Study::new(1..2), small(FASHION));
    let [equal, recommended] = [study.equal_effort(scenario), Policy::recommended(scenario)]
        .map(|policy| study.total(scenario, policy));
    assert!((equal.counts - equal.all_short_picks()).abs_diff(recommended.counts) <= STORES as u64);
}

#[test]
fn the_recommended_setting_cuts_short_picks_within_its_limits_in_every_world() {
    let (mut baselines, mut totals) = (Vec::new(), Vec::new());
    for (name, world) in WORLDS {
        let (mut study, policies) = (Study::new(1..2), [Policy::BASELINE, Policy::recommended(world)]);
        study.prepare(small(world), policies);
        let [baseline, total] = policies.map(|policy| study.total(small(world), policy));
        assert_eq!(baseline.wanted, total.wanted);
        assert!(
            total.kept_share(baseline) >= 0.99
                && total.parcels_per_order() <= 1.05 * baseline.parcels_per_order(),
            "{name}: {baseline:?} {total:?}"
        );
        baselines.push(baseline);
        totals.push(total);
    }
    assert!(Outcome::sum(&totals).short_rate() * 3.0 < Outcome::sum(&baselines).short_rate());
}

#[test]
fn the_default_plan_keeps_the_lines_that_an_uncapped_plan_refuses() {
    let (mut study, scenario) = (Study::new(1..2), Scenario { is_grouped: false, ..small(YEARLY_COUNTS) });
    let policies = [SafetyStock::NONE, SafetyStock::DEFAULT_PLAN, SafetyStock::UNCAPPED_PLAN]
        .map(|plan| Policy::LIVE.with(plan));
    study.prepare(scenario, policies);
    let [none, default, uncapped] = policies.map(|policy| study.total(scenario, policy));
    assert!(
        default.kept_share(none) >= 0.99 && uncapped.kept_share(none) < 0.95,
        "{none:?} {default:?} {uncapped:?}"
    );
}

/// The same chain with staff who make no mistake. Goods are still lost, and trucks are still late or short.
fn without_mistakes(scenario: Scenario) -> Scenario {
    let careful = |setup| Setup {
        wrong_line_share: 0.0,
        unseen_shortage_share: 0.0,
        mistyped_count_share: 0.0,
        ..setup
    };
    Scenario { setup: scenario.setup.map(careful), ..scenario }
}

#[test]
fn without_mistakes_losses_or_late_paperwork_the_books_match_the_shelves_in_every_setup() {
    for (name, world) in SETUPS {
        let mut scenario = Scenario { loss_share: 0.0, prior_days: 0, ..without_mistakes(small(world)) };
        scenario.setup.as_mut().expect("it is a set-up").late_paperwork_share = 0.0;
        let accuracy =
            simulate(scenario, 1, &scenario.events(1), Policy::counting(Counts::Rotation)).accuracy;
        assert!(accuracy.counts > 0 && accuracy.wrong == 0, "{name}: {accuracy:?}");
    }
}

#[test]
fn better_informed_rankings_leave_fewer_wrong_units() {
    let scenario = small(SETUPS[1].1);
    let events = scenario.events(1);
    let wrong = [Counts::AllKnowing, Policy::recommended(scenario).counts, Counts::Nobody]
        .map(|counts| simulate(scenario, 1, &events, Policy::counting(counts)).accuracy.wrong);
    assert!(wrong[0] < wrong[1] && wrong[1] < wrong[2], "{wrong:?}");
}

#[test]
fn the_date_list_beats_rotation_and_a_recall_leaves_nothing_on_sale() {
    let range = crate::dates::Range { dated_rows: 40, daily_checks: 1, lives: (14.0, 60.0), days: 90 };
    let [listed, rotated] = [true, false].map(|follows_list| crate::dates::simulate(range, 1, follows_list));
    assert!(listed.expired_unit_days * 2 < rotated.expired_unit_days, "{listed:?} {rotated:?}");
    assert!(listed.escaped == 0 && 0 < listed.blocked && listed.blocked < listed.stock, "{listed:?}");
}
