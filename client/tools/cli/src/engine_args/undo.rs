//! The arguments of `holdfast undo`.

use clap::Args;
use holdfast_engines::undo::UndoOptions;
use holdfast_sdk::model::RunId;

/// Arguments of `holdfast undo`.
#[derive(Debug, Args)]
pub struct Undo {
    /// Run ID, as shown by import, stocktake post and movements
    run: RunId,
    /// Print what would change, without changing anything
    #[arg(long)]
    dry_run: bool,
    /// Maximum number of rows in each list of the report. The totals always cover all rows
    #[arg(long, value_name = "ROWS", default_value_t = 100)]
    max_listed: usize,
}

impl Undo {
    pub fn into_options(self) -> UndoOptions {
        UndoOptions { run: self.run, dry_run: self.dry_run, max_listed: self.max_listed }
    }
}
