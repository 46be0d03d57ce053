//! Chooses the model versions at which a script runs.
//!
//! A script's base version is 1, or `N` if its first command is `(raise N)`. It runs at that version and at the newest one side by
//! side, and both outputs are checked exactly. The expected output is that of the newest version. A line that differs at the base
//! version is followed by that form too:
//!
//! ```text
//!   #2 RESERVED S1/A 1 (available 0, reserved 1, version 2, after #1) at 0ms hold 1 [signals OUT_OF_STOCK]
//! v1:   #2 RESERVED S1/A 1 (available 0, reserved 1, version 2, after #1) at 0ms hold 1
//! ```
//!
//! Two kinds of script run only as written: those in `legacy/`, which specify superseded rules, and those that raise the version
//! later to specify an upgrade. Outside `legacy/`, an upgrade must reach the newest version.

use std::path::Path;

use goldenscript::{Command, Context, Runner};
use holdfast_model::{MODEL_VERSION, Request};

use super::Shop;
use super::args::Failure;

/// Runs the script at `path` and compares its output.
pub fn check(path: &Path, is_legacy: bool) -> Result<(), Failure> {
    let text = std::fs::read_to_string(path)?;
    let mut lines = text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).peekable();
    let declared = lines.next_if(|line| line.starts_with("(raise ")).and_then(raised_version);
    let base = declared.unwrap_or(1);
    let is_upgrade = lines.filter_map(raised_version).any(|to| base < to && to <= MODEL_VERSION);
    if !is_legacy && !is_upgrade && base < MODEL_VERSION {
        return Ok(goldenscript::run(&mut SideBySide::new(declared.is_some())?, path)?);
    }
    let mut shop = Shop::new();
    goldenscript::run(&mut shop, path)?;
    if is_legacy { Ok(()) } else { check_is_newest(&shop) }
}

/// The `N` of a line with the command `raise N`.
fn raised_version(line: &str) -> Option<u32> {
    line.trim_start_matches('(').strip_prefix("raise ")?.split([' ', ')']).next()?.parse().ok()
}

fn check_is_newest(shop: &Shop) -> Result<(), Failure> {
    match shop.live.model_version() {
        MODEL_VERSION => Ok(()),
        last => Err(format!(
            "the script ends at model version {last} and never runs at {MODEL_VERSION}: raise the version only in its first \
             command, or move it to legacy/"
        )
        .into()),
    }
}

/// Runs each command at the script's base version and at the newest version.
struct SideBySide {
    base: Shop,
    newest: Shop,
    /// Whether the next command is the `(raise N)` that declares the base version.
    expects_declaration: bool,
}

impl SideBySide {
    fn new(expects_declaration: bool) -> Result<Self, Failure> {
        let mut newest = Shop::new();
        let command = holdfast_model::Command::RaiseModelVersion { to: MODEL_VERSION };
        newest.take(vec![Request { command, key: None, actor: None }])?;
        Ok(Self { base: Shop::new(), newest, expects_declaration })
    }
}

impl Runner for SideBySide {
    type Command = Command;

    fn run(&mut self, command: &Command, context: &Context) -> Result<String, Failure> {
        let base = self.base.run(command, context)?;
        if std::mem::take(&mut self.expects_declaration) {
            return Ok(base);
        }
        let newest = self.newest.run(command, context).map_err(at_newest)?;
        let version = self.base.live.model_version();
        // This also covers silenced commands, which could otherwise set up different states unnoticed.
        if !refusals(&base).eq(refusals(&newest)) {
            return Err(format!(
                "only one version refuses it, so the script belongs in legacy/\nversion {version}:\n{base}\n\
                 version {MODEL_VERSION}:\n{newest}"
            )
            .into());
        }
        Ok(merge(&newest, &base, version))
    }

    fn end_script(&mut self) -> Result<(), Failure> {
        self.base.end_script()?;
        self.newest.end_script().map_err(at_newest)?;
        check_is_newest(&self.newest)
    }
}

fn at_newest(failure: Failure) -> Failure {
    format!("at model version {MODEL_VERSION}: {failure}").into()
}

/// For each reply in a command's output, whether it is a refusal.
fn refusals(output: &str) -> impl Iterator<Item = bool> {
    let replies = output.lines().filter(|line| line.starts_with("ok") || line.starts_with("refused"));
    replies.map(|reply| reply.starts_with("refused"))
}

/// Formats both outputs of a command. If their lines cannot be paired, the base version's follows in full.
fn merge(newest: &str, base: &str, base_version: u32) -> String {
    let marked = |line| format!("v{base_version}: {line}");
    let mut lines = Vec::new();
    if newest.lines().count() == base.lines().count() {
        for (new, old) in newest.lines().zip(base.lines()) {
            lines.push(new.to_owned());
            lines.extend((new != old).then(|| marked(old)));
        }
    } else {
        lines.extend(newest.lines().map(str::to_owned));
        lines.push(format!("v{base_version} instead:"));
        lines.extend(base.lines().map(marked));
    }
    lines.join("\n")
}
