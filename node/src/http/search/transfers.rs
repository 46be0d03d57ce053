//! The search of transfers and expected deliveries.

use std::slice::from_ref;

use holdfast_api::time::rfc3339;
use holdfast_api::{Problem, Transfer, TransferPage};
use holdfast_model::{Cause, Record, Reference, TransferFilter, TransferId, TransferView};
use holdfast_replica::{LedgerKey, ScanOrder};

use super::ledger::{keys_of, read_window, times_of};
use super::{CANDIDATES_PER_TURN, Search, Window};
use crate::http::App;
use crate::http::paging::await_scan_turn;
use crate::http::read_path::read_history;

/// Reads a page of the transfers that match `search` and `filter`.
///
/// # Errors
/// If the ledger or the archive cannot be read.
pub async fn search_transfers(
    app: &App,
    search: &Search,
    filter: &TransferFilter<'_>,
    shows_costs: bool,
) -> Result<TransferPage, Problem> {
    let page = search.page(app, |window| examine(app, search, filter, window)).await?;
    let cursors = page.items.iter().map(|(cursor, _)| *cursor).collect();
    let times = times_of(app, cursors).await?;
    let bodies = page.items.iter().zip(times).map(|((_, transfer), time)| {
        let mut body = Transfer::of(transfer, shows_costs);
        body.created_at = time.map(rfc3339);
        body
    });
    Ok(TransferPage::new(bodies.collect(), page.next))
}

async fn examine(
    app: &App,
    search: &Search,
    filter: &TransferFilter<'_>,
    mut window: Window,
) -> Result<(Window, Vec<(u64, TransferView)>), Problem> {
    let in_memory =
        app.replica().read(|it| it.candidate_transfers(filter, window.list_start(), window.capacity));
    window.shorten_to(&in_memory);
    let movements =
        if filter.includes_archived() { read_movements(app, filter, &mut window).await? } else { Vec::new() };
    let ids = window.ids(in_memory, movements.iter().filter_map(transfer_of));
    let mut found = Vec::new();
    for ids in ids.chunks(CANDIDATES_PER_TURN) {
        found.extend(read_history(app, |history| history.matching_transfers(ids, filter)).await?);
        await_scan_turn(app).await;
    }
    let mut from_ledger = app.references().get(app.replica(), &found).await?;
    found.retain_mut(|(cursor, transfer)| {
        let reference = &mut transfer.detail.tagged.reference;
        *reference = reference.take().or_else(|| from_ledger.remove(cursor));
        let fields = reference.iter().chain(&transfer.detail.supplier).map(Reference::as_str);
        filter.possible_reference.is_none_or(|wanted| reference.as_ref() == Some(wanted))
            && search.text.as_ref().is_none_or(|text| text.occurs_in(fields))
    });
    Ok((window, found))
}

/// The movements that created the transfers of `window`.
async fn read_movements(
    app: &App,
    filter: &TransferFilter<'_>,
    window: &mut Window,
) -> Result<Vec<Record>, Problem> {
    if let Some(reference) = filter.possible_reference {
        return read_window(app, &[LedgerKey::Reference(reference.clone())], window).await;
    }
    // The other end may be a warehouse that supplies the whole chain.
    let own_end = filter
        .to
        .into_iter()
        .chain(filter.from)
        .find(|end| filter.stores.is_none_or(|own| own.contains(end)));
    let keys = keys_of(own_end.map(from_ref).or(filter.stores), LedgerKey::NewTransfers);
    let mut movements = read_window(app, &keys, window).await?;
    // The cursor of an immediate transfer is its arrival, so the movement of its source can precede the window.
    let mut earlier = Window { cursors: 1..window.cursors.start, order: ScanOrder::NewestFirst, capacity: 1 };
    movements.extend(read_window(app, &keys, &mut earlier).await?);
    Ok(movements)
}

fn transfer_of(record: &Record) -> Option<TransferId> {
    let Cause::Transfer { transfer } = record.movement()?.cause else { return None };
    Some(transfer)
}
