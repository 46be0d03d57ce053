//! The `--yes` and `--dry-run` options of destructive commands.

use clap::Args;
use holdfast_engines::output::Output;
use holdfast_engines::output::confirm::Loss;
use holdfast_engines::output::failure::Failure;
use serde_json::json;

/// The options of a command that deletes something permanently.
#[derive(Debug, Args)]
pub struct Confirmation {
    /// Proceed without asking, and accept the loss that the command describes
    #[arg(long, visible_alias = "accept-data-loss")]
    yes: bool,
    /// Only say what would be lost
    #[arg(long, conflicts_with = "yes")]
    dry_run: bool,
}

impl Confirmation {
    /// Whether the operator has accepted any loss in advance.
    pub fn is_given(&self) -> bool {
        self.yes
    }

    pub fn is_dry_run(&self) -> bool {
        self.dry_run
    }

    /// Describes `loss`, and returns whether to go on. After a dry run, there is nothing more to do.
    ///
    /// # Errors
    /// If consent is needed and is not given.
    pub fn ask(&self, out: &Output, loss: &Loss) -> Result<bool, Failure> {
        if self.dry_run {
            let text = loss.sentences.join("\n");
            if out.is_json() {
                out.json(&json!({"dryRun": true, "losses": loss.sentences}))?;
            }
            out.line(if text.is_empty() { "Nothing would be lost." } else { &text })?;
            return Ok(false);
        }
        loss.confirm(out, self.yes).map(|()| true)
    }
}
