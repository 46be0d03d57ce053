//! Compares the rows of a till's stock with the agent's balances.

use std::collections::HashMap;

use holdfast_sdk::model::{MAX_TOTAL, to_decimal};

use crate::app::App;
use crate::link::Balance;
use crate::sources::units;
use crate::tills::mapping::{Fields, field};
use crate::tills::row::zero_filled;
use crate::tills::write_back::{BalanceKind, WriteBack};

/// The rounding error of a floating-point column that still counts as equal, in the item's smallest unit.
const ROUNDING_ERROR: f64 = 0.001;

pub struct ComparedRow {
    /// The row as the query has returned it.
    pub fields: Fields,
    pub item: String,
    pub finding: Finding,
    /// The row's stock in the till's unit, with cases counted by their contents. NaN if it is no number.
    pub stock: f64,
    /// `None` unless this is the only row of an item with a balance, and has a whole number of its smallest unit.
    pub quantities: Option<Quantities>,
}

/// The two sides of a row, in the item's smallest unit.
#[derive(Debug, Clone, Copy)]
pub struct Quantities {
    pub till: i64,
    pub balance: i64,
    pub is_estimate: bool,
    /// The last movement that `balance` includes.
    pub last_seq: u64,
    /// The reserved units that `balance` leaves out.
    pub left_out: i64,
    /// The decimals with which the till counts the item.
    pub decimals: u8,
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
        _ => Ok(balance_of(balance, kind)),
    }
}

pub const fn balance_of(balance: &Balance, kind: BalanceKind) -> i64 {
    match kind {
        BalanceKind::OnHand => balance.row.on_hand(),
        BalanceKind::Available => balance.row.available,
    }
}

/// The id or code by which the till names a row.
pub fn till_name(fields: &Fields) -> String {
    cell(fields, "itemId").or_else(|| cell(fields, "code")).unwrap_or_default()
}

pub fn cell(fields: &Fields, column: &str) -> Option<String> {
    field(fields, column)
        .map(|value| value.as_str().map_or_else(|| value.to_string(), |text| text.trim().to_owned()))
}

/// Leaves out untracked items and kits. This call blocks.
pub fn compare(
    app: &App,
    settings: &WriteBack,
    stock: Vec<Fields>,
    balances: &[Balance],
) -> Result<Vec<ComparedRow>, String> {
    let Some(source) = settings.stock_table.as_ref().map(|table| &table.source) else {
        return Ok(Vec::new());
    };
    let kind = settings.balance;
    let balances: HashMap<&str, &Balance> = balances.iter().map(|it| (it.item.as_str(), it)).collect();
    let (mut identified, mut rows_of_item) = (Vec::new(), HashMap::<String, usize>::new());
    for fields in stock {
        let (item, units_each) = match cell(&fields, "itemId") {
            Some(id) if balances.contains_key(id.as_str()) && zero_filled(&fields, "itemId").is_none() => {
                (id, 1)
            }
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
            return Err(format!(
                "the query returns several rows for this item; this one is {}",
                till_name(fields)
            ));
        }
        if units_each > 1 {
            return Err("the code stands for a case of several units".to_owned());
        }
        let has_unit = balance.entry.as_ref().is_some_and(|entry| entry.unit.is_some());
        let decimals = if has_unit { units::decimals(app, source, item)? } else { 0 };
        Ok((*balance, decimals))
    };
    let compared = |(fields, item, units_each): (Fields, String, u64)| {
        let (found, text) = (find(&fields, &item, units_each), cell(&fields, "qty"));
        let stock =
            text.as_ref().and_then(|text| text.parse::<f64>().ok()).unwrap_or(f64::NAN) * units_each as f64;
        let quantities = found.as_ref().ok().and_then(|&(balance, decimals)| {
            let units = stock * 10_f64.powi(decimals.into());
            ((units - units.round()).abs() < ROUNDING_ERROR && units.abs() <= MAX_TOTAL as f64).then(|| {
                Quantities {
                    till: units.round() as i64,
                    balance: balance_of(balance, kind),
                    is_estimate: balance.is_estimate,
                    last_seq: balance.row.last_seq,
                    left_out: balance.row.on_hand() - balance_of(balance, kind),
                    decimals,
                }
            })
        });
        let finding = found.and_then(|(balance, decimals)| {
            Ok(compare_quantity(text.as_deref(), quantity(balance, kind)?, decimals))
        });
        ComparedRow { fields, item, finding: finding.unwrap_or_else(Finding::Skipped), stock, quantities }
    };
    Ok(identified.into_iter().map(compared).collect())
}

/// The item of a row and the units that its code stands for, unless the item has no stock of its own.
fn identify(app: &App, fields: &Fields) -> rusqlite::Result<Option<(String, u64)>> {
    let (is_code, name, view) = (cell(fields, "itemId").is_none(), till_name(fields), app.view.lock());
    let text = match zero_filled(fields, if is_code { "code" } else { "itemId" }) {
        Some(padded) => view.with_or_without_zeros(padded, is_code)?,
        None => &name,
    };
    let (item, units_each) = view.identify(text, is_code, None)?;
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
    } else if (stock - stock.round()).abs() >= ROUNDING_ERROR {
        Finding::Skipped(
            "the till counts fractions of this item; give it a unit with enough decimals".to_owned(),
        )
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
