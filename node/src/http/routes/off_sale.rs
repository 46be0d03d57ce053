//! Handlers that show what is off sale: stop-sales, launches, and the records of stores.

use axum::extract::{Path, State};
use axum::http::Uri;
use holdfast_api::{LaunchStatus, OffSale, Problem, StoreDirectory, StoreEntry, StoreOrder, StoreOrderPage};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json};
use holdfast_model::{
    CatalogRefusal, ItemId, OrderQuery, OrderSelection, Owner, Refusal, RerouteSearches, StoreId,
    TradingState,
};

use crate::auth::Principal;
use crate::http::App;
use crate::http::paging::{await_scan_turn, index_orders, page_response, read_page};
use crate::http::read_path::{await_consistency, parse_query};

pub async fn launch(State(app): State<App>, Path(item): Path<String>, uri: Uri) -> HandlerResult {
    let item: ItemId = id(&item)?;
    let params = parse_query(&uri, &["owner"])?;
    let owner = params.id::<Owner>("owner")?;
    await_consistency(&app, &params).await?;
    let now = app.replica().utc_now();
    let status = app.replica().read(|inventory| {
        inventory.is_known_item(&item).then(|| LaunchStatus::read(inventory, &item, owner.as_ref(), now))
    });
    let status = status.ok_or_else(|| Problem::from(&Refusal::from(CatalogRefusal::UnknownItem(item))))?;
    Ok(json(200, &status))
}

pub async fn off_sale(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    await_consistency(&app, &parse_query(&uri, &[])?).await?;
    let lists = app.replica().read(|inventory| OffSale::read(inventory, principal.stores()));
    page_response(
        &app,
        lists.item_ids.len() + lists.stores.len() + lists.upcoming.len() + lists.lots.len(),
        || lists,
    )
    .await
}

pub async fn directory(State(app): State<App>, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["after", "limit"])?;
    let (after, limit) = (params.id::<StoreId>("after")?, params.limit()?);
    await_consistency(&app, &params).await?;
    let page = app.replica().read(|inventory| {
        let (stores, has_more) = inventory.stocked_stores(None, after.as_ref(), limit);
        let entry =
            |(store, _): (StoreId, u64)| StoreEntry::new(store.clone(), inventory.store_record(&store));
        StoreDirectory::new(stores.into_iter().map(entry).collect(), has_more)
    });
    page_response(&app, page.stores.len(), || page).await
}

pub async fn open_orders(State(app): State<App>, Path(store): Path<String>, uri: Uri) -> HandlerResult {
    let store: StoreId = id(&store)?;
    let params = parse_query(&uri, &["after", "limit"])?;
    let (after, limit) = (params.number("after")?, params.limit()?);
    await_consistency(&app, &params).await?;
    let mut query = OrderQuery::default();
    (query.selection, query.stores) = (OrderSelection::Open, Some(std::slice::from_ref(&store)));
    index_orders(&app, &query).await;
    let page =
        read_page(&app, after, limit, |inventory, after, limit| inventory.scan_orders(&query, after, limit))
            .await;

    let is_closed = app.replica().read(|inventory| inventory.trading_state(&store)) == TradingState::Closed;
    let (mut orders, mut searches) = (Vec::new(), RerouteSearches::default());
    for order in &page.items {
        let mut reason = None;
        if is_closed {
            // Each reason may need a search of a large group.
            await_scan_turn(&app).await;
            reason =
                app.replica().read(|inventory| inventory.stay_reason(order.order, &store, &mut searches));
        }
        // An order without a reason has moved in the meantime.
        orders.extend((!is_closed || reason.is_some()).then(|| StoreOrder::new(order, &store, reason)));
    }
    page_response(&app, orders.len(), move || StoreOrderPage::new(orders, page.next)).await
}
