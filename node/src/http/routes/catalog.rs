//! Handlers for `/catalog`: the names, barcodes and components of items.

use axum::extract::{Path, Request, State};
use axum::http::Uri;
use axum::http::header::CONTENT_LENGTH;
use holdfast_api::routes::{CatalogRoute, MergePreviewRoute};
use holdfast_api::{
    CatalogDeletion, CatalogEntry, CatalogItem, CatalogPage, ErrorCode, MAX_NAMED_ITEMS, NewScaleLabels,
    Problem, ScaleLabels,
};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{CatalogFilter, CatalogRefusal, Code, ItemId, ItemName, Refusal, StoreId, VERSION_9};
use tokio::time::timeout;

use crate::auth::Principal;
use crate::blocking::blocking;
use crate::http::App;
use crate::http::paging::{page_response, read_page};
use crate::http::read_path::{await_consistency, choice, parse_query, parse_query_with_lists};
use crate::http::write::{BufferedRequest, MAX_BODY_BYTES, execute, keyed};

/// The routes that search, read, put and delete catalog entries.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        CatalogRoute::List => endpoint(list),
        CatalogRoute::Get => endpoint(entry),
        CatalogRoute::Put => endpoint(put),
        CatalogRoute::Merge => endpoint(super::merge::merge),
        CatalogRoute::Delete => endpoint(delete),
        CatalogRoute::ScaleLabels => endpoint(scale_labels),
        CatalogRoute::SetScaleLabels => endpoint(set_scale_labels),
    })
    .merge(Routes::of(|MergePreviewRoute::Get| endpoint(super::merge::preview)))
}

async fn list(State(app): State<App>, principal: Principal, uri: Uri) -> HandlerResult {
    let params = parse_query_with_lists(
        &uri,
        &["code", "q", "kits", "rowless", "storeId", "itemId", "after", "limit"],
        &["itemId"],
    )?;
    let (after, limit) = (params.number("after")?, params.limit()?);
    let code = params.id::<Code>("code")?;
    let words = params
        .id::<ItemName>("q")
        .map_err(|_| malformed("q must have 1 to 256 bytes, and no control characters"))?;
    let only_kits = choice(&params, "kits", [("true", true), ("false", false)])?.unwrap_or(false);
    if code.is_some() && (words.is_some() || only_kits || after.is_some()) {
        return Err(malformed("code finds one item, so it cannot be combined with q, kits or after").into());
    }
    let store = params.id::<StoreId>("storeId")?;
    if store.is_some() && (code.is_some() || words.is_some() || only_kits) {
        return Err(malformed("storeId cannot be combined with code, q or kits").into());
    }
    let named = params.ids::<ItemId>("itemId")?;
    if !named.is_empty()
        && (store.is_some() || code.is_some() || words.is_some() || only_kits || after.is_some())
    {
        return Err(malformed("itemId cannot be combined with storeId, code, q, kits or after").into());
    }
    let only_rowless = params.boolean("rowless")?;
    if only_rowless && (code.is_some() || store.is_some() || !named.is_empty()) {
        return Err(malformed("rowless cannot be combined with code, storeId or itemId").into());
    }
    if named.len() > MAX_NAMED_ITEMS {
        return Err(malformed(format!("itemId may be given at most {MAX_NAMED_ITEMS} times")).into());
    }
    principal.may_see_stores(store.as_slice())?;
    await_consistency(&app, &params).await?;
    if !named.is_empty() {
        let found =
            app.replica().read(|it| Vec::from_iter(named.iter().filter_map(|item| it.catalog_item(item))));
        return Ok(json(200, &CatalogPage::new(found.iter().map(CatalogItem::from).collect(), None)));
    }
    if let Some(store) = store {
        let page = read_page(&app, after, limit, |inventory, after, limit| {
            inventory.scan_store_catalog(&store, after, limit)
        })
        .await;
        let lines = page.items.iter().map(|it| 1 + it.codes.len() + it.components.len()).sum();
        return page_response(&app, lines, move || {
            CatalogPage::new(page.items.iter().map(CatalogItem::from).collect(), page.next)
        })
        .await;
    }
    if let Some(code) = code {
        return Ok(json(200, &by_code(&app, &code)));
    }
    let mut filter = CatalogFilter::default();
    (filter.words, filter.only_kits) = (words.map(|words| words.to_string()).unwrap_or_default(), only_kits);
    filter.only_rowless = only_rowless;
    let page = search(&app, filter, after, limit).await?;
    let lines = page.items.iter().map(|it| 1 + it.codes.len() + it.components.len()).sum();
    page_response(&app, lines, || page).await
}

fn by_code(app: &App, code: &Code) -> CatalogPage {
    let found = app.replica().read(|inventory| inventory.scan(code));
    let mut page = CatalogPage::new(found.iter().map(|(entry, _)| entry.into()).collect(), None);
    page.weight_required = matches!(found, Some((_, None)));
    page.code_qty = found.and_then(|(_, qty)| qty);
    page
}

/// A search may read the whole catalog. It works on a copy, and searches take turns on one blocking thread, so writes wait neither for
/// a lock nor for a core.
async fn search(
    app: &App,
    filter: CatalogFilter,
    after: Option<u64>,
    limit: usize,
) -> Result<CatalogPage, Problem> {
    let turn = timeout(app.request_timeout(), app.catalog_search_turn().lock_owned()).await;
    let turn = turn
        .map_err(|_| Problem::new(ErrorCode::Overloaded, "too many catalog searches are waiting; retry"))?;
    let (catalog, version) =
        app.replica().read(|inventory| (inventory.freeze_catalog(), inventory.model_version()));
    blocking(move || {
        let (_turn, page) = (turn, catalog.find(&filter, after, limit));
        let mut page = CatalogPage::new(page.items.iter().map(CatalogItem::from).collect(), page.next);
        page.kits_digest = filter.only_kits.then(|| format!("{:032x}", catalog.kits_digest));
        if filter.only_rowless {
            // Before version 9, an untracked component limits its kit like any other. The raise must therefore change the digest.
            page.items.retain(|entry| {
                version >= VERSION_9 || !entry.components.is_empty() || entry.merged_into.is_some()
            });
            page.rowless_digest = Some(format!("{:032x}", catalog.rowless_digest ^ u128::from(version)));
        }
        page
    })
    .await
}

async fn entry(State(app): State<App>, Path(item): Path<String>, uri: Uri) -> HandlerResult {
    let item: ItemId = id(&item)?;
    let params = parse_query(&uri, &[])?;
    await_consistency(&app, &params).await?;
    let found = app.replica().read(|inventory| inventory.catalog_item(&item));
    let entry = found.ok_or_else(|| Problem::from(&Refusal::from(CatalogRefusal::UnknownItem(item))))?;
    Ok(json(200, &CatalogItem::from(&entry)))
}

async fn put(State(app): State<App>, Path(item): Path<String>, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let item = id(&item)?;
    // Other routes read no body as `{}`, which here would erase the entry.
    if buffered.body.trim_ascii().is_empty() {
        return Err(malformed(
            "the body is missing; send {} for an entry without a name, codes or components",
        )
        .into());
    }
    let body: CatalogEntry = buffered.json()?;
    let request = keyed(body.into_command(item), "catalog", &buffered.parts)?;
    Ok(execute(&app, &buffered, request, false).await)
}

async fn delete(State(app): State<App>, Path(item): Path<String>, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let item = id(&item)?;
    let mut body: CatalogDeletion = buffered.json()?;
    // Released clients may send any other query, which is ignored.
    if buffered
        .parts
        .uri
        .query()
        .is_some_and(|query| query.contains("correction") || query.contains("ifVersion"))
    {
        let params = parse_query(&buffered.parts.uri, &["correction", "ifVersion"])?;
        body.correction |= params.boolean("correction")?;
        body.if_version = params.number("ifVersion")?.or(body.if_version);
    }
    let request = keyed(body.into_command(item), "catalog/delete", &buffered.parts)?;
    Ok(execute(&app, &buffered, request, false).await)
}

async fn scale_labels(State(app): State<App>, uri: Uri) -> HandlerResult {
    await_consistency(&app, &parse_query(&uri, &[])?).await?;
    Ok(json(200, &ScaleLabels::from(app.replica().read(|inventory| inventory.scale_labels().to_vec()))))
}

async fn set_scale_labels(State(app): State<App>, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let body: NewScaleLabels = buffered.json()?;
    let request = keyed(body.clone().into_command(), "scale-labels", &buffered.parts)?;
    let mut response = execute(&app, &buffered, request, false).await;
    // The command's outcome does not repeat the rules.
    if response.status().is_success() {
        response.headers_mut().remove(CONTENT_LENGTH);
        *response.body_mut() = json(200, &ScaleLabels::from(body.rules)).into_body();
    }
    Ok(response)
}
