//! Holds whose lines may name a group of stores, and changes to a cart's lines.

use holdfast_api::{Hold, NewHoldLines, NewSourcedHold};
use holdfast_model::HoldId;
use reqwest::Method;

use crate::routes::calls::{Idempotency, new_hold_id};
use crate::{Client, Error};

/// Sourced holds and carts.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Creates a hold whose lines may name a group. The response names the stores that the cluster chose, and a retry returns
    /// the same choice. Generates a hold ID if the body has none.
    pub async fn hold_sourced(&self, mut body: NewSourcedHold) -> Result<Hold, Error> {
        body.hold_id.get_or_insert_with(new_hold_id);
        self.change(Method::POST, "/holds", Idempotency::Inherent, &body).await
    }

    /// Replaces what an open hold reserves, all or nothing. The hold keeps its ID and its deadline.
    pub async fn replace_hold_lines(&self, hold: HoldId, body: &NewHoldLines) -> Result<Hold, Error> {
        self.change(Method::PUT, &format!("/holds/{hold}/lines"), Idempotency::Keyed, body).await
    }
}
