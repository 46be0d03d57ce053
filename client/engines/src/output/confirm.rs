//! Says what a destructive command will delete, and gets the operator's consent before it runs.

use std::io::{IsTerminal, stderr, stdin};

use crate::output::failure::{CliResult, Failure};
use crate::output::{Output, quantity};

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

impl Loss {
    /// Describes the loss and, unless `is_accepted`, asks a person at a terminal for consent.
    ///
    /// # Errors
    /// If consent is needed and is not given.
    pub fn confirm(&self, out: &Output, is_accepted: bool) -> CliResult {
        let text = self.sentences.join("\n");
        let can_ask = can_ask(out);
        if self.needs_consent && !is_accepted && !can_ask {
            return Err(Failure::Check(format!("{text}\nNothing was changed. Add --yes to proceed.")));
        }
        self.sentences.iter().for_each(|sentence| out.note(sentence));
        if can_ask && !is_accepted && !text.is_empty() {
            out.note("Type yes to proceed:");
            let mut reply = String::new();
            if stdin().read_line(&mut reply).is_err() || !reply.trim().eq_ignore_ascii_case("yes") {
                return Err(Failure::Check("nothing was changed".to_owned()));
            }
        }
        Ok(())
    }
}
