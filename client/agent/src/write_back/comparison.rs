//! Compares the rows of a till's stock with the agent's balances.

use std::collections::HashMap;

use holdfast_sdk::model::to_decimal;

use crate::app::App;
use crate::link::Balance;
use crate::sources::units;
use crate::tills::config::Source;
use crate::tills::mapping::{Fields, field};
use crate::tills::write_back::BalanceKind;

/// The rounding error of a floating-point column that still counts as equal, in the item's smallest unit.
const ROUNDING_ERROR: f64 = 0.001;

pub struct ComparedRow {
    /// The row as the query has returned it.
    pub fields: Fields,
    pub item: String,
    pub finding: Finding,
}

#[derive(Debug, PartialEq)]
pub enum Finding {
    Agrees,
    /// `balance` is a decimal number in the till's unit.
    Differs {
        balance: String,
    },
    Skipped(String),
}

/// The quantity to write, or why there is none.
pub fn quantity(balance: &Balance, kind: BalanceKind) -> Result<i64, &'static str> {
    match kind {
        _ if balance.is_estimate => Err(
            "the balance is an estimate, because of a dead letter or a pending count, hand-over or sale with a reference",
        ),
        // This is also the row of a new product, whose first sale has created it without its stock.
        _ if balance.row.on_hand() < 0 => Err("on hand is negative in Holdfast; count the item"),
        BalanceKind::OnHand => Ok(balance.row.on_hand()),
        BalanceKind::Available => Ok(balance.row.available),
    }
}

pub fn cell(fields: &Fields, column: &str) -> Option<String> {
    field(fields, column)
        .map(|value| value.as_str().map_or_else(|| value.to_string(), |text| text.trim().to_owned()))
}

/// Leaves out untracked items and kits. This call blocks.
pub fn compare(
    app: &App,
    source: &Source,
    stock: Vec<Fields>,
    balances: &[Balance],
    kind: BalanceKind,
) -> Result<Vec<ComparedRow>, String> {
    let balances: HashMap<&str, &Balance> = balances.iter().map(|it| (it.item.as_str(), it)).collect();
    let (mut identified, mut rows_of_item) = (Vec::new(), HashMap::<String, usize>::new());
    for fields in stock {
        let (item, units_each) = match cell(&fields, "itemId") {
            Some(id) if balances.contains_key(id.as_str()) => (id, 1),
            _ => match identify(app, &fields).map_err(|error| error.to_string())? {
                Some(found) => found,
                None => continue,
            },
        };
        *rows_of_item.entry(item.clone()).or_default() += 1;
        identified.push((fields, item, units_each));
    }
    let find = |fields: &Fields, item: &str, units_each: u64| {
        let balance = balances.get(item).ok_or("Holdfast has no row for this item in this store")?;
        if rows_of_item[item] > 1 {
            let name = cell(fields, "itemId").or_else(|| cell(fields, "code")).unwrap_or_default();
            return Err(format!("the query returns several rows for this item; this one is {name}"));
        }
        if units_each > 1 {
            return Err("the code stands for a case of several units".to_owned());
        }
        let has_unit = balance.entry.as_ref().is_some_and(|entry| entry.unit.is_some());
        let decimals = if has_unit { units::decimals(app, source, item)? } else { 0 };
        Ok(compare_quantity(cell(fields, "qty").as_deref(), quantity(balance, kind)?, decimals))
    };
    let compared = |(fields, item, units_each): (Fields, String, u64)| {
        let finding = find(&fields, &item, units_each).unwrap_or_else(Finding::Skipped);
        ComparedRow { fields, item, finding }
    };
    Ok(identified.into_iter().map(compared).collect())
}

/// The item of a row and the units that its code stands for, unless the item has no stock of its own.
fn identify(app: &App, fields: &Fields) -> rusqlite::Result<Option<(String, u64)>> {
    let (id, view) = (cell(fields, "itemId"), app.view.lock());
    let text = id.clone().or_else(|| cell(fields, "code")).unwrap_or_default();
    let (item, units_each) = view.identify(&text, id.is_none(), None)?;
    let has_stock =
        view.catalog_item(&item)?.is_none_or(|entry| entry.tracked && entry.components.is_empty());
    Ok(has_stock.then_some((item, units_each.get())))
}

fn compare_quantity(stock: Option<&str>, balance: i64, decimals: u8) -> Finding {
    let Some(stock) = stock.and_then(|text| text.parse::<f64>().ok()).filter(|stock| stock.is_finite())
    else {
        return Finding::Skipped("the till's qty is not a number".to_owned());
    };
    let stock = stock * 10_f64.powi(decimals.into());
    if (stock - balance as f64).abs() < ROUNDING_ERROR {
        Finding::Agrees
    } else if decimals == 0 && (stock - stock.round()).abs() >= ROUNDING_ERROR {
        Finding::Skipped("the till counts fractions of this item; give it a unit in the catalog".to_owned())
    } else {
        Finding::Differs { balance: to_decimal(balance, decimals) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rounding_error_of_the_till_is_no_difference() {
        assert_eq!(compare_quantity(Some("2.6500000000000004"), 2650, 3), Finding::Agrees);
        assert_eq!(compare_quantity(Some("2.65"), 2649, 3), Finding::Differs { balance: "2.649".to_owned() });
    }

    #[test]
    fn grams_do_not_replace_kilograms_or_a_missing_quantity() {
        for stock in [Some("2.65"), Some("NaN"), None] {
            assert!(matches!(compare_quantity(stock, 2650, 0), Finding::Skipped(_)), "{stock:?}");
        }
    }
}
