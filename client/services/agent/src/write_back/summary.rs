//! Sums up a round for the centre: how many items differ between the till and the cluster, and which differ most.

use std::collections::{BTreeMap, HashMap, HashSet};

use holdfast_api::{TillComparison, TillDifference};
use holdfast_sdk::model::{MAX_LISTED_DIFFERENCES, Reference, to_decimal};

use super::baseline::Arrival;
use super::comparison::{ComparedRow, Finding, balance_of};
use super::memory::Activity;
use crate::link::Balance;
use crate::tills::row::single_line;
use crate::tills::write_back::BalanceKind;

/// Less than the smallest unit of any item.
const TOLERANCE: f64 = 5e-7;

/// The two sides of an item, in the till's unit.
#[derive(Default)]
struct Sides {
    /// The sum of the till's rows, if it has any.
    till: Option<f64>,
    balance: Option<f64>,
}

impl Sides {
    fn gap(&self) -> f64 {
        let gap = (self.till.unwrap_or(0.0) - self.balance.unwrap_or(0.0)).abs();
        if gap.is_nan() { f64::INFINITY } else { gap }
    }
}

/// A row differs for a moment after each sale, so it counts only from the second round in which it does.
#[derive(Default)]
pub struct Summary {
    /// The items that differed when they were last at rest, each with whether it counted. `None` before the first round.
    differing: Option<HashMap<String, bool>>,
}

impl Summary {
    pub fn of_round(
        &mut self,
        rows: &[ComparedRow],
        balances: &[Balance],
        kind: BalanceKind,
        activities: &HashMap<String, Activity>,
    ) -> TillComparison {
        let items = sides(rows, balances, kind);
        let agreeing: HashSet<&str> =
            rows.iter().filter(|it| it.finding == Finding::Agrees).map(|it| it.item.as_str()).collect();
        let (before, mut differing, mut counted) = (self.differing.take(), HashMap::new(), Vec::new());
        for (&item, sides) in &items {
            let last = before.as_ref().and_then(|before| before.get(item).copied());
            let is_at_rest = activities.get(item).is_none_or(|it| it.arrival == Arrival::BeforeStock);
            let counts = match (agreeing.contains(item) || sides.gap() < TOLERANCE, is_at_rest) {
                (true, true) => None,
                (false, true) => Some(last.is_some() || before.is_none()),
                (is_equal, false) => last.map(|counted| counted && !is_equal),
            };
            differing.extend(counts.map(|counts| (item.to_owned(), counts)));
            counted.extend((counts == Some(true)).then_some((item, sides)));
        }
        self.differing = Some(differing);
        counted.sort_by(|(_, one), (_, other)| other.gap().total_cmp(&one.gap()));
        let mut comparison = TillComparison::default();
        comparison.rows = items.len() as u64;
        comparison.differing_rows = counted.len() as u64;
        comparison.largest.extend(counted.into_iter().take(MAX_LISTED_DIFFERENCES).filter_map(difference));
        comparison
    }
}

fn sides<'a>(
    rows: &'a [ComparedRow],
    balances: &'a [Balance],
    kind: BalanceKind,
) -> BTreeMap<&'a str, Sides> {
    let (mut items, mut till_decimals) = (BTreeMap::<&str, Sides>::new(), HashMap::new());
    for row in rows {
        *items.entry(&row.item).or_default().till.get_or_insert(0.0) += row.stock;
        till_decimals.extend(row.quantities.map(|it| (row.item.as_str(), it.decimals)));
    }
    for balance in balances {
        let decimals =
            till_decimals.get(balance.item.as_str()).copied().unwrap_or_else(|| balance.decimals());
        items.entry(&balance.item).or_default().balance =
            to_decimal(balance_of(balance, kind), decimals).parse().ok();
    }
    items
}

fn difference((item, sides): (&str, &Sides)) -> Option<TillDifference> {
    let text = |number: Option<f64>| Reference::new(((number? * 1e6).round() / 1e6).to_string()).ok();
    let item = Reference::new(single_line(item).unwrap_or_else(|| "(no id)".to_owned())).ok()?;
    Some(TillDifference::new(item, text(sides.till), text(sides.balance)))
}
