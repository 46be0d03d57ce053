//! Handlers for the replicated settings (`/config`) and for trimming the ledger.

use axum::Router;
use axum::extract::{Request, State};
use axum::http::Uri;
use axum::response::Response;
use axum::routing::{get, post};
use holdfast_api::{Problem, Settings, TrimLedger, settings as settings_body};
use holdfast_http::response::{json, malformed, problem};
use holdfast_model::{Command, ConfigChange, Seq, Setting};

use crate::http::App;
use crate::http::read_path::{await_consistency, parse_query};
use crate::http::write_path::{BufferedRequest, MAX_BODY_BYTES, execute, keyed};

/// The routes of this file.
pub fn router() -> Router<App> {
    Router::new().route("/config", get(config).put(configure)).route("/ledger/trim", post(trim))
}

async fn config(State(app): State<App>, uri: Uri) -> Response {
    let look = async {
        let params = parse_query(&uri, &[])?;
        await_consistency(&app, &params).await?;
        Ok::<_, Problem>(app.replica().read(|inventory| settings_body(inventory.config())))
    };
    match look.await {
        Ok(settings) => json(200, &settings),
        Err(refused) => problem(&refused),
    }
}

async fn configure(State(app): State<App>, request: Request) -> Response {
    let buffered = match BufferedRequest::read(&app, request, MAX_BODY_BYTES).await {
        Ok(buffered) => buffered,
        Err(refused) => return problem(&refused),
    };
    let command = buffered
        .json::<Settings>()
        .and_then(|body| changes(&body))
        .and_then(|changes| keyed(Command::Configure { changes }, "config", &buffered.parts));
    execute(&app, &buffered, command, false).await
}

fn changes(body: &Settings) -> Result<Vec<ConfigChange>, Problem> {
    let change = |(name, &value): (&String, &u64)| {
        let setting = Setting::ALL.into_iter().find(|setting| setting.name() == name);
        let known = || Setting::ALL.map(Setting::name).join(", ");
        let setting = setting
            .ok_or_else(|| malformed(format!("there is no setting {name:?}; there are {}", known())))?;
        Ok(ConfigChange { setting, value })
    };
    body.iter().map(change).collect()
}

async fn trim(State(app): State<App>, request: Request) -> Response {
    let buffered = match BufferedRequest::read(&app, request, MAX_BODY_BYTES).await {
        Ok(buffered) => buffered,
        Err(refused) => return problem(&refused),
    };
    let command = buffered.json::<TrimLedger>().and_then(|body| {
        keyed(Command::TrimLedger { before: Seq(body.before) }, "ledger/trim", &buffered.parts)
    });
    execute(&app, &buffered, command, false).await
}
