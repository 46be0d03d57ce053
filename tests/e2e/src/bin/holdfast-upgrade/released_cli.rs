//! Runs the commands of the old release's CLI. They must work whichever nodes have been upgraded so far.

use std::fs::File;
use std::path::{Path, PathBuf};

use holdfast_kit::compat::current_bin;
use holdfast_kit::{Cli, Cluster, eventually};
use serde_json::Value;
use tokio::process::Child;

const WATCHED: &str = "watched.jsonl";

/// The released CLI, with one `holdfast watch` that runs through the whole upgrade.
pub struct ReleasedCli {
    released: Cli,
    current: Cli,
    dir: PathBuf,
    rounds: u32,
    _watch: Child,
}

impl ReleasedCli {
    pub fn start(bin: &Path, cluster: &Cluster, dir: &Path) -> Self {
        let released = Cli::new(bin, cluster, dir);
        let output = File::create(dir.join(WATCHED)).expect("a file for the feed");
        let watch = released.command(&["-o", "json", "watch", "--after", "0"]).stdout(output).spawn();
        let current = Cli::new(&current_bin(), cluster, dir);
        Self { released, current, dir: dir.to_owned(), rounds: 0, _watch: watch.expect("the CLI starts") }
    }

    /// How often [`Self::exercise`] has run.
    pub const fn rounds(&self) -> u32 {
        self.rounds
    }

    pub const fn released(&self) -> &Cli {
        &self.released
    }

    pub async fn raise_model_version(&self) {
        self.released.text(&["cluster", "raise-model-version"]).await;
    }

    /// Runs each command once, in stores that are new for this round. No other client may write meanwhile.
    pub async fn exercise(&mut self, order_address: &str, sync_address: &str) {
        self.rounds += 1;
        let (cli, store) = (&self.released, format!("ROUND-{}", self.rounds));
        self.write("rows.csv", &format!("storeId,itemId,available\n{store},A,10\n{store},B,20\n"));
        assert_eq!(cli.json(&["import", "rows.csv"]).await["created"], 2);
        assert_eq!(cli.json(&["import", "rows.csv"]).await["existed"], 2);
        let watched =
            cli.text(&["-o", "json", "watch", "--after", "0", "--store", &store, "--count", "2"]).await;
        assert_eq!(Vec::from_iter(records(&watched).map(|record| record["onHand"].clone())), [10, 20]);

        // `holdfast replay` checks the resulting stock itself, and fails if any unit is unaccounted for.
        for (suffix, flags) in [("HOLDS", &[][..]), ("ORDERS", &["--orders", order_address])] {
            let baskets = (0..40).map(|line| format!("{},{store}-{suffix},P{},2\n", line / 2, line % 5));
            let baskets = String::from_iter(baskets);
            self.write("baskets.csv", &format!("basket_id,store_id,product_id,quantity\n{baskets}"));
            cli.json(&[&["replay", "baskets.csv"], flags].concat()).await;
        }

        cli.json(&["audit"]).await;
        let compared = cli.json(&["compare", "--sync", sync_address]).await;
        assert_eq!(compared["different"], 0, "{compared}");
        let rows = cli.text(&["export", "rows", "--store", &store]).await;
        assert_eq!(rows.lines().count(), 1 + 2, "{rows}");
        let movements = cli.text(&["export", "movements"]).await;
        assert_eq!(compared["seq"], movements.lines().count() - 1);

        // Verification replays the backup, so it uses this build, which supports every model version that the cluster may be at.
        let backup = format!("{store}.backup");
        cli.json(&["backup", &backup]).await;
        assert_eq!(self.current.json(&["backup", "verify", &backup]).await["seq"], compared["seq"]);
    }

    /// Checks that `holdfast watch` has printed every record up to `last_seq` once, in order.
    pub async fn check_watch(&self, last_seq: u64) {
        let seqs = eventually("holdfast watch reaches the end of the ledger", || async {
            let text = std::fs::read_to_string(self.dir.join(WATCHED)).expect("the feed can be read");
            let (whole_lines, _) = text.rsplit_once('\n')?;
            let seqs = Vec::from_iter(records(whole_lines).filter_map(|record| record["seq"].as_u64()));
            (seqs.last() >= Some(&last_seq)).then_some(seqs)
        })
        .await;
        assert!(seqs.into_iter().eq(1..=last_seq), "holdfast watch lost, repeated or reordered records");
    }

    fn write(&self, name: &str, text: &str) {
        std::fs::write(self.dir.join(name), text).expect("the file is written");
    }
}

/// Parses the JSON output of `holdfast watch` and returns its ledger records. Lines that only report the cursor are skipped.
fn records(lines: &str) -> impl Iterator<Item = Value> {
    lines.lines().filter_map(|line| serde_json::from_str::<Value>(line).expect("JSON").get("record").cloned())
}
