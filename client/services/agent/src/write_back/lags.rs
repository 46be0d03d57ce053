//! Reads in a row's history which of the centre's changes the till lacks.

use std::collections::HashMap;

use futures_util::{StreamExt, TryStreamExt};
use holdfast_api::{Movement, Record};

use crate::app::App;
use crate::tills::write_back::BalanceKind;

/// More rows than this do not differ because of a few web orders, and each takes a request.
pub const MAX_ROWS: usize = 200;
const MAX_MOVEMENTS: usize = 50;

/// By item, what its last movement has changed, its last two, and so on. Store events are left out, because the till has them too.
pub type Lags = HashMap<String, Vec<i64>>;

/// A row whose two sides are equal although the till has an unexplained change.
pub struct EqualRow {
    pub item: String,
    pub agreed_seq: u64,
    pub last_seq: u64,
}

/// Reads the lags of items that have never agreed, each up to the last movement that its balance includes. Without the link there are none.
pub async fn read(app: &App, rows: Vec<(String, u64)>, kind: BalanceKind) -> Result<Lags, String> {
    let mut lags = Lags::new();
    if rows.len() > MAX_ROWS || !app.is_online() {
        return Ok(lags);
    }
    for (item, last_seq) in rows {
        let movements = history(app, &item, last_seq).await?;
        let running = central_changes(&movements, kind).scan(0_i64, |sum, (_, change)| {
            *sum = sum.saturating_add(change);
            Some(*sum)
        });
        lags.insert(item, running.collect());
    }
    Ok(lags)
}

/// Tells for each row whether orders have moved its balance since it last agreed or was counted, so that it is equal by chance. Rows that
/// are left out must wait for a later round.
pub async fn coincidences(
    app: &App,
    rows: Vec<EqualRow>,
    kind: BalanceKind,
) -> Result<HashMap<String, bool>, String> {
    let mut found = HashMap::new();
    for row in rows.into_iter().take(if app.is_online() { MAX_ROWS } else { 0 }) {
        let movements = history(app, &row.item, row.last_seq).await?;
        let count = movements.iter().find(|movement| movement.kind == "COUNTED");
        let since = count.map_or(0, |count| count.seq).max(row.agreed_seq);
        let of_orders = central_changes(&movements, kind).filter(|(movement, _)| {
            movement.seq > since
                && matches!(movement.kind.as_str(), "RESERVED" | "CONFIRMED" | "RELEASED" | "EXPIRED")
        });
        let sum = of_orders.fold(0_i64, |sum, (_, change)| sum.saturating_add(change));
        found.insert(row.item, sum != 0);
    }
    Ok(found)
}

/// A row's latest movements up to `last_seq`, newest first.
pub async fn history(app: &App, item: &str, last_seq: u64) -> Result<Vec<Movement>, String> {
    let Ok(id) = item.parse() else { return Ok(Vec::new()) };
    let history = app.client.history_in_pages(&app.config.store, &id, MAX_MOVEMENTS).take(MAX_MOVEMENTS);
    let records: Vec<Record> =
        history.try_collect().await.map_err(|error| format!("cannot read the history of {item}: {error}"))?;
    let movements = records.into_iter().filter_map(|record| match record {
        Record::Movement(movement) if movement.seq <= last_seq => Some(movement),
        Record::Movement(_) | Record::Order(_) => None,
    });
    Ok(movements.collect())
}

/// The movements that are no store events, each with its change of the balance.
fn central_changes(newest_first: &[Movement], kind: BalanceKind) -> impl Iterator<Item = (&Movement, i64)> {
    let balance = move |movement: &Movement| match kind {
        BalanceKind::OnHand => movement.on_hand,
        BalanceKind::Available => movement.available,
    };
    let central = newest_first.windows(2).filter(|pair| pair[0].event_id.is_none());
    central.map(move |pair| (&pair[0], balance(&pair[0]) - balance(&pair[1])))
}
