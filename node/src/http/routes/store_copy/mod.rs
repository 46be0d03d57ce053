//! `GET /feed?copy=` loads one store's data onto a device and keeps it current.
//!
//! The stream sends current records instead of their history. It notes the ledger's position, sends each list page by page, and then
//! reads the ledger from that position to learn which records to send again. It keeps no snapshot, and everything that it needs to
//! continue is in the token of each line. `copier` decides what to send, without I/O, `stream` decides when, and `body` sends it.
//! A device that is far behind skips most of the ledger: see `catch_up`.

mod body;
mod catch_up;
mod copier;
mod position;
mod stream;
#[cfg(test)]
mod tests;
mod touched;

use axum::body::Body;
use axum::http::{HeaderMap, Uri};
use holdfast_api::{Cursor, ErrorCode, Problem};
use holdfast_http::response::malformed;
use holdfast_model::Inventory;

use self::copier::Copier;
use self::position::{List, Load, Position, Selection};
use self::stream::CopyStream;
use crate::auth::Principal;
use crate::errors::of_read_error;
use crate::http::App;
use crate::http::read_path::parse_query;

/// Opens the stream. The route's access rule has checked the caller's role and store.
pub async fn open(app: App, principal: Principal, uri: &Uri, headers: HeaderMap) -> Result<Body, Problem> {
    let params = parse_query(uri, &["storeId", "copy", "resume", "after"])?;
    if params.text("consistency").is_some() {
        return Err(malformed("copy cannot be combined with consistency"));
    }
    let store = params.id("storeId")?.ok_or_else(|| malformed("copy needs a storeId"))?;
    let selection = Selection::new(store, params.text("copy").unwrap_or_default())?;
    let resumed = params.text("resume").map(|token| Position::of_token(token, &selection)).transpose()?;
    let rows_at = params.id::<Cursor>("after")?;
    if resumed.is_some() && rows_at.is_some() {
        return Err(malformed("resume cannot be combined with after"));
    }
    let (slot, epoch) = (app.feed().admit()?, app.feed().epoch()?);
    let cursor = resumed.as_ref().map(|position| &position.cursor).or(rows_at.as_ref());
    let after = app.feed().start(cursor.cloned(), &epoch, app.request_timeout()).await?;
    if cursor.is_some() {
        // The device's records can be newer than its cursor, and a lagging node would replace them with older ones.
        app.replica().read_barrier(app.request_timeout()).await.map_err(|error| of_read_error(&error))?;
    }
    app.replica().compare_clocks().await;
    let catalog_revision = app.replica().read(Inventory::catalog_revision);
    let position = resumed.unwrap_or_else(|| Position {
        cursor: Cursor::new(epoch, after.0),
        catalog_revision,
        stocktakes: None,
        load: Load::after(rows_at.map(|_| List::Rows), &selection),
    });
    if position.catalog_revision > catalog_revision {
        let ahead =
            Problem::new(ErrorCode::CursorAhead, "the token is ahead of the catalog: load a new copy");
        return Err(ahead.with("lastSeq", app.replica().applied_seq().0));
    }
    Ok(CopyStream::new(app, (principal, headers), Copier::new(selection, position), slot).into_body())
}
