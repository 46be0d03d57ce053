//! Handlers that issue and check feed tickets. The sync service relays the first, and authenticates tickets with the second.

use axum::extract::{Request, State};
use axum::http::HeaderValue;
use axum::http::header::CACHE_CONTROL;
use axum::http::request::Parts;
use axum::response::Response;
use holdfast_api::routes::{TicketCheckRoute, TicketRoute};
use holdfast_api::ticket::{self, NewFeedTicket};
use holdfast_api::{Identity, Problem};
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::RoleName;

use crate::auth::Principal;
use crate::http::App;
use crate::http::read_path::parse_query;
use crate::http::write::BufferedRequest;

/// The routes that issue and check feed tickets.
pub fn routes() -> Routes<App> {
    Routes::<App>::of(|TicketRoute::Issue| endpoint(issue))
        .merge(Routes::of(|TicketCheckRoute::Get| endpoint(check)))
}

async fn issue(State(app): State<App>, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, ticket::MAX_REQUEST_BYTES).await?;
    let wanted: NewFeedTicket = buffered.json()?;
    let issued = app.auth().issue_ticket(Principal::of(&buffered.parts), wanted)?;
    Ok(uncached(json(200, &issued)))
}

async fn check(State(app): State<App>, parts: Parts) -> HandlerResult {
    let params = parse_query(&parts.uri, &[ticket::PARAMETER, ticket::OPEN_STREAM])?;
    let text = params.text(ticket::PARAMETER).ok_or_else(|| malformed("the ticket parameter is missing"))?;
    let is_open_stream = params.boolean(ticket::OPEN_STREAM)?;
    let log = |refused: &Problem| app.auth().log_refusal(&parts, refused);
    let identity = if !app.auth().is_on() {
        Principal(None).describe()
    } else if is_open_stream {
        app.auth().check_stream_ticket(app.replica(), text).await.inspect_err(log)?;
        // An expired ticket from a proxy's log must not reveal whose it was.
        Identity::new(None, RoleName::Read.into(), Some(Vec::new()), None)
    } else {
        Principal(Some(app.auth().ticket_holder(app.replica(), text).await.inspect_err(log)?)).describe()
    };
    Ok(uncached(json(200, &identity)))
}

fn uncached(mut response: Response) -> Response {
    response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    response
}
