//! Corrupts the files of one stopped node, which must report the corruption and recover from its peers. No other fault runs meanwhile,
//! because a cluster of three tolerates only one faulty member.

use std::path::Path;
use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::{Fault, Nemesis, TIME_LIMIT, last_lines};
use crate::damage::{Backup, Damage, corrupt, has_sled_ledger};
use crate::site::MEMBERS;
use crate::wire::LEDGER_DAMAGED;

/// The message that a node logs when it exits because its ledger is corrupt.
const CANNOT_USE_LEDGER: &str = "the ledger cannot be read or written";

impl Nemesis<'_> {
    /// Corrupts the files of a random node and checks its recovery.
    pub(super) async fn damage(&mut self) -> Result<(), String> {
        let candidates: Vec<usize> = (0..MEMBERS).filter(|&node| self.cluster.dir(node).is_some()).collect();
        let node = candidates[self.random.usize(..candidates.len())];
        let dir = self.cluster.dir(node).ok_or("the node's directory is not accessible")?;
        self.cluster.kill(node).await;
        let (damage, backups) = self.damage_files(&dir)?;
        self.note(Fault::Damage, &format!("{damage:?} of node {}", node + 1));
        self.injected.note_damaged(damage);
        self.run.note_damaged(damage);
        let log_offset = self.cluster.output(node).len();
        self.cluster.start_node(node);
        if !self.await_recovery(node, log_offset).await? {
            for file in &backups {
                file.restore().map_err(|error| error.to_string())?;
            }
            self.cluster.start_node(node);
            self.catch_up(node).await?;
        } else if damage == Damage::BothVotes {
            return Err(format!("node {} rejoined although both copies of its vote were corrupt", node + 1));
        }
        let output = self.cluster.output(node);
        let is_logged =
            damage.expected_log_message().is_none_or(|message| output[log_offset..].contains(message));
        if is_logged {
            Ok(())
        } else {
            Err(format!("node {} did not report the corruption of {damage:?}", node + 1))
        }
    }

    /// Corrupts the kind of file that the run has corrupted least often, among those that exist. Returns the kind and the backups.
    fn damage_files(&mut self, dir: &Path) -> Result<(Damage, Vec<Backup>), String> {
        let mut all = Damage::ALL;
        self.random.shuffle(&mut all);
        all.sort_by_key(|&damage| self.run.times_damaged(damage));
        for damage in all {
            let backups = corrupt(dir, damage).map_err(|error| format!("{damage:?}: {error}"))?;
            if !backups.is_empty() {
                return Ok((damage, backups));
            }
        }
        Err(format!("there is no file to corrupt in {}", dir.display()))
    }

    /// Waits until a node with corrupt or lost data has caught up and an audit has read its whole ledger. Returns false if the node
    /// instead exits with instructions for the operator. `log_offset` is the length of its output before the restart.
    ///
    /// The audit finds ledger corruption that startup missed. A ledger in segment files is repaired while the node runs. A node with a
    /// sled ledger is restarted once, which replaces that ledger.
    pub(super) async fn await_recovery(
        &mut self,
        node: usize,
        mut log_offset: usize,
    ) -> Result<bool, String> {
        let deadline = Instant::now() + TIME_LIMIT;
        let mut was_damaged = false;
        let needs_restart = self.cluster.dir(node).is_some_and(|dir| has_sled_ledger(&dir));
        while Instant::now() < deadline {
            let audit =
                self.cluster.api.get_response(node, "/audit", TIME_LIMIT).await.map(|response| response.body);
            let audit = audit.unwrap_or_default();
            if let Some(violations) = audit["violations"].as_array() {
                if !violations.is_empty() {
                    return Err(format!("the audit of node {} failed: {audit}", node + 1));
                }
                return self.catch_up(node).await.map(|()| true);
            }
            let has_ended = self.cluster.crashed().contains(&node);
            let output = self.cluster.output(node);
            if has_ended && output[log_offset..].contains("a new id and --join") {
                let is_failure = self.cluster.await_exit(node, TIME_LIMIT).await? != 0;
                let clean_exit = || format!("node {} could not recover, but exited with code 0", node + 1);
                return if is_failure { Ok(false) } else { Err(clean_exit()) };
            }
            let is_damaged = needs_restart
                && (audit["code"] == LEDGER_DAMAGED || output[log_offset..].contains(CANNOT_USE_LEDGER));
            if is_damaged && !was_damaged {
                was_damaged = true;
                self.cluster.kill(node).await;
                log_offset = self.cluster.output(node).len();
                self.cluster.start_node(node);
            } else if is_damaged || has_ended {
                return Err(format!("node {} did not recover: {}", node + 1, last_lines(&output)));
            } else {
                sleep(Duration::from_millis(50)).await;
            }
        }
        Err(format!("node {} did not recover within {TIME_LIMIT:?}", node + 1))
    }
}
