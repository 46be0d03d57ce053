//! How a job has ended, which is the last line of its response.

use holdfast_job::{CommandError, ErrorKind};
use serde::Serialize;
use serde_json::value::RawValue;
use serde_json::{Value, json};

pub enum JobResult {
    Exited {
        report: Option<Box<RawValue>>,
        error: Option<JobError>,
    },
    /// The office has killed the process.
    Stopped(JobError),
}

#[derive(Serialize)]
#[serde(untagged)]
pub enum JobError {
    Command(Box<CommandError>),
    /// The command did not start, or did not reach its end.
    Process {
        error: ErrorKind,
        detail: String,
    },
}

impl JobResult {
    pub fn has_succeeded(&self) -> bool {
        matches!(self, Self::Exited { error: None, .. })
    }

    pub fn into_line(self) -> Value {
        match self {
            Self::Exited { report, error } => json!({"done": true, "report": report, "error": error}),
            Self::Stopped(error) => json!({"done": true, "error": error}),
        }
    }
}
