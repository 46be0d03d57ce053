//! Sends a write. Its method, path and command come from its declaration, and whether it needs an idempotency key from its command's properties.

use std::fmt::Display;

use holdfast_api::routes::Route;
use holdfast_api::writes::{Body, PathIds, Write};
use holdfast_model::Command;
use reqwest::Method;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::client::{parse, payload};
use crate::routes::ids::new_key;
use crate::transport::attempt::Call;
use crate::transport::fast_path::{self, FromOutcome};
use crate::{Client, Error};

/// The method and path of a write.
pub struct Address {
    method: Method,
    path: String,
}

/// The address of `route`, with `ids` in place of its parameters.
pub fn at(route: impl Route, ids: &[&(dyn Display + Sync)]) -> Address {
    let definition = route.definition();
    let method = definition.method.parse().expect("the route table has valid methods");
    Address { method, path: definition.path_with(ids) }
}

impl Address {
    fn of<I: PathIds, B, R>(route: &Write<I, B, R>, ids: &I) -> Self {
        let access = route.access();
        Self {
            method: access.method.parse().expect("the route table has valid methods"),
            path: ids.path(&access),
        }
    }

    /// Sets the query parameter `name` to `true`.
    pub fn with_flag(self, name: &str) -> Self {
        Self { path: format!("{}?{name}=true", self.path), ..self }
    }
}

/// The source of a write's idempotency, which decides whether the client may retry it.
pub enum Idempotency {
    /// The write is idempotent by itself: it identifies a hold, a transfer, an order or a store event, or it sets an absolute
    /// value.
    Inherent,
    /// The write needs an idempotency key, which is generated unless the caller supplied one.
    Keyed,
    /// The write is not idempotent, so it is not retried once it may have been applied.
    Never,
}

impl Idempotency {
    /// `None` stands for a body that has no command, which the node will refuse.
    fn of(command: Option<Command>) -> Self {
        if command.is_some_and(|command| command.properties().idempotent) {
            Self::Inherent
        } else {
            Self::Keyed
        }
    }
}

impl Client {
    /// Sends any write of [`api::writes`](holdfast_api::writes), with `ids` in its path. It is retried safely: unless its command
    /// is idempotent by itself, it gets an idempotency key.
    ///
    /// ```no_run
    /// use holdfast_sdk::api::{Extend, writes};
    /// # async fn extend(client: holdfast_sdk::Client, hold: holdfast_sdk::model::HoldId) -> Result<(), holdfast_sdk::Error> {
    /// let hold = client.write(&writes::EXTEND_HOLD, hold, &Extend { ttl_seconds: 60 }).await?;
    /// # Ok(()) }
    /// ```
    ///
    /// # Errors
    /// If the cluster refuses the write, or its outcome is unknown.
    pub async fn write<I: PathIds, B: Body, R: Body>(
        &self,
        route: &Write<I, B, R>,
        ids: I,
        body: &B,
    ) -> Result<R, Error> {
        self.write_as(route, ids, body).await
    }

    /// Like [`Self::write`], and decodes the response as a `T`.
    pub(crate) async fn write_as<I: PathIds, B: Body, R, T: DeserializeOwned>(
        &self,
        route: &Write<I, B, R>,
        ids: I,
        body: &B,
    ) -> Result<T, Error> {
        let address = Address::of(route, &ids);
        let idempotency = Idempotency::of((route.command)(body.clone(), ids).ok());
        self.change(address, idempotency, body).await
    }

    /// Like [`Self::write`], but a small command of a checkout may take the fast path.
    pub(crate) async fn write_quickly<I: PathIds, B: Body, R: Body + FromOutcome>(
        &self,
        route: &Write<I, B, R>,
        ids: I,
        body: &B,
    ) -> Result<R, Error> {
        let address = Address::of(route, &ids);
        match (route.command)(body.clone(), ids).ok() {
            Some(command) if fast_path::takes(&command) => {
                self.change_quickly(&address.path, body, command).await
            }
            command => self.change(address, Idempotency::of(command), body).await,
        }
    }

    /// Sends a write with a stated source of idempotency, for the routes that are not one command of the state machine.
    pub(crate) async fn change<B: Serialize, T: DeserializeOwned>(
        &self,
        Address { method, path }: Address,
        idempotency: Idempotency,
        body: &B,
    ) -> Result<T, Error> {
        let generated = (matches!(idempotency, Idempotency::Keyed) && self.key().is_none()).then(new_key);
        let key = self.key().or(generated.as_deref());
        let is_repeatable = !matches!(idempotency, Idempotency::Never);
        let call = Call { method, path: &path, key, payload: payload(body)?, is_repeatable };
        let done = self.call(&call).await.and_then(|response| parse(&response));
        done.map_err(|error| match &generated {
            // The key was generated here, so the caller needs to be told it in order to retry.
            Some(key) => error.about(&format!("repeat it with the idempotency key {key}")),
            None => error,
        })
    }
}
