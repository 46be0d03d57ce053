//! Files of one node are damaged while it is down; it says so, and is made whole by the others. Nobody else is troubled
//! meanwhile: two damaged members would be more than three can bear.

use std::path::Path;
use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::{Fault, Nemesis, PATIENCE, last_lines};
use crate::damage::{Damage, Spared, has_sled_ledger, inflict};
use crate::site::MEMBERS;
use crate::wire::LEDGER_DAMAGED;

/// What a node says that stops since its ledger is damaged.
const CANNOT_USE_LEDGER: &str = "the ledger cannot be read or written";

impl Nemesis<'_> {
    /// Damages some node.
    pub(super) async fn damage(&mut self) -> Result<(), String> {
        let candidates: Vec<usize> = (0..MEMBERS).filter(|&node| self.site.dir(node).is_some()).collect();
        let node = candidates[self.random.usize(..candidates.len())];
        let dir = self.site.dir(node).ok_or("its directory is out of sight")?;
        self.site.kill(node).await;
        let (damage, spared) = self.damage_files(&dir)?;
        self.note(Fault::Damage, &format!("{damage:?} of node {}", node + 1));
        self.made.note_damaged(damage);
        self.run.note_damaged(damage);
        let said = self.site.output(node).len();
        self.site.start_node(node);
        if !self.comes_back(node, said).await? {
            for file in &spared {
                file.restore().map_err(|error| error.to_string())?;
            }
            self.site.start_node(node);
            self.catch_up(node).await?;
        } else if damage == Damage::BothVotes {
            return Err(format!("node {} took part without a vote", node + 1));
        }
        let output = self.site.output(node);
        let is_told = damage.complaint().is_none_or(|complaint| output[said..].contains(complaint));
        if is_told { Ok(()) } else { Err(format!("node {} says nothing of {damage:?}", node + 1)) }
    }

    /// Damages what was least often damaged of that which there is; returns the files as they were.
    fn damage_files(&mut self, dir: &Path) -> Result<(Damage, Vec<Spared>), String> {
        let mut all = Damage::ALL;
        self.random.shuffle(&mut all);
        all.sort_by_key(|&damage| self.run.times_damaged(damage));
        for damage in all {
            let spared = inflict(dir, damage).map_err(|error| format!("{damage:?}: {error}"))?;
            if !spared.is_empty() {
                return Ok((damage, spared));
            }
        }
        Err(format!("there is nothing to damage in {}", dir.display()))
    }

    /// Waits until a node that was harmed has caught up, and its audit has read all of its ledger; false when it ends instead,
    /// since it cannot recover by itself, and tells who started it what to do. `said` is how much it had written before.
    ///
    /// The audit finds corruption of the ledger that the start did not. Segments are repaired while the node runs. With a sled
    /// ledger the node is restarted once, which replaces that ledger.
    pub(super) async fn comes_back(&mut self, node: usize, mut said: usize) -> Result<bool, String> {
        let deadline = Instant::now() + PATIENCE;
        let mut was_damaged = false;
        let needs_restart = self.site.dir(node).is_some_and(|dir| has_sled_ledger(&dir));
        while Instant::now() < deadline {
            let told = self.site.web.look(node, "/audit", PATIENCE).await.map(|got| got.body);
            let told = told.unwrap_or_default();
            if let Some(violations) = told["violations"].as_array() {
                if !violations.is_empty() {
                    return Err(format!("the audit of node {}: {told}", node + 1));
                }
                return self.catch_up(node).await.map(|()| true);
            }
            let has_ended = self.site.fallen().contains(&node);
            let output = self.site.output(node);
            if has_ended && output[said..].contains("a new id and --join") {
                let is_failure = self.site.ends(node, PATIENCE).await? != 0;
                let as_asked = || format!("node {} ended as if it had been asked to", node + 1);
                return if is_failure { Ok(false) } else { Err(as_asked()) };
            }
            let is_damaged = needs_restart
                && (told["code"] == LEDGER_DAMAGED || output[said..].contains(CANNOT_USE_LEDGER));
            if is_damaged && !was_damaged {
                was_damaged = true;
                self.site.kill(node).await;
                said = self.site.output(node).len();
                self.site.start_node(node);
            } else if is_damaged || has_ended {
                return Err(format!("node {} does not come back: {}", node + 1, last_lines(&output)));
            } else {
                sleep(Duration::from_millis(50)).await;
            }
        }
        Err(format!("node {} does not come back within {PATIENCE:?}", node + 1))
    }
}
