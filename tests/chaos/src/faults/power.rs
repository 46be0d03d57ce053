//! Disk faults: power loss, and an fsync that fails, persists nothing or stalls.

use super::{Fault, Nemesis, TIME_LIMIT, last_lines};
use crate::disk::FsyncMode;
use crate::site::MEMBERS;

impl Nemesis<'_> {
    /// Cuts the power of one, two or all nodes. No acknowledged write may be lost in any of these cases.
    pub(super) async fn lose_power(&mut self) -> Result<(), String> {
        let mut nodes: Vec<usize> = (0..MEMBERS).collect();
        self.random.shuffle(&mut nodes);
        nodes.truncate(self.random.usize(1..=MEMBERS));
        self.note(Fault::PowerLoss, &format!("nodes {nodes:?} from 0"));
        for &node in &nodes {
            self.cluster.kill(node).await;
        }
        self.pause(0, 2000).await;
        for &node in &nodes {
            self.cluster.disk(node)?.lose_power(&mut self.random);
            self.cluster.start_node(node);
        }
        Ok(())
    }

    /// The node must exit and log the error. It must not retry the fsync, which would succeed although the data is lost.
    pub(super) async fn fail_fsync(&mut self) -> Result<(), String> {
        let node = self.random.usize(..MEMBERS);
        self.note(Fault::FsyncFails, &format!("node {}", node + 1));
        let log_offset = self.cluster.output(node).len();
        self.cluster.disk(node)?.set(FsyncMode::Fail);
        let code = self.cluster.await_exit(node, TIME_LIMIT).await?;
        let output = self.cluster.output(node);
        self.cluster.disk(node)?.lose_power(&mut self.random);
        self.cluster.start_node(node);
        // The exit code is 2 if the node was still starting.
        if !matches!(code, 1 | 2) || !output[log_offset..].contains("Input/output error") {
            let lines = last_lines(&output);
            return Err(format!("after a failed fsync node {} exited with code {code}: {lines}", node + 1));
        }
        self.catch_up(node).await
    }

    /// Makes a node silently lose writes that it acknowledged. It restarts only after both peers have caught up, because until then a
    /// committed entry may exist on only a minority, and Raft does not tolerate that.
    pub(super) async fn lie_about_fsync(&mut self) -> Result<(), String> {
        let node = self.random.usize(..MEMBERS);
        self.note(Fault::FsyncLies, &format!("node {}", node + 1));
        self.cluster.disk(node)?.set(FsyncMode::Lie);
        self.pause(500, 5000).await;
        self.cluster.kill(node).await;
        for other in (0..MEMBERS).filter(|&other| other != node) {
            self.catch_up(other).await?;
        }
        let before = self.cluster.disk(node)?.lose_power(&mut self.random);
        let log_offset = self.cluster.output(node).len();
        self.cluster.start_node(node);
        // The node may detect that its files are inconsistent with each other, and then refuses to rejoin.
        if !self.await_recovery(node, log_offset).await? {
            self.cluster.disk(node)?.restore(before);
            self.cluster.start_node(node);
            self.catch_up(node).await?;
        }
        Ok(())
    }

    /// Stalls a node's fsyncs, which must only slow it down.
    pub(super) async fn stall_fsync(&mut self) -> Result<(), String> {
        let node = self.random.usize(..MEMBERS);
        self.note(Fault::FsyncStalls, &format!("node {}", node + 1));
        self.cluster.disk(node)?.set(FsyncMode::Stall);
        self.pause(200, 5000).await;
        self.cluster.disk(node)?.set(FsyncMode::Normal);
        Ok(())
    }
}
