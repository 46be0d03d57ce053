//! Handlers for the replicated settings (`/config`).

use axum::extract::{Request, State};
use axum::http::Uri;
use holdfast_api::routes::SettingsRoute;
use holdfast_api::{ACCEPT_DATA_LOSS, Problem, RECEIPT_NOTICES, REQUIRE_KNOWN_STORES, Settings, settings};
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{Command, ConfigChange, Inventory, LOWEST_SERVED_VERSION, Setting};

use crate::http::App;
use crate::http::read_path::{await_consistency, parse_query};
use crate::http::reply::outcome;
use crate::http::write::{BufferedRequest, execute, keyed};

/// The routes that read and change the replicated settings.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        SettingsRoute::Get => endpoint(config),
        SettingsRoute::Configure => endpoint(configure),
    })
}

async fn config(State(app): State<App>, uri: Uri) -> HandlerResult {
    let params = parse_query(&uri, &[])?;
    await_consistency(&app, &params).await?;
    let settings = app.replica().read(|inventory| settings(inventory.config()));
    Ok(json(200, &settings))
}

async fn configure(State(app): State<App>, request: Request) -> HandlerResult {
    let buffered = BufferedRequest::read_with_query(&app, request, &[ACCEPT_DATA_LOSS]).await?;
    let mut members: Members = buffered.json()?;
    let flags = (take_flag(&mut members, REQUIRE_KNOWN_STORES)?, take_flag(&mut members, RECEIPT_NOTICES)?);
    let settings: Settings = match flags {
        (None, None) => buffered.json()?,
        _ => serde_json::from_value(members.into()).map_err(|error| malformed(error.to_string()))?,
    };
    let mut changes = changes(&settings)?;
    // A caller may send back all that it has read, which includes the settings of a version that the cluster does not have yet.
    let version = app.replica().read(Inventory::model_version).max(LOWEST_SERVED_VERSION);
    changes.retain(|change| change.value > 0 || change.setting.model_version() <= version);
    let command = Command::Configure { changes };
    let command = command.with_tagged(|tagged| (tagged.require_known_stores, tagged.receipt_notices) = flags);
    let request = keyed(command, "config", &buffered.parts)?;
    Ok(execute(&app, &buffered, request, |submitted| outcome(&app, &submitted, false)).await)
}

type Members = serde_json::Map<String, serde_json::Value>;

/// Removes a setting from the body that is 0 or 1, and may also be written as true or false.
fn take_flag(members: &mut Members, name: &'static str) -> Result<Option<bool>, Problem> {
    let Some(value) = members.remove(name) else { return Ok(None) };
    let flag =
        value.as_bool().or_else(|| value.as_u64().filter(|&number| number <= 1).map(|number| number == 1));
    flag.map(Some).ok_or_else(|| {
        let problem = Problem::new(
            holdfast_api::ErrorCode::SettingOutOfRange,
            format!("{name} must be 0 or 1, got {value}"),
        );
        problem.with("setting", name).with("min", 0).with("max", 1)
    })
}

fn changes(body: &Settings) -> Result<Vec<ConfigChange>, Problem> {
    let change = |(name, &value): (&String, &u64)| {
        let setting = Setting::all().find(|setting| setting.name() == name);
        let known = || {
            Setting::all()
                .map(Setting::name)
                .chain([REQUIRE_KNOWN_STORES, RECEIPT_NOTICES])
                .collect::<Vec<_>>()
                .join(", ")
        };
        let setting = setting
            .ok_or_else(|| malformed(format!("there is no setting {name:?}; there are {}", known())))?;
        Ok(ConfigChange { setting, value })
    };
    body.iter().map(change).collect()
}
