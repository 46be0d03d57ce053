//! The workloads as calls of the Rust SDK with its default settings. All callers share one client, as those of an application do.

use holdfast_sdk::api::{ErrorCode, NewOrder, ReportPayment};
use holdfast_sdk::model::{ItemId, OrderId, PaymentId, StoreId};
use holdfast_sdk::{Client, Error};
use serde_json::json;

use super::{Claim, Launch, Order, Session, System, Tally};
use crate::clients::one_unit;
use crate::failure::{During, Result};
use crate::holdfast::{Holdfast, STORE};

pub struct Sdk {
    holdfast: Holdfast,
    caller: Caller,
}

/// The client, with the parts that all requests have in common.
#[derive(Clone)]
pub struct Caller {
    client: Client,
    store: StoreId,
    order: NewOrder,
    payment: ReportPayment,
}

impl Sdk {
    pub fn new(holdfast: Holdfast) -> Result<Self> {
        let lines = [(); super::ORDER_LINES].map(|()| json!({"storeId": STORE, "itemId": "ITEM", "qty": 1}));
        // The peers' payments sell the goods too.
        let order = json!({"fulfillment": "IMMEDIATE", "ttlSeconds": 3600, "lines": lines});
        let payment =
            json!({"paymentId": "pi", "outcome": "SUCCEEDED", "amountMinor": 4500, "currency": "EUR"});
        let caller = Caller {
            client: holdfast.load_client()?,
            store: STORE.parse().during("a store id")?,
            order: serde_json::from_value(order).during("an order")?,
            payment: serde_json::from_value(payment).during("a payment")?,
        };
        Ok(Self { holdfast, caller })
    }
}

impl System for Sdk {
    type Session = Caller;

    async fn sessions(&mut self, count: usize) -> Result<Vec<Caller>> {
        Ok(vec![self.caller.clone(); count])
    }

    async fn create_launch(&mut self, launch: Launch) -> Result<()> {
        self.holdfast.create_launch(launch).await
    }

    fn servers(&self) -> Vec<(String, u32)> {
        self.holdfast.servers()
    }

    async fn verify(&mut self, tally: Tally) -> Result<String> {
        self.holdfast.verify(tally).await
    }
}

fn item(prefix: &str, number: u64) -> Result<ItemId> {
    ItemId::new(format!("{prefix}-{number}")).during("an item id")
}

impl Session for Caller {
    async fn reserve(&mut self, row: u64) -> Result<()> {
        self.client
            .reserve(&self.store, &item("ITEM", row)?, one_unit())
            .await
            .map(drop)
            .during("a reservation")
    }

    async fn place(&mut self, Order { id, owner, rows }: &Order) -> Result<()> {
        let mut body = self.order.clone();
        body.order_id = Some(OrderId::from_uuid(*id));
        body.owner = Some(owner.parse().during("an owner")?);
        // A retry must name the same hold.
        body.hold_id = Some(holdfast_sdk::model::HoldId::from_uuid(*id));
        for (line, row) in body.lines.iter_mut().flatten().zip(rows) {
            line.item_id = item("ITEM", *row)?;
        }
        self.client.check_out(body).await.map(drop).during("an order")
    }

    async fn pay(&mut self, Order { id, .. }: &Order) -> Result<()> {
        let mut body = self.payment.clone();
        body.payment_id = PaymentId::new(format!("pi_{id}")).during("a payment id")?;
        self.client.report_payment(OrderId::from_uuid(*id), &body).await.map(drop).during("a payment")
    }

    async fn claim(&mut self, launch: u32, owner: &str) -> Result<Claim> {
        let mut body = one_unit();
        body.owner = Some(owner.parse().during("an owner")?);
        match self.client.reserve(&self.store, &item("LAUNCH", launch.into())?, body).await {
            Ok(_) => Ok(Claim::Held),
            Err(Error::Refused(problem)) if problem.code == ErrorCode::InsufficientStock => problem
                .more
                .get("cause")
                .and_then(|cause| cause.as_str())
                .map_or(Ok(Claim::SoldOut), Claim::parse),
            Err(error) => Err(error).during("a reservation"),
        }
    }
}
