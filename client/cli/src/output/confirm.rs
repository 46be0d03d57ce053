//! Says what a destructive command will delete, and gets the operator's consent before it runs.

use std::io::{IsTerminal, stderr, stdin};

use clap::Args;
use serde_json::json;

use crate::output::failure::Failure;
use crate::output::{Output, quantity};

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

/// The data that a command will delete.
#[derive(Debug, Default)]
pub struct Loss {
    /// One sentence for each kind of record.
    pub sentences: Vec<String>,
    /// Whether a script needs `--yes` too. A person at a terminal is asked about every loss.
    pub needs_consent: bool,
}

/// The most rows that a description of a loss names.
const MAX_NAMED_ROWS: usize = 10;

/// Sums up what counting rows as 0 would change.
#[derive(Debug, Default)]
pub struct Zeroing {
    /// The correction and the name of each row that changes.
    corrections: Vec<(i64, String)>,
}

impl Zeroing {
    /// Adds a row whose on hand would change by `correction`.
    pub fn add(&mut self, name: String, correction: i64) {
        if correction != 0 {
            self.corrections.push((correction, name));
        }
    }

    /// Describes the loss, naming the rows that lose most. `which` completes "rows", as in "that the file lacks".
    pub fn loss(mut self, which: &str) -> Loss {
        let count = self.corrections.len();
        if count == 0 {
            return Loss::default();
        }
        self.corrections.sort_unstable();
        let units: i128 =
            self.corrections.iter().map(|(correction, _)| -i128::from(*correction.min(&0))).sum();
        let (rows, units) = (quantity(count, "row", "rows"), quantity(units, "unit", "units"));
        let mut sentences = vec![format!("{rows} {which} will be counted as 0, which erases {units}:")];
        let named = self.corrections.iter().take(MAX_NAMED_ROWS);
        sentences.extend(named.map(|(correction, name)| format!("  {name}: {correction:+}")));
        if count > MAX_NAMED_ROWS {
            sentences.push(format!("  and {}", quantity(count - MAX_NAMED_ROWS, "more row", "more rows")));
        }
        Loss { sentences, needs_consent: true }
    }
}

/// Whether a person is there to answer a question.
pub fn can_ask(out: &Output) -> bool {
    !out.is_json() && stdin().is_terminal() && stderr().is_terminal()
}

impl Confirmation {
    /// For a command that has its own `--yes` and handles a dry run itself.
    pub fn new(yes: bool) -> Self {
        Self { yes, dry_run: false }
    }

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
        let text = loss.sentences.join("\n");
        if self.dry_run {
            if out.is_json() {
                out.json(&json!({"dryRun": true, "losses": loss.sentences}))?;
            }
            out.line(if text.is_empty() { "Nothing would be lost." } else { &text })?;
            return Ok(false);
        }
        let can_ask = can_ask(out);
        if loss.needs_consent && !self.yes && !can_ask {
            return Err(Failure::Check(format!("{text}\nNothing was changed. Add --yes to proceed.")));
        }
        loss.sentences.iter().for_each(|sentence| out.note(sentence));
        if can_ask && !self.yes && !text.is_empty() {
            out.note("Type yes to proceed:");
            let mut reply = String::new();
            if stdin().read_line(&mut reply).is_err() || !reply.trim().eq_ignore_ascii_case("yes") {
                return Err(Failure::Check("nothing was changed".to_owned()));
            }
        }
        Ok(true)
    }
}
