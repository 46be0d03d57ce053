//! Handlers for `/groups`: the ordered lists of stores that availability reads and sourced lines refer to.

use axum::extract::{Path, State};
use axum::http::Uri;
use holdfast_api::routes::GroupRoute;
use holdfast_api::{Group, GroupPage, Problem};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{GroupId, GroupView, Refusal};

use crate::auth::Principal;
use crate::http::App;
use crate::http::paging::page_response;
use crate::http::read_path::{await_consistency, parse_query};

/// A page ends early once its groups have this many stores, because copying them blocks `apply`.
const MAX_PAGE_STORES: usize = 100_000;

/// The routes that list and read groups.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        GroupRoute::List => endpoint(list),
        GroupRoute::Get => endpoint(group),
    })
}

async fn list(State(app): State<App>, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &["after", "limit"])?;
    let (after, limit) = (params.id::<GroupId>("after")?, params.limit()?);
    await_consistency(&app, &params).await?;
    let page = app.replica().read(|inventory| first_page(inventory.groups(after.as_ref()), limit));
    page_response(&app, page.groups.iter().map(|group| group.store_ids.len()).sum(), || page).await
}

fn first_page(views: impl Iterator<Item = GroupView>, limit: usize) -> GroupPage {
    let (mut groups, mut stores) = (Vec::<Group>::new(), 0);
    for view in views {
        if groups.len() == limit || stores >= MAX_PAGE_STORES {
            let next = groups.last().map(|last| last.group_id.clone());
            return GroupPage::new(groups, next);
        }
        stores += view.stores.len();
        groups.push(view.into());
    }
    GroupPage::new(groups, None)
}

async fn group(
    State(app): State<App>,
    principal: Principal,
    Path(group): Path<String>,
    uri: Uri,
) -> HandlerResult {
    let group: GroupId = id(&group)?;
    let params = parse_query(&uri, &[])?;
    await_consistency(&app, &params).await?;
    let found = app.replica().read(|inventory| inventory.group_view(&group));
    let view = found.ok_or_else(|| Problem::from(&Refusal::UnknownGroup { group }))?;
    principal.may_see_stores(&view.stores)?;
    Ok(json(200, &Group::from(view)))
}
