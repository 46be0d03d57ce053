//! Verifies a cluster after a measurement.

use futures_util::stream::{self, StreamExt, TryStreamExt};
use holdfast_sdk::model::StoreId;

use super::{Holdfast, NODES, store_of};
use crate::failure::{During, Result, fail};
use crate::http::eventually;

/// Above this many rows, nodes are audited one at a time to limit the machine's peak memory.
const MANY_ROWS: usize = 2_000_000;

impl Holdfast {
    /// Checks that the reserved units match the acknowledged and in-flight reservations, that no row is oversold, that the invariants
    /// hold on every node, and that all digests are equal.
    pub async fn check(&self) -> Result<String> {
        let (rows, reserved) = self.check_rows().await?;
        self.audit(if rows > MANY_ROWS { 1 } else { NODES }).await?;
        Ok(format!("{reserved}, invariants hold on {NODES} nodes, digests equal"))
    }

    /// Like [`Self::check`], for a cluster whose ledger would take minutes to audit.
    pub async fn check_without_audit(&self) -> Result<String> {
        let (_, reserved) = self.check_rows().await?;
        self.until_digests_agree().await?;
        Ok(format!("{reserved}, digests equal"))
    }

    /// Returns the number of rows, and a description of what they have reserved.
    async fn check_rows(&self) -> Result<(usize, String)> {
        let client = self.client()?;
        let (mut reserved, mut sold, mut all) = (0, 0, 0);
        for number in 0.. {
            let store = StoreId::new(store_of(number)).during("a store")?;
            let rows = client.rows_of_store(&store).try_collect::<Vec<_>>().await.during("rows")?;
            if rows.is_empty() {
                break;
            }
            all += rows.len();
            reserved += rows.iter().map(|row| row.reserved).sum::<u64>();
            sold += rows.iter().map(|row| row.sold).sum::<u64>();
            if let Some(row) = rows.iter().find(|row| row.oversold || row.available < 0) {
                return fail(format!("row {store}/{} is oversold", row.item_id));
            }
        }
        let (least, most) = (self.acknowledged, self.acknowledged + self.unanswered);
        if !(least..=most).contains(&reserved) {
            return fail(format!("{reserved} units are reserved, expected {least} to {most}"));
        }
        if sold != self.sold {
            return fail(format!("{sold} units are sold, expected {}", self.sold));
        }
        let description = format!(
            "Holdfast: {least} reservations acknowledged, {reserved} there (up to {} unanswered ones may be); nothing oversold",
            self.unanswered
        );
        Ok((all, description))
    }

    /// Audits every node, `concurrency` at a time, and then waits for equal digests.
    pub async fn audit(&self, concurrency: usize) -> Result<()> {
        let audits = self.members().map(async |node| {
            let audit = self.command_at(&[self.address(node)], &["audit", "--only-endpoints"]).output().await;
            let audit = audit.during("holdfast audit")?;
            if audit.status.success() {
                return Ok(());
            }
            fail(format!("holdfast audit: {}", String::from_utf8_lossy(&audit.stderr)))
        });
        stream::iter(audits).buffer_unordered(concurrency).try_collect::<Vec<()>>().await?;
        self.until_digests_agree().await
    }

    /// Waits until all members have the same digest at the same index.
    pub async fn until_digests_agree(&self) -> Result<()> {
        eventually("equal digests on all members", async || {
            let mut states = Vec::new();
            for node in self.members() {
                let status = self.status(node).await?;
                states.push((status["appliedIndex"].clone(), status["digest"]["total"].clone()));
            }
            let has_digest = states[0].1.is_string();
            if has_digest && states.windows(2).all(|two| two[0] == two[1]) {
                Ok(())
            } else {
                fail(format!("{states:?}"))
            }
        })
        .await
    }
}
