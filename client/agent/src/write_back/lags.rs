//! Tells whether a row that has never agreed merely lags: whether the till has the balance without the centre's latest changes.

use std::collections::HashMap;

use futures_util::{StreamExt, TryStreamExt};
use holdfast_api::{Movement, Record};

use crate::app::App;
use crate::tills::write_back::BalanceKind;

/// More rows than this do not differ because of a few web orders, and each takes a request.
const MAX_ROWS: usize = 200;
const MAX_MOVEMENTS: usize = 50;

/// By item, what its last movement has changed, its last two, and so on. Store events are left out, because the till has them too.
pub type Lags = HashMap<String, Vec<i64>>;

/// Reads the lags of items, each up to the last movement that its balance includes. Without the link there are none.
pub async fn read(app: &App, rows: Vec<(String, u64)>, kind: BalanceKind) -> Result<Lags, String> {
    let mut lags = Lags::new();
    if rows.len() > MAX_ROWS || !app.is_online() {
        return Ok(lags);
    }
    for (item, last_seq) in rows {
        let Ok(id) = item.parse() else { continue };
        let history = app.client.history_in_pages(&app.config.store, &id, MAX_MOVEMENTS).take(MAX_MOVEMENTS);
        let records: Vec<Record> = history
            .try_collect()
            .await
            .map_err(|error| format!("cannot read the history of {item}: {error}"))?;
        let movements = records.iter().filter_map(|record| match record {
            Record::Movement(movement) if movement.seq <= last_seq => Some(movement),
            Record::Movement(_) | Record::Order(_) => None,
        });
        lags.insert(item, sums(&Vec::from_iter(movements), kind));
    }
    Ok(lags)
}

fn sums(newest_first: &[&Movement], kind: BalanceKind) -> Vec<i64> {
    let balance = |movement: &Movement| match kind {
        BalanceKind::OnHand => movement.on_hand,
        BalanceKind::Available => movement.available,
    };
    let central = newest_first.windows(2).filter(|pair| pair[0].event_id.is_none());
    let running = central.scan(0_i64, |sum, pair| {
        *sum = sum.saturating_add(balance(pair[0]) - balance(pair[1]));
        Some(*sum)
    });
    running.collect()
}
