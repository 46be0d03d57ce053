//! `holdfast subscription`: manages webhook subscriptions.
//!
//! The cluster stores them and the sync service polls it, so no command needs that service's address. Only the service knows how
//! delivery is going and which destinations it allows, which is what `--sync` adds.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use clap::{Args, Subcommand};
use comfy_table::Table;
use futures_util::{StreamExt, TryStreamExt};
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::tables::{one_row, or_blank, sparse_table};
use holdfast_sdk::api::{
    ALL_STORES, NewFilteredSubscription, Subscription, SubscriptionResult, path_segment,
};
use holdfast_sdk::model::{Description, Secret, Signal, StoreId, SubscriptionId, WebhookUrl};
use holdfast_sdk::{Client, Error, Relay};
use reqwest::Method;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::json;
use uuid::Uuid;

use crate::retail::args::paging;
use crate::retail::feed::watch::signal;

/// Subcommands of `holdfast subscription`.
#[derive(Debug, Subcommand)]
pub enum SubscriptionCommand {
    /// List subscriptions, oldest first
    List(ListArgs),
    /// Subscribe a URL to a store's movements or to order events, and print the signing secret
    ///
    /// The sync service starts to deliver within seconds. Movements begin with a reset that contains the store's rows.
    ///
    /// Each run generates a new secret, so a retry with --idempotency-key needs --id and --secret-file.
    ///
    /// Example: holdfast subscription create S1 http://127.0.0.1:9000/hook
    Create(CreateArgs),
    /// Delete a subscription and its secrets
    Delete {
        /// Subscription ID
        subscription: SubscriptionId,
    },
}

/// Arguments of `holdfast subscription list`.
#[derive(Debug, Args)]
pub struct ListArgs {
    /// List only this store's subscriptions
    #[arg(long)]
    store: Option<StoreId>,
    /// Include the signing secrets, current one first. The node logs that they were read
    #[arg(long)]
    show_secrets: bool,
    /// Include the delivery status, as reported by the sync service at this address
    #[arg(long, value_name = "HOST:PORT")]
    sync: Option<String>,
    /// Maximum number of subscriptions to list
    #[arg(long, default_value_t = 100)]
    limit: usize,
}

/// Arguments of `holdfast subscription create`.
#[derive(Debug, Args)]
pub struct CreateArgs {
    /// Store whose movements or order events are delivered
    #[arg(required_unless_present = "all_stores")]
    store: Option<StoreId>,
    /// URL that receives the webhooks
    #[arg(required_unless_present = "all_stores")]
    url: Option<WebhookUrl>,
    /// Deliver order events instead of movements
    #[arg(long, conflicts_with = "signal")]
    order_events: bool,
    /// Deliver the order events of the whole chain to this URL, in place of STORE and URL
    #[arg(long, value_name = "URL", requires = "order_events", conflicts_with_all = ["store", "url"])]
    all_stores: Option<WebhookUrl>,
    /// Deliver only movements with this signal: LOW_STOCK, OUT_OF_STOCK, BACK_IN_STOCK or LOW_STOCK_CLEARED. May be repeated
    #[arg(long, value_delimiter = ',', value_parser = signal)]
    signal: Vec<Signal>,
    /// Note to show when subscriptions are listed
    #[arg(long)]
    description: Option<Description>,
    /// Use the secret in this file instead of generating one: whsec_ and the base64 of 24 to 64 bytes. It is not printed
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// Subscription ID, generated if omitted. Repeat an existing subscription with its ID to rotate its secret
    #[arg(long)]
    id: Option<SubscriptionId>,
    /// Subscribe through the sync service at this address, which refuses a destination that it does not allow, and enables an
    /// existing subscription that is disabled
    #[arg(long, value_name = "HOST:PORT")]
    sync: Option<String>,
}

/// A subscription as it is printed.
#[derive(Serialize)]
struct Shown {
    #[serde(flatten)]
    subscription: Subscription,
    #[serde(flatten)]
    delivery: Option<Delivery>,
    /// A secret that this command generated.
    #[serde(skip_serializing_if = "Option::is_none")]
    secret: Option<Secret>,
    #[serde(skip_serializing_if = "Option::is_none")]
    warning: Option<String>,
}

/// The sync service's status of a subscription.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Delivery {
    #[serde(skip_serializing)]
    subscription_id: String,
    delivered_seq: Option<u64>,
    failures: u32,
    last_error: Option<String>,
    disabled: bool,
}

#[derive(Deserialize)]
struct DeliveryList {
    subscriptions: Vec<Delivery>,
}

impl SubscriptionCommand {
    pub async fn run(self, client: &Client, out: &Output, timeout: Duration) -> CliResult {
        match self {
            Self::List(args) => args.run(client, out, timeout).await,
            Self::Create(args) => args.run(client, out, timeout).await,
            Self::Delete { subscription } => {
                client.remove_subscription(subscription).await?;
                let deleted = json!({"subscriptionId": subscription});
                out.print(&deleted, |_| one_row(&["deleted"], vec![subscription.to_string()]))
            }
        }
    }
}

impl ListArgs {
    async fn run(self, client: &Client, out: &Output, timeout: Duration) -> CliResult {
        let all = client.subscriptions(self.store.as_ref(), self.show_secrets);
        let found: Vec<Subscription> = all.take(paging::one_more(self.limit)).try_collect().await?;
        let mut deliveries = BTreeMap::new();
        if let Some(address) = &self.sync {
            let sync = client.of([address])?;
            for store in BTreeSet::from_iter(found.iter().map(|subscription| &subscription.store_id)) {
                let list: DeliveryList = call(&sync, &Relay::get(sync_path(store), timeout)).await?;
                deliveries
                    .extend(list.subscriptions.into_iter().map(|one| (one.subscription_id.clone(), one)));
            }
        }
        let shown = found.into_iter().map(|subscription| Shown {
            delivery: deliveries.remove(&subscription.subscription_id),
            subscription,
            secret: None,
            warning: None,
        });
        paging::print(out, &Vec::from_iter(shown), self.limit, table)
    }
}

impl CreateArgs {
    async fn run(self, client: &Client, out: &Output, timeout: Duration) -> CliResult {
        let id = self.id.unwrap_or_else(|| SubscriptionId::from_uuid(Uuid::now_v7()));
        let secret = self.secret_file.as_deref().map_or_else(|| Ok(random_secret()), read_secret)?;
        let signals = BTreeSet::from_iter(self.signal.iter().map(|signal| signal.name().to_owned()));
        let store = self.store.unwrap_or_else(|| StoreId::new(ALL_STORES).expect("it is a valid id"));
        let url = self.url.or(self.all_stores).expect("the command line has one of them");
        let mut body = NewFilteredSubscription::new(store, url, secret.clone());
        (body.subscription_id, body.description, body.order_events) =
            (Some(id), self.description, self.order_events);
        body.signals = Vec::from_iter(signals);
        let subscription = Subscription::requested(id, &body);
        let created = match &self.sync {
            Some(address) => subscribe_through(&client.of([address])?, &body, timeout).await,
            None => client.create_subscription(body).await,
        };
        let warning = created.map_err(|error| error.about(&format!("retry with --id {id}")))?.warning;
        if let Some(warning) = &warning {
            out.note(&format!("warning: {warning}"));
        }
        let shown = Shown {
            subscription,
            delivery: None,
            secret: self.secret_file.is_none().then_some(secret),
            warning,
        };
        out.print(&shown, |shown| table(std::slice::from_ref(shown)))
    }
}

async fn subscribe_through(
    sync: &Client,
    body: &NewFilteredSubscription,
    timeout: Duration,
) -> Result<SubscriptionResult, Error> {
    let mut fields = json!(body);
    // The sync service takes the store from the path, and rejects it in the body.
    fields.as_object_mut().expect("a request is an object").remove("storeId");
    let request = Relay::change(Method::POST, sync_path(body.store_id.as_str()), &fields, timeout)?;
    call(sync, &request).await
}

fn sync_path(store: &str) -> String {
    format!("/stores/{}/subscriptions", path_segment(store))
}

async fn call<T: DeserializeOwned>(sync: &Client, request: &Relay) -> Result<T, Error> {
    let response = sync.relay(request).await?;
    let invalid = |error: serde_json::Error| Error::Protocol(error.to_string());
    if (200..300).contains(&response.status) {
        serde_json::from_slice(&response.body).map_err(invalid)
    } else {
        Err(Error::Refused(serde_json::from_slice(&response.body).map_err(invalid)?))
    }
}

/// Generates a secret with 244 random bits.
fn random_secret() -> Secret {
    let bytes = [Uuid::new_v4().into_bytes(), Uuid::new_v4().into_bytes()].concat();
    format!("whsec_{}", STANDARD.encode(bytes)).parse().expect("32 bytes are a valid secret")
}

fn read_secret(path: &Path) -> Result<Secret, Failure> {
    let text = holdfast_process::read_text(path).map_err(|error| Failure::file(path, &error))?;
    text.trim().parse::<Secret>().map_err(|error| Failure::file(path, &error))
}

fn table(subscriptions: &[Shown]) -> Table {
    let line = |Shown { subscription, delivery, secret, .. }: &Shown| {
        let secrets = secret.iter().chain(subscription.secrets.iter().flatten());
        let mut cells = vec![
            subscription.subscription_id.clone(),
            subscription.store_id.clone(),
            subscription.url.clone(),
            or_blank(subscription.order_events.then_some("yes")),
            subscription.signals.join(" "),
            or_blank(subscription.description.as_ref()),
            Vec::from_iter(secrets.map(Secret::reveal)).join(" "),
        ];
        if let Some(Delivery { delivered_seq, failures, last_error, disabled, .. }) = delivery {
            let status = match (disabled, failures) {
                (true, _) => "disabled",
                (false, 0) => "active",
                (false, _) => "failing",
            };
            cells.extend([status.to_owned(), or_blank(*delivered_seq), or_blank(last_error.as_ref())]);
        }
        cells
    };
    let optional =
        ["order events", "signals", "description", "secret", "status", "delivered seq", "last error"];
    sparse_table(&["subscription", "store", "url"], &optional, subscriptions.iter().map(line).collect())
}
