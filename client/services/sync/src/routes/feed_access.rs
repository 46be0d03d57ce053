//! Tells `feed` when the API key behind an open stream has been revoked or its secret has expired. As on a node, a stream outlives a
//! JWT or a ticket, because those last only minutes. It also continues while the cluster is unavailable.

use std::future::pending;
use std::time::Duration;

use axum::http::header::AUTHORIZATION;
use axum::http::{HeaderMap, HeaderValue, Uri};
use holdfast_api::routes::{TicketCheckRoute, ViewRoute};
use holdfast_api::{ErrorCode, Identity, Problem, ticket};
use holdfast_sdk::{Client, Error, Relay};
use holdfast_service::successful_body;

/// How often a stream's key is checked. The streams of 5,000 stores then cost the cluster 500 reads a second.
const CHECK_INTERVAL: Duration = Duration::from_secs(10);

/// Resolves to the cluster's refusal once it no longer accepts the key of a request. `caller` is `None` without authentication.
pub async fn refusal(client: Client, caller: Option<Identity>, headers: HeaderMap, uri: Uri) -> Problem {
    let ticket = ticket::find(ViewRoute::Feed.access(), uri.query());
    let header = headers.get(AUTHORIZATION);
    if caller.is_none() || (ticket.is_none() && header.is_some_and(is_jwt)) {
        return pending().await;
    }
    loop {
        tokio::time::sleep(CHECK_INTERVAL).await;
        let checked = match ticket {
            Some(text) => check_ticket(&client, text).await,
            None => client.on_behalf(header).identity().await.map(drop),
        };
        if let Err(Error::Refused(problem)) = checked
            && problem.code == ErrorCode::Unauthenticated
        {
            return *problem;
        }
    }
}

async fn check_ticket(client: &Client, text: &str) -> Result<(), Error> {
    let route = TicketCheckRoute::Get.access().path;
    let path = format!("{route}?{}={text}&{}=true", ticket::PARAMETER, ticket::OPEN_STREAM);
    successful_body(client.on_behalf(None).relay(&Relay::get(path, CHECK_INTERVAL)).await?).map(drop)
}

/// A JWT has three parts, of which the first is a JSON object in base64.
fn is_jwt(header: &HeaderValue) -> bool {
    header.to_str().is_ok_and(|text| text.contains(" eyJ") && text.matches('.').count() == 2)
}
