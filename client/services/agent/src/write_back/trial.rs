//! `--try-write`: runs the statement on the till's database without changing its stock, and notes in the agent's directory that it has
//! passed. The preview and shadow mode write nothing, so they cannot tell whether a trigger or a grant forbids it.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use serde_json::json;
use xxhash_rust::xxh3::xxh3_128;

use super::comparison::{cell, till_name};
use super::files;
use super::rollback::{decimal, millionths};
use super::stock_table::TillStock;
use crate::tills::config::{Origin, Source};
use crate::tills::write_back::{StockTable, WriteBack};

/// The file in the agent's directory that has the [`fingerprint`] of the last trial, if that passed.
const PASSED_FILE: &str = "write-tested";
/// A sale can change a row between its reading and its trial, so several are tried.
const TRIED_ROWS: usize = 5;
/// One unit, in millionths.
const UNIT: i64 = 1_000_000;

/// Says that the write is untested, and what to do, unless it has passed as it is set up now. This call blocks.
pub fn untested(table: &StockTable, dir: &Path) -> Option<String> {
    let remedy = match fs::read_to_string(dir.join(PASSED_FILE)) {
        _ if table.statement.is_none() => "set its statement, and run holdfast-agent --try-write",
        Ok(passed) if passed == fingerprint(table) => return None,
        Ok(_) => "its statement, query or connection has changed, so run holdfast-agent --try-write again",
        Err(_) => "run holdfast-agent --try-write with the agent's --dir and --sources",
    };
    Some(format!("the write is untested: {remedy}"))
}

/// The hash of the settings that a trial depends on. It is storage format.
fn fingerprint(table: &StockTable) -> String {
    let address = if let Origin::Database(database) = &table.source.origin { database.address } else { 0 };
    format!("{:032x}\n", xxh3_128(json!([table.statement, table.query, address]).to_string().as_bytes()))
}

/// Returns the report of a trial that has passed. It takes no lock on the directory, so the agent can keep running.
pub async fn try_write(
    settings: Option<&WriteBack>,
    sources: &[Source],
    dir: &Path,
) -> Result<String, String> {
    let table = settings.and_then(|it| it.stock_table.as_ref()).filter(|table| table.statement.is_some());
    let table = table.ok_or("--try-write needs --sources with a [write_back] statement")?;
    let path = dir.join(PASSED_FILE);
    match run(table, sources).await {
        Ok(report) => {
            fs::create_dir_all(dir).map_err(|error| format!("cannot create {}: {error}", dir.display()))?;
            files::replace(&path, fingerprint(table).as_bytes())?;
            Ok(format!("write_back: the write has passed for the agent in {}\n  {report}\n", dir.display()))
        }
        Err(error) => {
            let kept = fs::remove_file(&path).err().filter(|error| error.kind() != ErrorKind::NotFound);
            let kept =
                kept.map(|error| format!("\nan earlier pass still counts: {}: {error}", path.display()));
            Err(format!("write_back: the write has not passed: {error}{}", kept.unwrap_or_default()))
        }
    }
}

async fn run(table: &StockTable, sources: &[Source]) -> Result<String, String> {
    let copies =
        tempfile::tempdir().map_err(|error| format!("cannot create a temporary directory: {error}"))?;
    let mut till = TillStock::new(table, copies.path());
    let stock = till.check().await?;
    let mut rows = Vec::from_iter(stock.iter().filter_map(|row| {
        let qty = cell(row, "qty").filter(|qty| qty.parse::<serde_json::Number>().is_ok())?;
        Some((row, till_name(row), millionths(&qty)?, qty)).filter(|(_, name, ..)| !name.is_empty())
    }));
    if rows.is_empty() {
        return Err("the till's stock has no row with an item and a quantity to try it on".to_owned());
    }
    // A trigger may forbid only one direction, and a row without stock cannot be lowered.
    rows.sort_by_key(|(_, _, units, _)| *units < UNIT);
    let irreversible = till.without_rollback(sources).await?;
    'rows: for (row, name, units, qty) in rows.into_iter().take(TRIED_ROWS) {
        let of_item = |error| format!("item {name}: {error}");
        if let Some(table) = &irreversible {
            if !till.try_balance(row, &qty).await.map_err(of_item)? {
                continue;
            }
            return Ok(format!(
                "{table} may not roll back, so item {name} was set to the {qty} that it had; \
                 a trigger that this user cannot see, and that forbids only changes, would go unnoticed"
            ));
        }
        let balances = Vec::from_iter(
            [units + UNIT].into_iter().chain((units >= UNIT).then_some(units - UNIT)).map(decimal),
        );
        for balance in &balances {
            if !till.try_balance(row, balance).await.map_err(of_item)? {
                continue 'rows;
            }
        }
        if till.try_statement(sources, row, &balances[0]).await? {
            return Ok(format!(
                "item {name} was set from {qty} to {}, and rolled back",
                balances.join(" and to ")
            ));
        }
    }
    Err("the statement matches no row; check its WHERE, and whether a trigger or row-level security skips the write".to_owned())
}
