//! `holdfast recover`: explains recovery from quorum loss, or delegates to `holdfast-node recover`, because only that program
//! accesses a node's data directory.

use std::ffi::OsString;
use std::path::PathBuf;

use serde_json::json;

use crate::Task;
use crate::backup::program::run_node;
use crate::output::Output;
use crate::output::failure::CliResult;

const EXPLANATION: &str = "\
A cluster stays available while a quorum (a majority of its voters) is reachable. If the quorum is lost permanently,
an operator must decide whether to recover: acknowledged writes that never reached the surviving node will be lost.

  1. Make sure that the lost nodes will never start again with their old data directories.
  2. Choose the survivor with the highest applied index (holdfast status), and stop it.
  3. On its machine:  holdfast recover --id ID --dir DIR --peer HOST:PORT --http HOST:PORT
     This prints what would happen. Add --accept-data-loss to proceed: the survivor becomes the only member of a
     new cluster, with a new ID and a new epoch.
  4. Start the survivor, and add new nodes with empty data directories: holdfast cluster add.

If one log entry crashes every node, stop them all, choose one that has logged the entry's index, and add
--discard-from INDEX in step 3.";

/// The node that becomes a new cluster.
#[derive(Debug)]
pub struct RecoverOptions {
    /// Node ID of the surviving node.
    pub id: Option<u64>,
    /// The node's data directory.
    pub dir: Option<PathBuf>,
    /// The node's address for peers in the new cluster, as host:port.
    pub peer: Option<String>,
    /// The node's address for clients in the new cluster, as host:port.
    pub http: Option<String>,
    /// Discard this log entry, which crashes every node, and all later ones.
    pub discard_from: Option<u64>,
    /// Print the index of each log entry before applying it, to find one that hangs or exhausts memory.
    pub print_entries: bool,
    /// Stop the old cluster's nodes for good as soon as this node reaches them, and tell clients to avoid them.
    pub fence: bool,
    /// Perform the recovery, losing any writes that this node never received.
    pub accept_data_loss: bool,
}

impl RecoverOptions {
    /// Recovers the node, or explains the procedure if none is named.
    #[inline(never)]
    pub fn run(self, out: &Output) -> Task<'_> {
        Box::pin(self.execute(out))
    }

    async fn execute(self, out: &Output) -> CliResult {
        let (Some(id), Some(dir)) = (self.id, &self.dir) else {
            return if out.is_json() {
                out.json(&json!({"explanation": EXPLANATION}))
            } else {
                out.line(EXPLANATION)
            };
        };
        let mut args: Vec<OsString> =
            vec!["recover".into(), "--id".into(), id.to_string().into(), "--dir".into(), dir.into()];
        let discard_from = self.discard_from.map(|index| index.to_string());
        for (flag, value) in
            [("--peer", &self.peer), ("--http", &self.http), ("--discard-from", &discard_from)]
        {
            args.extend(value.iter().flat_map(|value| [flag.into(), value.into()]));
        }
        if self.print_entries {
            args.push("--print-entries".into());
        }
        if self.fence {
            args.push("--fence".into());
        }
        if self.accept_data_loss {
            args.push("--accept-data-loss".into());
        }
        run_node(args).await
    }
}
