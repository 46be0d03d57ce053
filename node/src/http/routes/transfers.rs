//! Handlers for `/transfers`: goods in transit between stores, and expected deliveries from suppliers.

use axum::extract::{Path, Request, State};
use axum::http::Uri;
use holdfast_api::routes::TransferRoute;
use holdfast_api::{ErrorCode, Problem, Transfer, TransferPage, time, transfer_status_name};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{
    ItemId, Reference, Scan, StoreId, TransferFilter, TransferId, TransferStatus, TransferView,
};

use crate::auth::Principal;
use crate::http::App;
use crate::http::paging::{Page, cached_response, page_response, read_page};
use crate::http::read_path::{await_consistency, choice, parse_query, read_history};
use crate::http::search::{Search, search_transfers};

const STATUSES: [TransferStatus; 3] =
    [TransferStatus::Shipped, TransferStatus::Received, TransferStatus::Cancelled];

/// The most transfers that one page of a search by reference examines. Each can cost a read of the ledger.
const MAX_SEARCHED_TRANSFERS: usize = 4096;

/// The routes that list and read transfers.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        TransferRoute::List => endpoint(list),
        TransferRoute::Get => endpoint(transfer),
    })
}

async fn list(State(app): State<App>, principal: Principal, request: Request) -> HandlerResult {
    let (request, _) = request.into_parts();
    let params = parse_query(
        &request.uri,
        &[
            "storeId",
            "fromStoreId",
            "toStoreId",
            "source",
            "itemId",
            "status",
            "reference",
            "expectedBefore",
            "withReference",
            "contains",
            "order",
            "since",
            "until",
            "after",
            "limit",
        ],
    )?;
    let reference = params.id::<Reference>("reference")?;
    let (after, limit) = (params.number("after")?, params.limit()?);
    let (store, item) = (params.id::<StoreId>("storeId")?, params.id::<ItemId>("itemId")?);
    // These two may name any store: the caller's own stores are then on the other side.
    let (from, to) = (params.id::<StoreId>("fromStoreId")?, params.id::<StoreId>("toStoreId")?);
    let mut filter = TransferFilter::default();
    let [shipped, received, cancelled] = STATUSES.map(|status| (transfer_status_name(status), Some(status)));
    let status = choice(&params, "status", [shipped, received, cancelled, ("REQUESTED", None)])?;
    (filter.status, filter.requested) = (status.flatten(), status == Some(None));
    (filter.from, filter.to) = (from.as_ref(), to.as_ref());
    filter.from_supplier = choice(&params, "source", [("SUPPLIER", true), ("STORE", false)])?;
    (filter.stores, filter.item) = (principal.listed_stores(store.as_ref())?, item.as_ref());
    filter.expected_before =
        time::parse_member("expectedBefore", params.text("expectedBefore")).map_err(malformed)?;
    filter.possible_reference = reference.as_ref();
    let with_reference = params.boolean("withReference")?;
    let search = Search::parse(&params)?;
    let shows_costs = principal.sees_costs();
    await_consistency(&app, &params).await?;
    if let Some(search) = search {
        let page = Box::pin(search_transfers(&app, &search, &filter, shows_costs)).await?;
        return page_response(&app, page.transfers.len(), || page).await;
    }
    let respond = || transfer_page(&app, &filter, with_reference, after, limit, shows_costs);
    let Some(to) = &to else { return respond().await };
    let build = async {
        let validator = app.replica().read(|inventory| inventory.deliveries_validator(to));
        Ok((respond().await?, validator))
    };
    cached_response(&app, &request, Box::pin(build)).await
}

async fn transfer_page(
    app: &App,
    filter: &TransferFilter<'_>,
    with_reference: bool,
    after: Option<u64>,
    limit: usize,
    shows_costs: bool,
) -> HandlerResult {
    let page = if filter.possible_reference.is_some() || with_reference {
        page_with_references(app, filter, with_reference, after, limit).await?
    } else {
        read_page(app, after, limit, |inventory, after, limit| inventory.scan_transfers(filter, after, limit))
            .await
    };
    page_response(app, page.items.len(), move || {
        TransferPage::new(
            page.items.iter().map(|transfer| Transfer::of(transfer, shows_costs)).collect(),
            page.next,
        )
    })
    .await
}

/// Reads a page of the transfers that match `filter` and were created with its reference, if it has one. A reference from
/// before model version 8 is read from the movement that created its transfer. The page can be short, or empty, and still have a cursor.
async fn page_with_references(
    app: &App,
    filter: &TransferFilter<'_>,
    shows_references: bool,
    after: Option<u64>,
    limit: usize,
) -> Result<Page<TransferView, u64>, Problem> {
    let wanted = filter.possible_reference;
    let examined = if wanted.is_some() { MAX_SEARCHED_TRANSFERS } else { limit.min(MAX_SEARCHED_TRANSFERS) };
    let candidates = read_page(app, after, examined, |inventory, after, limit| {
        let Scan { items, resume, .. } = inventory.scan_transfers(filter, after, limit);
        Scan::new(items.into_iter().map(|(seq, transfer)| (seq, (seq, transfer))).collect(), resume)
    })
    .await;
    let mut from_ledger = app.references().get(app.replica(), &candidates.items).await?;
    let (mut items, mut last_match) = (Vec::with_capacity(candidates.items.len().min(limit)), None);
    for (seq, mut transfer) in candidates.items {
        let (kept, read) = (&mut transfer.detail.tagged.reference, from_ledger.remove(&seq));
        if wanted.is_some() && wanted != kept.as_ref() && wanted != read.as_ref() {
            continue;
        }
        if items.len() == limit {
            return Ok(Page { items, next: last_match });
        }
        if shows_references && read.is_some() {
            *kept = read;
        }
        items.push(transfer);
        last_match = Some(seq);
    }
    Ok(Page { items, next: candidates.next })
}

/// The bodies that `withReference=true` gives these transfers, each of which comes with its list cursor.
pub(super) async fn with_references(
    app: &App,
    transfers: Vec<(u64, TransferView)>,
) -> Result<Vec<Transfer>, Problem> {
    let mut from_ledger = app.references().get(app.replica(), &transfers).await?;
    let body = |(seq, mut transfer): (u64, TransferView)| {
        let kept = &mut transfer.detail.tagged.reference;
        *kept = kept.take().or(from_ledger.remove(&seq));
        Transfer::from(&transfer)
    };
    Ok(transfers.into_iter().map(body).collect())
}

async fn transfer(
    State(app): State<App>,
    principal: Principal,
    Path(transfer): Path<String>,
    uri: Uri,
) -> HandlerResult {
    let transfer: TransferId = id(&transfer)?;
    let params = parse_query(&uri, &[])?;
    await_consistency(&app, &params).await?;
    let found = read_history(&app, |history| history.transfer(transfer)).await?.ok_or_else(|| {
        Problem::new(ErrorCode::UnknownTransfer, format!("there is no transfer {transfer}"))
    })?;
    principal.may_see_transfer(&found)?;
    Ok(json(200, &Transfer::of(&found, principal.sees_costs())))
}
