//! Handlers for `/catalog`: the names, barcodes and components of items.

use axum::extract::{Path, RawPathParams, Request, State};
use axum::http::Uri;
use holdfast_api::routes::CatalogRoute;
use holdfast_api::{
    CatalogItem, CatalogPage, CategoryList, ErrorCode, LabelLot, MAX_NAMED_ITEMS, NewScaleLabels, Problem,
    ScaleLabels, writes,
};
use holdfast_http::query::{Params, id};
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{
    CatalogFilter, CatalogRefusal, Code, FrozenCatalog, Inventory, ItemId, ItemName, MAX_METADATA_ENTRIES,
    Reference, Refusal, StoreId,
};
use holdfast_replica::Submitted;
use tokio::time::timeout;

use crate::auth::Principal;
use crate::blocking::blocking;
use crate::http::App;
use crate::http::paging::{await_scan_turn, page_response, read_page};
use crate::http::read_path::{await_consistency, choice, parse_query, parse_query_with_lists, search_text};
use crate::http::reply::{marked_if_replayed, outcome};
use crate::http::search::ItemSearch;
use crate::http::write::{BufferedRequest, execute, keyed, path_ids, today};

const LIST_PARAMETERS: &[&str] = &[
    "code",
    "q",
    "kits",
    "rowless",
    "storeId",
    "itemId",
    "category",
    "supplier",
    "attribute",
    "stopped",
    "contains",
    "uncataloged",
    "withOnHand",
    "after",
    "limit",
];

/// The items whose stock is summed under one lock. Each reads a row in every store.
const SUMS_PER_TURN: usize = 10;

/// The routes that read the catalog, and the writes that need a handler of their own.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        CatalogRoute::List => endpoint(list),
        CatalogRoute::Get => endpoint(entry),
        CatalogRoute::ScaleLabels => endpoint(scale_labels),
        CatalogRoute::Categories => endpoint(categories),
        CatalogRoute::OffSale => endpoint(super::off_sale::off_sale),
        CatalogRoute::MergePreview => endpoint(super::merge::preview),
        CatalogRoute::Orders => endpoint(super::ledger::item_orders),
        CatalogRoute::Launch => endpoint(super::off_sale::launch),
    })
    .with(writes::PUT_CATALOG_ITEM.access(), endpoint(put))
    .with(writes::DELETE_CATALOG_ITEM.access(), endpoint(delete))
    .with(writes::MERGE_ITEM.access(), endpoint(super::merge::merge))
    .with(writes::SET_SCALE_LABELS.access(), endpoint(set_scale_labels))
}

async fn list(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query_with_lists(&uri, LIST_PARAMETERS, &["itemId", "attribute"])?;
    let with_on_hand = params.boolean("withOnHand")?;
    let mut page = find(&app, &principal, &params).await?;
    if with_on_hand {
        let store = params.id::<StoreId>("storeId")?;
        let stores = principal.listed_stores(store.as_ref())?;
        for entries in page.items.chunks_mut(SUMS_PER_TURN) {
            app.replica().read(|inventory| {
                for entry in entries {
                    entry.on_hand = inventory.on_hand_in(stores, &entry.item_id);
                }
            });
            await_scan_turn(&app).await;
        }
    }
    if !principal.sees_costs() {
        page.items.iter_mut().for_each(CatalogItem::hide_cost);
    }
    let lines = |it: &CatalogItem| 1 + it.codes.len() + it.components.len() + it.cost_history.len();
    let lines = page.items.iter().map(lines).sum();
    page_response(&app, lines, || page).await
}

/// The conditions on an entry's category, supplier, attributes and stop-sale.
fn detail_filter(params: &Params) -> Result<Option<CatalogFilter>, Problem> {
    let mut filter = CatalogFilter::default();
    let text = |name| Ok::<_, Problem>(params.id::<Reference>(name)?.map(|text| text.to_string()));
    (filter.category, filter.supplier) = (text("category")?, text("supplier")?);
    filter.only_stopped = params.boolean("stopped")?;
    let pairs = params.ids::<String>("attribute")?;
    if pairs.len() > MAX_METADATA_ENTRIES {
        return Err(malformed(format!("attribute may be given at most {MAX_METADATA_ENTRIES} times")));
    }
    for pair in pairs {
        let (key, value) = pair
            .split_once('=')
            .ok_or_else(|| malformed(format!("attribute must look like size=M, got {pair:?}")))?;
        filter.attributes.push((key.to_owned(), value.to_owned()));
    }
    let is_set = filter.category.is_some()
        || filter.supplier.is_some()
        || filter.only_stopped
        || !filter.attributes.is_empty();
    Ok(is_set.then_some(filter))
}

async fn find(app: &App, principal: &Principal, params: &Params) -> Result<CatalogPage, Problem> {
    let (after, limit) = (params.number("after")?, params.limit()?);
    let code = params.id::<Code>("code")?;
    let words = params
        .id::<ItemName>("q")
        .map_err(|_| malformed("q must have 1 to 256 bytes, and no control characters"))?;
    let only_kits = choice(params, "kits", [("true", true), ("false", false)])?.unwrap_or(false);
    if code.is_some() && (words.is_some() || only_kits || after.is_some()) {
        return Err(malformed("code finds one item, so it cannot be combined with q, kits or after"));
    }
    let store = params.id::<StoreId>("storeId")?;
    if store.is_some() && (code.is_some() || words.is_some() || only_kits) {
        return Err(malformed("storeId cannot be combined with code, q or kits"));
    }
    let named = params.ids::<ItemId>("itemId")?;
    if !named.is_empty()
        && (store.is_some() || code.is_some() || words.is_some() || only_kits || after.is_some())
    {
        return Err(malformed("itemId cannot be combined with storeId, code, q, kits or after"));
    }
    let only_rowless = params.boolean("rowless")?;
    if only_rowless && (code.is_some() || store.is_some() || !named.is_empty()) {
        return Err(malformed("rowless cannot be combined with code, storeId or itemId"));
    }
    if named.len() > MAX_NAMED_ITEMS {
        return Err(malformed(format!("itemId may be given at most {MAX_NAMED_ITEMS} times")));
    }
    let details = detail_filter(params)?;
    if details.is_some() && (code.is_some() || store.is_some() || !named.is_empty()) {
        return Err(malformed(
            "category, supplier, attribute and stopped cannot be combined with code, storeId or itemId",
        ));
    }
    let items = ItemSearch {
        text: search_text(params)?,
        with_uncataloged: params.boolean("uncataloged")?,
        stores: principal.listed_stores(store.as_ref())?,
    };
    if items.with_uncataloged && code.is_some() {
        return Err(malformed("uncataloged cannot be combined with code"));
    }
    await_consistency(app, params).await?;
    if !named.is_empty() {
        let found =
            app.replica().read(|it| Vec::from_iter(named.iter().filter_map(|item| items.select(it, item))));
        return Ok(CatalogPage::new(found, None));
    }
    if let Some(store) = &store {
        let page = read_page(app, after, limit, |inventory, after, limit| {
            inventory.scan_store_items(store, after, limit, |item| items.select(inventory, item))
        })
        .await;
        return Ok(CatalogPage::new(page.items, page.next));
    }
    if let Some(code) = code {
        return Ok(by_code(app, &code, &items));
    }
    let needs_entry = details.is_some() || words.is_some() || only_kits || only_rowless;
    let mut filter = details.unwrap_or_default();
    (filter.words, filter.only_kits) = (words.map_or_default(|words| words.to_string()), only_kits);
    filter.only_rowless = only_rowless;
    filter.contains.clone_from(&items.text);
    let mut page = scan(app, move |catalog| search(catalog, &filter, after, limit)).await?;
    if items.with_uncataloged && !needs_entry && page.next.is_none() {
        items.append_uncataloged(app, &mut page, after, limit).await;
    }
    Ok(page)
}

fn by_code(app: &App, code: &Code, items: &ItemSearch<'_>) -> CatalogPage {
    let found = app.replica().read(|it| it.scan(code).filter(|(entry, _)| items.has_text(it, &entry.item)));
    let mut page = CatalogPage::new(found.iter().map(|(entry, _)| entry.into()).collect(), None);
    page.weight_required = matches!(found, Some((_, None)));
    page.label = code.lot().zip(found.as_ref()).map(|(lot, (entry, _))| {
        let is_recalled = lot
            .code
            .as_ref()
            .is_some_and(|code| app.replica().read(|it| it.stopped_lot(&entry.item, code).is_some()));
        LabelLot::new(&lot, is_recalled, today(app.replica()), entry.tagged.min_shelf_life_days)
    });
    page.code_qty = found.and_then(|(_, qty)| qty);
    page
}

/// A search may read the whole catalog. It works on a copy, and searches take turns on one blocking thread, so writes wait neither for
/// a lock nor for a core.
async fn scan<T: Send + 'static>(
    app: &App,
    read: impl FnOnce(&FrozenCatalog) -> T + Send + 'static,
) -> Result<T, Problem> {
    let turn = timeout(app.request_timeout(), app.catalog_search_turn().lock_owned()).await;
    let turn = turn
        .map_err(|_| Problem::new(ErrorCode::Overloaded, "too many catalog searches are waiting; retry"))?;
    let catalog = app.replica().read(Inventory::freeze_catalog);
    blocking(move || {
        let _turn = turn;
        read(&catalog)
    })
    .await
}

async fn categories(State(app): State<App>, uri: Uri) -> HandlerResult {
    await_consistency(&app, &parse_query(&uri, &[])?).await?;
    let list = scan(&app, |catalog| CategoryList::from(catalog.categories())).await?;
    page_response(&app, list.categories.len(), || list).await
}

fn search(catalog: &FrozenCatalog, filter: &CatalogFilter, after: Option<u64>, limit: usize) -> CatalogPage {
    let page = catalog.find(filter, after, limit);
    let mut page = CatalogPage::new(page.items.iter().map(CatalogItem::from).collect(), page.next);
    page.rowless_digest = filter.only_rowless.then(|| format!("{:032x}", catalog.rowless_digest));
    page
}

async fn entry(
    State(app): State<App>,
    principal: Principal,
    Path(item): Path<String>,
    uri: Uri,
) -> HandlerResult {
    let item: ItemId = id(&item)?;
    let params = parse_query(&uri, &[])?;
    await_consistency(&app, &params).await?;
    let found = app.replica().read(|inventory| inventory.catalog_item(&item));
    let entry = found.ok_or_else(|| Problem::from(&Refusal::from(CatalogRefusal::UnknownItem(item))))?;
    let mut body = CatalogItem::from(&entry);
    if !principal.sees_costs() {
        body.hide_cost();
    }
    Ok(json(200, &body))
}

async fn put(State(app): State<App>, path: RawPathParams, request: BufferedRequest) -> HandlerResult {
    let (item, entry) = request.decode(&writes::PUT_CATALOG_ITEM, path_ids(&path))?;
    let submission = request.submission(&writes::PUT_CATALOG_ITEM, item, entry)?;
    Ok(execute(&app, &request, submission, |submitted| outcome(&app, &submitted, false)).await)
}

/// The members of the body may be in the query instead.
async fn delete(State(app): State<App>, path: RawPathParams, request: Request) -> HandlerResult {
    const PARAMETERS: &[&str] = &["correction", "ifVersion"];
    let write = &writes::DELETE_CATALOG_ITEM;
    let request = BufferedRequest::read_with_query(&app, request, PARAMETERS).await?;
    let (item, mut body) = request.decode(write, path_ids(&path))?;
    let params = parse_query(&request.parts.uri, PARAMETERS)?;
    body.correction |= params.boolean("correction")?;
    body.if_version = params.number("ifVersion")?.or(body.if_version);
    let submission = keyed(body.into_command(item), write.route.label, &request.parts)?;
    Ok(execute(&app, &request, submission, |submitted| outcome(&app, &submitted, false)).await)
}

async fn scale_labels(State(app): State<App>, uri: Uri) -> HandlerResult {
    await_consistency(&app, &parse_query(&uri, &[])?).await?;
    Ok(json(200, &ScaleLabels::from(app.replica().read(|inventory| inventory.scale_labels().to_vec()))))
}

async fn set_scale_labels(State(app): State<App>, request: BufferedRequest) -> HandlerResult {
    let body: NewScaleLabels = request.json()?;
    let submission = request.submission(&writes::SET_SCALE_LABELS, (), body.clone())?;
    let respond = |submitted: Submitted| match &submitted.replies[0] {
        // The command's outcome does not repeat the rules.
        reply if reply.result.is_ok() => marked_if_replayed(json(200, &ScaleLabels::from(body.rules)), reply),
        _ => outcome(&app, &submitted, false),
    };
    Ok(execute(&app, &request, submission, respond).await)
}
