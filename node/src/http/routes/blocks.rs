//! Handlers for `/blocks`: stock that is kept off sale until it is released or written off. A block is a hold, so `holds` reads and
//! lists it.

use axum::extract::{Path, Request, State};
use holdfast_api::routes::BlockRoute;
use holdfast_api::{EndBlock, NewBlock};
use holdfast_http::response::HandlerResult;
use holdfast_http::{Routes, endpoint};

use super::holds::on_hold;
use crate::http::App;
use crate::http::write::{BufferedRequest, MAX_BODY_BYTES, execute, keyed};

/// The routes that create, release and write off blocks.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        BlockRoute::Create => endpoint(new_block),
        BlockRoute::Release => endpoint(release),
        BlockRoute::WriteOff => endpoint(write_off),
    })
}

async fn new_block(State(app): State<App>, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let body: NewBlock = buffered.json()?;
    let request = keyed(body.into_command(), "blocks", &buffered.parts)?;
    Ok(execute(&app, &buffered, request, true).await)
}

async fn release(State(app): State<App>, Path(hold): Path<String>, request: Request) -> HandlerResult {
    let command = |body: EndBlock, hold| Ok(body.into_release(hold));
    on_hold(&app, &hold, request, "blocks/release", command).await
}

async fn write_off(State(app): State<App>, Path(hold): Path<String>, request: Request) -> HandlerResult {
    let command = |body: EndBlock, hold| Ok(body.into_write_off(hold));
    on_hold(&app, &hold, request, "blocks/write-off", command).await
}
