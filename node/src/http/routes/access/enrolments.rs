//! Handlers for `/enrolments`, by which a store's device gets an API key of its own from a code that works once.

use axum::extract::{Request, State};
use axum::http::Uri;
use axum::response::Response;
use holdfast_api::routes::EnrolmentRoute;
use holdfast_api::{
    EnrolledDevice, Enrolment, EnrolmentCode, EnrolmentList, NewEnrolment, Problem, Redemption,
};
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{Actor, ApiKeyView, Command, EnrolmentAction, Inventory, Refusal, RoleName, StoreId};
use uuid::Uuid;

use super::keys::{SECRET_PREFIX, check_authentication_is_on, list_keys};
use crate::auth::hash;
use crate::http::App;
use crate::http::read_path::parse_query;
use crate::http::reply::outcome;
use crate::http::write::idempotency::Submission;
use crate::http::write::{BufferedRequest, execute};

/// The prefix of enrolment codes.
const CODE_PREFIX: &str = "hfe_";
/// The length of a device's secret after its prefix.
const SECRET_DIGITS: usize = 64;
/// The maximum size of a body. It is small because anyone may redeem.
const MAX_BODY_BYTES: usize = 4096;

/// The routes that create, list and redeem enrolments.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        EnrolmentRoute::Create => endpoint(create),
        EnrolmentRoute::List => endpoint(list),
        EnrolmentRoute::Redeem => endpoint(redeem),
    })
}

async fn create(State(app): State<App>, request: Request) -> HandlerResult {
    parse_query(request.uri(), &[])?;
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    check_authentication_is_on(&app)?;
    let body: NewEnrolment = buffered.json()?;
    if body.name.as_str() == crate::auth::ADMINISTRATOR {
        return Err(
            malformed(format!("name must not be {}, which is the name of the admin key", body.name)).into()
        );
    }
    // The code has 122 random bits, and few enough characters for a QR code that a phone reads easily.
    let code = format!("{CODE_PREFIX}{}", Uuid::new_v4().simple());
    let store = body.store_id.clone();
    let action = match body.role.unwrap_or(RoleName::Floor) {
        RoleName::Stock => EnrolmentAction::Create { code: hash(&code), store },
        role if role.is_limited() => {
            EnrolmentAction::CreateWithRoles { code: hash(&code), store, roles: role.into() }
        }
        _ => return Err(malformed("role must be floor, stock, till or browse").into()),
    };
    let name = body.name.clone();
    let created = json(201, &EnrolmentCode::new(body, code, app.replica().utc_now()));
    Ok(enrol(&app, &buffered, name, action, created).await)
}

async fn list(State(app): State<App>, uri: Uri) -> HandlerResult {
    list_keys(
        &app,
        &uri,
        |inventory| inventory.api_key_listing(true),
        |keys: Vec<ApiKeyView>, now| {
            let enrolments = keys.into_iter().filter_map(|key| {
                let store = store_of(&key)?;
                Some(Enrolment::new(key.name, store, key.at_utc, now))
            });
            EnrolmentList::new(enrolments.collect())
        },
    )
    .await
}

async fn redeem(State(app): State<App>, request: Request) -> HandlerResult {
    parse_query(request.uri(), &[])?;
    let buffered = BufferedRequest::read(&app, request, MAX_BODY_BYTES).await?;
    let body: Redemption = buffered.json()?;
    let digits = body.secret.strip_prefix(SECRET_PREFIX).unwrap_or_default();
    if digits.len() != SECRET_DIGITS || !digits.bytes().all(|digit| digit.is_ascii_hexdigit()) {
        let detail =
            format!("secret must be {SECRET_PREFIX} followed by {SECRET_DIGITS} random hexadecimal digits");
        return Err(malformed(detail).into());
    }
    let (code, secret) = (hash(&body.code), hash(&body.secret));
    // Only a request with a known code, or the retry of one, reaches the log.
    let look = |inventory: &Inventory| {
        inventory.api_key(&code.of_enrolment()).or_else(|| inventory.api_key(&secret))
    };
    let log = |refused: &Problem| app.auth().log_refusal(&buffered.parts, refused);
    let key = app.auth().find_key(app.replica(), look).await.inspect_err(log)?;
    let found = key.and_then(|key| Some((store_of(&key)?, key.name, key.roles)));
    let (store, name, roles) =
        found.ok_or_else(|| Problem::from(&Refusal::InvalidEnrolment)).inspect_err(log)?;
    let mut device = EnrolledDevice::new(name.clone(), store);
    device.limited_roles = roles.limited();
    let redeemed = json(200, &device);
    Ok(enrol(&app, &buffered, name, EnrolmentAction::Redeem { code, secret }, redeemed).await)
}

/// Executes the action, and responds with `success` unless it is refused. It takes no idempotency key, because a replay would
/// return a code that was never stored.
async fn enrol(
    app: &App,
    buffered: &BufferedRequest,
    name: Actor,
    action: EnrolmentAction,
    success: Response,
) -> Response {
    let command = Command::Enrolment { name, action: Box::new(action) };
    let submission = Submission::without_key(command, &buffered.parts);
    let response = execute(app, buffered, submission, |submitted| match &submitted.replies[0] {
        reply if reply.result.is_ok() => success,
        _ => outcome(app, &submitted, false),
    });
    response.await
}

fn store_of(key: &ApiKeyView) -> Option<StoreId> {
    key.stores.as_ref()?.first().cloned()
}
