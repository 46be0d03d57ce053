//! What a job's process tells the back office.

use holdfast_api::Problem;
use holdfast_model::RunId;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

/// One line of a job's output. An import that rejects some lines sends both a report and a failure.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum JobEvent {
    /// Replaces the previous progress.
    Progress(Progress),
    /// The run that an import is about to book, with which it can be undone.
    RunId(RunId),
    /// The command's result as for `-o json`. Only the page interprets it.
    Report(Box<RawValue>),
    /// The command ran and failed.
    Failed(Box<CommandError>),
    /// The command did not start, for this reason.
    InvalidRequest(String),
}

impl JobEvent {
    /// Returns the event as JSON.
    pub fn encode(&self) -> String {
        serde_json::to_string(self).expect("an event has string keys")
    }
}

/// How far one step of a job has got.
#[derive(Debug, Serialize, Deserialize)]
pub struct Progress {
    /// The step's name, such as `read` or `import`.
    pub step: String,
    /// The bytes, rows or records that are done.
    pub done: u64,
    /// Their number in the whole step.
    pub total: u64,
}

/// A command's failure, in the shape of `-o json`.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct CommandError {
    /// What a program should branch on.
    pub error: ErrorKind,
    /// The message for a person.
    pub detail: String,
    /// The exit code of the process.
    pub exit_code: u8,
    /// The cluster's error response, if there was one.
    pub problem: Option<Problem>,
    /// Why a file was refused: each cause with its `code`, its `params` and its `message`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub causes: Vec<serde_json::Value>,
}

/// Why a command or a job failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ErrorKind {
    /// The cluster refused a request.
    Refused,
    /// An argument is invalid, or a file cannot be used.
    Usage,
    /// No node accepted the request, so nothing was changed.
    Unavailable,
    /// A request may or may not have been applied.
    OutcomeUnknown,
    /// A node's response was invalid.
    Protocol,
    /// A check failed.
    Check,
    /// A child process failed.
    Program,
    /// The office stopped the job at its time limit.
    TimeLimit,
    /// The office stopped the job at its memory limit.
    MemoryLimit,
    /// The office stopped a job that only reads, because the browser has left.
    Abandoned,
}
