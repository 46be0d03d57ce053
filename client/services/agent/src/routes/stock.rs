//! The routes that read stock from the view. Every quantity includes the pending events.

use std::collections::{BTreeMap, BTreeSet};

use axum::extract::{Path, Request, State};
use axum::http::Uri;
use holdfast_api::{Availability, AvailabilityQuery, ErrorCode, LabelLot, Problem, StopSale};
use holdfast_http::body::{json_object, read_body};
use holdfast_http::query::{Params, id};
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_sdk::model::{Code, ItemId, PairAvailability, StoreId, TradingState, Unit, UtcMillis};
use serde::Serialize;
use serde_json::json;

use super::{REQUEST_TIMEOUT, check_store, check_store_in_path, no_view, unreadable};
use crate::app::App;
use crate::storage::{LocalRow, StockRow, View};

/// The maximum size of a query for availability, in bytes. It is the same as on a node.
const MAX_QUERY_BYTES: usize = 4 << 20;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct RowBody {
    store_id: StoreId,
    item_id: String,
    #[serde(flatten)]
    row: StockRow,
    on_hand: i64,
    sellable: i64,
    oversold: bool,
    incoming: u64,
    pending_events: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    unit: Option<Unit>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    sale_stopped: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    stop_sale: Option<StopSale>,
    #[serde(skip_serializing_if = "Option::is_none")]
    label: Option<LabelLot>,
}

impl RowBody {
    fn new(store: &StoreId, local: LocalRow, label: Option<LabelLot>) -> Self {
        Self {
            store_id: store.clone(),
            on_hand: local.row.on_hand(),
            sellable: if local.stop_sale.is_some() { 0 } else { local.row.sellable() },
            oversold: local.row.is_oversold(),
            incoming: local.incoming(),
            pending_events: local.pending_events,
            unit: local.entry.and_then(|entry| entry.unit),
            sale_stopped: local.stop_sale.is_some(),
            stop_sale: local.stop_sale,
            item_id: local.item,
            row: local.row,
            label,
        }
    }
}

/// The position and the age of the rows in a response, and the state of their store.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ReadContext {
    seq: u64,
    cursor: String,
    lag_ms: u64,
    online: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    trading_state: Option<TradingState>,
}

#[derive(Serialize)]
struct Dated<T> {
    #[serde(flatten)]
    body: T,
    #[serde(flatten)]
    context: ReadContext,
}

async fn read<T: Send + 'static>(
    app: &App,
    find: impl FnOnce(&View) -> rusqlite::Result<T> + Send + 'static,
) -> Result<(T, ReadContext), Problem> {
    let (now_ms, online) = (app.clock.now_ms(), app.is_online());
    let found = app.with_view(move |view| {
        let Some((cursor, lag_ms)) = view.state().cursor.as_ref().zip(view.state().lag_ms(now_ms)) else {
            return Ok(None);
        };
        let trading_state = view.state().trading.unless_open(now_ms);
        Ok(Some((
            find(view)?,
            ReadContext { seq: cursor.seq, cursor: cursor.to_string(), lag_ms, online, trading_state },
        )))
    });
    found.await.map_err(unreadable)?.ok_or_else(no_view)
}

/// Reads one row by its item's id or barcode.
pub async fn row(
    State(app): State<App>,
    Path((store, text)): Path<(String, String)>,
    uri: Uri,
) -> HandlerResult {
    check_store_in_path(&app, &store)?;
    Params::of(&uri, &[])?;
    // A GS1 element string can have a control character, which no id has.
    let (text, is_code) = match id::<ItemId>(&text) {
        Ok(item) => (item.to_string(), false),
        Err(invalid) => (Code::new(&text).map_err(|_| invalid)?.to_string(), true),
    };
    let now_ms = app.clock.now_ms();
    let find = move |view: &View| {
        let (item, _) = view.identify(&text, is_code, None)?;
        let advice = match view.catalog_item(&item)? {
            Some(entry) if !entry.components.is_empty() => {
                "; it is a kit, so read it with POST /availability"
            }
            Some(entry) if !entry.tracked => "; it is untracked, so its events move nothing",
            _ => "",
        };
        Ok((view.row(&item)?, view.stop_sale(&item)?, view.label(&text, is_code, now_ms)?, item, advice))
    };
    let (((row, stop_sale, label, item, advice), context), store) =
        (read(&app, find).await?, &app.config.store);
    let Some(row) = row else {
        let mut problem =
            Problem::new(ErrorCode::UnknownItem, format!("not stocked: {store}/{item}{advice}"));
        // A till may sell what has no row, such as a kit.
        if let Some(stop) = stop_sale {
            problem.detail += &format!("; its sale is stopped: {}", stop.reason);
            problem = problem.with("saleStopped", true).with("stopSale", json!(stop));
        }
        if let Some(label) = label {
            problem = problem.with("label", json!(label));
        }
        return Err(problem
            .with("rows", json!([{"storeId": store, "itemId": item}]))
            .with("seq", context.seq)
            .with("cursor", context.cursor)
            .with("lagMs", context.lag_ms)
            .into());
    };
    Ok(json(200, &Dated { body: RowBody::new(store, row, label), context }))
}

pub async fn page(State(app): State<App>, Path(store): Path<String>, uri: Uri) -> HandlerResult {
    check_store_in_path(&app, &store)?;
    let params = Params::of(&uri, &["code", "prefix", "lowStock", "oversold", "after", "limit"])?;
    let (only_low, only_oversold) = (params.boolean("lowStock")?, params.boolean("oversold")?);
    let (code, prefix, limit) = (params.id::<Code>("code")?, params.prefix().into_owned(), params.limit()?);
    let after = params.id::<ItemId>("after")?.map_or_default(|item| item.to_string());
    if code.is_some() && (only_low || only_oversold || !prefix.is_empty() || !after.is_empty()) {
        return Err(malformed("code finds one row, so it cannot be combined with a filter or after").into());
    }
    let passes = move |LocalRow { row, stop_sale, .. }: &LocalRow| {
        (!only_low || (row.is_low() && stop_sale.is_none())) && (!only_oversold || row.is_oversold())
    };
    let now_ms = app.clock.now_ms();
    let find = move |view: &View| match code {
        Some(code) => {
            let row = view.row(&view.identify(code.as_str(), true, None)?.0)?;
            Ok((Vec::from_iter(row), view.label(code.as_str(), true, now_ms)?))
        }
        None => Ok((view.rows(&prefix, &after, limit + 1, passes)?, None)),
    };
    let (((mut rows, label), context), store) = (read(&app, find).await?, &app.config.store);
    let next = (rows.len() > limit).then(|| rows[limit - 1].item.clone());
    rows.truncate(limit);

    #[derive(Serialize)]
    #[serde(rename_all = "camelCase")]
    struct Page<'a> {
        store_id: &'a StoreId,
        rows: Vec<RowBody>,
        next: Option<String>,
        #[serde(skip_serializing_if = "Option::is_none")]
        label: Option<LabelLot>,
    }
    let rows = rows.into_iter().map(|row| RowBody::new(store, row, None)).collect();
    Ok(json(200, &Dated { body: Page { store_id: store, rows, next, label }, context }))
}

/// Reads many items, each named by its id or its barcode.
pub async fn availability(State(app): State<App>, request: Request) -> HandlerResult {
    let (parts, body) = request.into_parts();
    Params::of(&parts.uri, &[])?;
    let (body, _permit) = read_body(&app.bodies, body, MAX_QUERY_BYTES, REQUEST_TIMEOUT).await?;
    let query: AvailabilityQuery = json_object(&parts.headers, &body)?;
    if query.group_id.is_some() {
        let detail = format!("this agent serves only store {}; name it in storeIds", app.config.store);
        return Err(Problem::new(ErrorCode::Forbidden, detail).into());
    }
    let now_ms = app.clock.now_ms();
    let due = query.accepted_times(UtcMillis(now_ms))?;
    let (items, stores) = query.resolve(|_| None)?;
    stores.iter().try_for_each(|store| check_store(&app, store))?;
    let find = move |view: &View| {
        let of_row = |item: &str| {
            rusqlite::Result::Ok(view.row(item)?.map(|LocalRow { row, transfers, .. }| {
                PairAvailability::new(row.sellable(), row.on_hand(), transfers.into_iter())
                    .accepting(due.as_ref().filter(|_| !row.retired))
            }))
        };
        let (mut stopped, mut labels) = (BTreeSet::new(), BTreeMap::new());
        let of_item = |named: &ItemId| {
            let (item, _) = view.identify(named.as_str(), false, None)?;
            stopped.extend(view.stop_sale(&item)?.map(|_| named.clone()));
            labels.extend(view.label(named.as_str(), false, now_ms)?.map(|label| (named.to_string(), label)));
            let parts = view.limiting_parts(item.clone())?;
            if parts[0].0 == item {
                return of_row(&item);
            }
            let parts = parts.iter().map(|(part, per)| Ok((of_row(part)?, *per)));
            Ok(PairAvailability::of_kit(parts.collect::<rusqlite::Result<Vec<_>>>()?.into_iter()))
        };
        let pairs = items.iter().map(of_item).collect::<rusqlite::Result<Vec<_>>>()?;
        Ok((items, pairs, stopped, labels))
    };
    let ((items, pairs, stopped, labels), context) = read(&app, find).await?;
    let not_open = BTreeMap::from_iter(context.trading_state.map(|state| (app.config.store.clone(), state)));
    let mut availability =
        Availability::of(context.seq, items, &stores, pairs).with_off_sale(&stopped, &not_open);
    availability.lag_ms = Some(context.lag_ms);
    if labels.is_empty() {
        return Ok(json(200, &availability));
    }
    // Only an agent takes barcodes here, so the API's type has no such member.
    let mut body = json!(availability);
    for item in body["items"].as_array_mut().into_iter().flatten() {
        if let Some(label) = item["itemId"].as_str().and_then(|named| labels.get(named)) {
            item["label"] = json!(label);
        }
    }
    Ok(json(200, &body))
}
