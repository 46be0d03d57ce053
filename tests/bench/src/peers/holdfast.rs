//! The workloads as JSON requests to Holdfast's leader.

use futures_util::future::try_join_all;
use serde_json::json;

use super::{Claim, Launch, ORDER_LINES, Order, Session, System, Tally};
use crate::failure::{Result, fail};
use crate::holdfast::{Holdfast, STORE, path_of};
use crate::requester::Requester;

impl System for Holdfast {
    type Session = Requester;

    async fn sessions(&mut self, count: usize) -> Result<Vec<Requester>> {
        self.find_leader().await?;
        let leader = self.leader_endpoint()?;
        try_join_all((0..count).map(|_| Requester::connect(&leader))).await
    }

    async fn create_launch(&mut self, Launch { number, units, has_started }: Launch) -> Result<()> {
        let (http, item) = (self.http(), format!("LAUNCH-{number}"));
        let row = json!({"op": "createSku", "storeId": STORE, "itemId": item, "available": units});
        http.post(&self.url(self.leader, "/batch"), &json!({"commands": [row]})).await?;
        let entry = self.url(self.leader, &format!("/catalog/{item}"));
        http.put(&entry, &json!({"name": item})).await?;
        let start = chrono::Utc::now() + chrono::TimeDelta::hours(if has_started { -1 } else { 1 });
        let launch = json!({"startsAt": start.to_rfc3339(), "limitPerOwner": 1});
        http.put(&format!("{entry}/launch"), &launch).await.map(drop)
    }

    fn servers(&self) -> Vec<(String, u32)> {
        self.processes()
    }

    async fn verify(&mut self, tally: Tally) -> Result<String> {
        self.acknowledged = tally.reservations + tally.claims;
        self.sold = tally.checkouts * ORDER_LINES as u64;
        self.check().await?;
        Ok(format!("{}; the audit passes on every node", tally.describe("Holdfast")))
    }
}

impl Session for Requester {
    async fn reserve(&mut self, row: u64) -> Result<()> {
        self.post(&format!("{}/reserve", path_of(row)), r#"{"qty":1,"ttlSeconds":3600}"#).await.map(drop)
    }

    async fn place(&mut self, Order { id, owner, rows }: &Order) -> Result<()> {
        let lines =
            rows.map(|row| format!(r#"{{"storeId":"{STORE}","itemId":"ITEM-{row}","qty":1}}"#)).join(",");
        // The peers' payments sell the goods too.
        let body = format!(
            r#"{{"orderId":"O-{id}","owner":"{owner}","fulfillment":"IMMEDIATE","ttlSeconds":3600,"lines":[{lines}]}}"#
        );
        self.post("/orders", &body).await.map(drop)
    }

    async fn pay(&mut self, Order { id, .. }: &Order) -> Result<()> {
        let body =
            format!(r#"{{"paymentId":"pi_{id}","outcome":"SUCCEEDED","amountMinor":4500,"currency":"EUR"}}"#);
        self.post(&format!("/orders/O-{id}/payment"), &body).await.map(drop)
    }

    async fn claim(&mut self, launch: u32, owner: &str) -> Result<Claim> {
        let path = format!("/inventory/{STORE}/items/LAUNCH-{launch}/reserve");
        let body = format!(r#"{{"qty":1,"ttlSeconds":3600,"owner":"{owner}"}}"#);
        let (status, response) = self.post_for_status(&path, &body).await?;
        if status == 201 {
            return Ok(Claim::Held);
        }
        match String::from_utf8_lossy(response) {
            problem if problem.contains("OWNER_LIMIT") => Ok(Claim::OwnerLimit),
            problem if problem.contains("NOT_STARTED") => Ok(Claim::NotStarted),
            problem if problem.contains("insufficient_stock") => Ok(Claim::SoldOut),
            problem => fail(format!("{path}: {status} {problem}")),
        }
    }
}
