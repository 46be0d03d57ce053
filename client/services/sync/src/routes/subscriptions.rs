//! The routes that manage a store's webhook subscriptions.

use axum::extract::{Path, Request, State};
use axum::http::Uri;
use axum::http::request::Parts;
use holdfast_api::routes::{SubscribeRoute, WebhookRoute};
use holdfast_api::{ErrorCode, NewFilteredSubscription, Problem, parse_signals, read_post_url, signal_names};
use holdfast_http::body::{json_object, read_body};
use holdfast_http::query::{Params, id};
use holdfast_http::response::{self, HandlerResult, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_sdk::model::{Description, SecretError, Signal, StoreId, SubscriptionId, WebhookUrl};
use holdfast_service::of_cluster;
use schemars::JsonSchema;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use uuid::Uuid;

use crate::app::App;
use crate::body::{SubscriptionBody, Subscriptions};
use crate::delivered::Standing;
use crate::push;
use crate::registry::{Registry, Subscription};
use crate::signature::Secret;

/// The maximum size of a request body, in bytes.
const MAX_BODY_BYTES: usize = 64 << 10;

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        WebhookRoute::List => endpoint(list),
        WebhookRoute::Subscribe => endpoint(subscribe),
        WebhookRoute::Unsubscribe => endpoint(unsubscribe),
        WebhookRoute::Enable => endpoint(enable),
    })
    .merge(Routes::of(|SubscribeRoute::Subscribe| endpoint(subscribe_as_on_node)))
}

/// A request to create a subscription or rotate its secret.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Wanted {
    /// The URL that messages are posted to.
    #[serde(deserialize_with = "read_post_url")]
    url: WebhookUrl,
    /// The subscription's ID, generated if omitted. If the subscription already exists, the request rotates its secret and enables
    /// it, and the other fields must match the existing ones.
    subscription_id: Option<SubscriptionId>,
    /// The signing secret, generated if omitted. The previous secret stays valid alongside it.
    #[schemars(with = "Option<holdfast_sdk::model::Secret>")]
    secret: Option<String>,
    /// An optional free-text note, returned when subscriptions are listed.
    description: Option<Description>,
    /// If not empty, only movements with one of these signals are delivered. Resets are still sent.
    #[serde(default)]
    #[schemars(extend("items" = {"type": "string", "enum": Signal::ALL.iter().map(|signal| signal.name()).collect::<Vec<_>>()}))]
    signals: Vec<String>,
    /// Whether order events are delivered instead of movements. The store `*` then means all stores. It excludes `signals`.
    #[serde(default)]
    order_events: bool,
}

async fn subscribe(State(app): State<App>, Path(store): Path<String>, request: Request) -> HandlerResult {
    let store_id: StoreId = id(&store)?;
    let (parts, Wanted { url, subscription_id, secret, description, signals, order_events }) =
        read_json(&app, request).await?;
    let secret: Secret =
        secret.map_or_else(|| Ok(Secret::random()), |text| text.parse()).map_err(malformed)?;
    let secret = secret.text().parse().map_err(|error: SecretError| malformed(error.to_string()))?;
    let mut wanted = NewFilteredSubscription::new(store_id, url, secret);
    (wanted.subscription_id, wanted.description) = (subscription_id, description);
    (wanted.signals, wanted.order_events) = (signals, order_events);
    create(&app, &parts, wanted).await
}

/// The store is in the body, so only the cluster checks that the caller has it.
async fn subscribe_as_on_node(State(app): State<App>, request: Request) -> HandlerResult {
    let (parts, wanted) = read_json(&app, request).await?;
    create(&app, &parts, wanted).await
}

async fn read_json<T: DeserializeOwned>(app: &App, request: Request) -> Result<(Parts, T), Problem> {
    let (parts, body) = request.into_parts();
    Params::of(&parts.uri, &[])?;
    let (body, _held) = read_body(&app.bodies, body, MAX_BODY_BYTES, app.config.request_timeout).await?;
    let body = json_object(&parts.headers, &body)?;
    Ok((parts, body))
}

async fn create(app: &App, parts: &Parts, mut wanted: NewFilteredSubscription) -> HandlerResult {
    wanted.signals =
        signal_names(parse_signals(wanted.signals.iter().map(String::as_str)).map_err(malformed)?);
    app.config.webhooks.egress.check(wanted.url.as_str()).map_err(|why| malformed(format!("url: {why}")))?;
    let (subscription_id, secret) = (wanted.subscription_id, wanted.secret.reveal().to_owned());
    let is_new = match subscription_id {
        Some(id) => find(app, &wanted.store_id, id).await?.is_none(),
        None => true,
    };
    let subscription = Subscription {
        id: *wanted.subscription_id.get_or_insert_with(|| SubscriptionId::from_uuid(Uuid::now_v7())),
        store: wanted.store_id.clone(),
        url: wanted.url.as_str().to_owned(),
        secrets: Vec::new(),
        description: wanted.description.as_ref().map(ToString::to_string),
        signals: wanted.signals.clone(),
        order_events: wanted.order_events,
    };
    let warning =
        Registry::new(app.client_for(&parts.headers)).subscribe(wanted).await.map_err(of_cluster)?;
    // An earlier subscription with this ID may have left its marker behind.
    if subscription_id.is_some() {
        push::enable(&app.registry, &app.delivered, &subscription).await.map_err(of_cluster)?;
    }
    let standing = app.delivered.standing(&subscription.store, subscription.id);
    app.changed.notify_one();
    let body = SubscriptionBody { secret: Some(secret), warning, ..shown(subscription, standing) };
    Ok(response::json(if is_new { 201 } else { 200 }, &body))
}

async fn find(app: &App, store: &StoreId, id: SubscriptionId) -> Result<Option<Subscription>, Problem> {
    let found = app.registry.subscriptions(Some(store)).await.map_err(of_cluster)?;
    Ok(found.into_iter().find(|one| one.id == id))
}

async fn list(State(app): State<App>, Path(store): Path<String>, uri: Uri) -> HandlerResult {
    let store: StoreId = id(&store)?;
    Params::of(&uri, &[])?;
    let found = app.registry.subscriptions(Some(&store)).await.map_err(of_cluster)?;
    let mut subscriptions = Vec::with_capacity(found.len());
    for subscription in found {
        let standing = push::current_standing(&app.registry, &app.delivered, &subscription).await;
        subscriptions.push(shown(subscription, standing.map_err(of_cluster)?));
    }
    Ok(response::json(200, &Subscriptions { subscriptions }))
}

fn shown(subscription: Subscription, standing: Standing) -> SubscriptionBody {
    SubscriptionBody {
        subscription_id: subscription.id.to_string(),
        store_id: subscription.store.to_string(),
        url: subscription.url,
        description: subscription.description,
        signals: subscription.signals,
        order_events: subscription.order_events,
        warning: None,
        secret: None,
        circuit: if standing.failures == 0 && !standing.disabled { "CLOSED" } else { "OPEN" },
        standing,
    }
}

/// Finds the subscription that a request's path names.
async fn named(app: &App, path: &(String, String), uri: &Uri) -> Result<Subscription, Problem> {
    let (store, subscription): (StoreId, SubscriptionId) = (id(&path.0)?, id(&path.1)?);
    Params::of(uri, &[])?;
    find(app, &store, subscription).await?.ok_or_else(|| {
        Problem::new(ErrorCode::UnknownSubscription, format!("{store} has no subscription {subscription}"))
    })
}

async fn unsubscribe(
    State(app): State<App>,
    Path(path): Path<(String, String)>,
    parts: Parts,
) -> HandlerResult {
    let found = named(&app, &path, &parts.uri).await?;
    Registry::new(app.client_for(&parts.headers)).unsubscribe(found.id).await.map_err(of_cluster)?;
    let standing = app.delivered.standing(&found.store, found.id);
    app.changed.notify_one();
    Ok(response::json(200, &shown(found, standing)))
}

async fn enable(State(app): State<App>, Path(path): Path<(String, String)>, uri: Uri) -> HandlerResult {
    let found = named(&app, &path, &uri).await?;
    // This uses the service's own key, because a caller that is limited to one store may not delete dead letters.
    push::enable(&app.registry, &app.delivered, &found).await.map_err(of_cluster)?;
    let standing = app.delivered.standing(&found.store, found.id);
    app.changed.notify_one();
    Ok(response::json(200, &shown(found, standing)))
}
