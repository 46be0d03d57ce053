//! Handlers for `/transfers`: goods in transit between stores.

use axum::extract::{Path, Request, State};
use axum::http::Uri;
use holdfast_api::routes::TransferRoute;
use holdfast_api::{Cancel, Close, ErrorCode, NewTransfer, Problem, ReceiveTransfer, Transfer};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{Command, TransferId};
use serde::de::DeserializeOwned;

use crate::auth::{Principal, may_see};
use crate::http::App;
use crate::http::read_path::{await_consistency, parse_query};
use crate::http::write_path::{BufferedRequest, MAX_BODY_BYTES, execute, keyed};

/// The routes that create, read, receive, close and cancel stock transfers.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        TransferRoute::Create => endpoint(new_transfer),
        TransferRoute::Get => endpoint(transfer),
        TransferRoute::Receive => endpoint(receive),
        TransferRoute::Close => endpoint(close),
        TransferRoute::Cancel => endpoint(cancel),
    })
}

async fn new_transfer(State(app): State<App>, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let body: NewTransfer = buffered.json()?;
    let request = keyed(body.into_command(), "transfers", &buffered.parts)?;
    Ok(execute(&app, &buffered, request, true).await)
}

async fn transfer(
    State(app): State<App>,
    asker: Principal,
    Path(transfer): Path<String>,
    uri: Uri,
) -> HandlerResult {
    let transfer: TransferId = id(&transfer)?;
    let params = parse_query(&uri, &[])?;
    await_consistency(&app, &params).await?;
    let found = app.replica().read(|inventory| inventory.transfer(transfer)).ok_or_else(|| {
        Problem::new(ErrorCode::UnknownTransfer, format!("there is no transfer {transfer}"))
    })?;
    may_see(asker.0.as_ref(), [&found.from, &found.to].into_iter())?;
    Ok(json(200, &Transfer::from(&found)))
}

async fn on_transfer<B: DeserializeOwned>(
    app: &App,
    transfer: &str,
    request: Request,
    route: &str,
    command: impl FnOnce(B, TransferId) -> Command,
) -> HandlerResult {
    let buffered = BufferedRequest::read(app, request, MAX_BODY_BYTES).await?;
    let transfer = id(transfer)?;
    let command = command(buffered.json()?, transfer);
    let request = keyed(command, route, &buffered.parts)?;
    Ok(execute(app, &buffered, request, false).await)
}

async fn receive(State(app): State<App>, Path(transfer): Path<String>, request: Request) -> HandlerResult {
    let command = |body: ReceiveTransfer, transfer| Command::ReceiveTransfer { transfer, qty: body.qty };
    on_transfer(&app, &transfer, request, "transfers/receive", command).await
}

async fn close(State(app): State<App>, Path(transfer): Path<String>, request: Request) -> HandlerResult {
    let command = |body: Close, transfer| Command::CloseTransfer { transfer, reason: body.reason };
    on_transfer(&app, &transfer, request, "transfers/close", command).await
}

async fn cancel(State(app): State<App>, Path(transfer): Path<String>, request: Request) -> HandlerResult {
    let command = |body: Cancel, transfer| Command::CancelTransfer { transfer, reason: body.reason };
    on_transfer(&app, &transfer, request, "transfers/cancel", command).await
}
