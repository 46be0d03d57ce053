//! Runs a job's process within its limits, and turns its output into the lines of the response.
//!
//! Each line is `{"progress": …}`, `{"runId": …}` or `{}`. The last has `done`, the command's `report` if it printed one, and its `error`
//! if it failed. An import that rejects some lines has both.

use std::process::Stdio;
use std::time::Duration;

use holdfast_sdk::api::{ErrorCode, Problem};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, BufReader};
use tokio::process::{Child, Command};
use tokio::sync::mpsc::Sender;
use tokio::time::{interval, sleep};

use crate::config::JobLimits;

const MEMORY_CHECK_INTERVAL: Duration = Duration::from_millis(200);
/// An empty line at this interval keeps proxies from closing the response, and finds out whether the browser has left.
const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(1);

pub struct Job {
    child: Child,
    limits: JobLimits,
    writes: bool,
}

impl Job {
    pub fn spawn(mut command: Command, limits: JobLimits, writes: bool) -> Result<Self, Problem> {
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true);
        let failed = |error| Problem::new(ErrorCode::Stopped, format!("the job cannot be started: {error}"));
        Ok(Self { child: command.spawn().map_err(failed)?, limits, writes })
    }

    /// Returns the last line. A job that writes runs to its end even if the browser leaves, so that a closed tab leaves no import half done.
    pub async fn run(mut self, lines: &Sender<Value>) -> Value {
        let (JobLimits { job_timeout_seconds, job_memory_mib, .. }, pid) = (self.limits, self.child.id());
        let stopped =
            |kind: &str, detail: String| json!({"done": true, "error": {"error": kind, "detail": detail}});
        let last = tokio::select! {
            last = output(&mut self.child, lines) => last,
            () = sleep(Duration::from_secs(job_timeout_seconds.into())) => {
                stopped("timeLimit", format!("the job was stopped at its limit of {job_timeout_seconds} s"))
            }
            () = exceeds_memory(pid, job_memory_mib) => {
                stopped("memoryLimit", format!("the job was stopped at its limit of {job_memory_mib} MiB of memory"))
            }
            () = lines.closed(), if !self.writes => stopped("abandoned", "the browser has left".to_owned()),
            never = keep_alive(lines) => match never {},
        };
        // This fails only if the process has ended.
        let _ = self.child.kill().await;
        last
    }
}

async fn output(child: &mut Child, lines: &Sender<Value>) -> Value {
    let (mut stdout, stderr) = child.stdout.take().zip(child.stderr.take()).expect("both are piped");
    let (mut report, mut error, mut other) = (Vec::new(), Value::Null, String::new());
    let read_stderr = async {
        let mut stderr = BufReader::new(stderr).lines();
        while let Ok(Some(line)) = stderr.next_line().await {
            match serde_json::from_str::<Value>(&line) {
                Ok(value) if value["error"].is_string() => error = value,
                Ok(value) if value.is_object() => drop(lines.try_send(value)),
                // The first line of a refused argument or of a panic says what happened.
                _ if other.is_empty() => other = line,
                _ => {}
            }
        }
    };
    let _ = tokio::join!(stdout.read_to_end(&mut report), read_stderr);
    let status = child.wait().await;
    if error.is_null() && !status.as_ref().is_ok_and(std::process::ExitStatus::success) {
        let is_usage = status.as_ref().is_ok_and(|status| status.code() == Some(2));
        let detail = if is_usage { other } else { format!("the job ended abnormally ({status:?}) {other}") };
        error = json!({"error": if is_usage { "usage" } else { "outcomeUnknown" }, "detail": detail});
    }
    json!({"done": true, "report": serde_json::from_slice::<Value>(&report).ok(), "error": error})
}

async fn keep_alive(lines: &Sender<Value>) -> std::convert::Infallible {
    let mut ticks = interval(KEEP_ALIVE_INTERVAL);
    loop {
        ticks.tick().await;
        let _ = lines.try_send(json!({}));
    }
}

/// Never returns where there is no `/proc`.
async fn exceeds_memory(pid: Option<u32>, limit_mib: u32) {
    let resident_kib = || -> Option<u64> {
        let status = std::fs::read_to_string(format!("/proc/{}/status", pid?)).ok()?;
        status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?.split_whitespace().next()?.parse().ok()
    };
    while resident_kib().is_none_or(|kib| kib <= u64::from(limit_mib) << 10) {
        sleep(MEMORY_CHECK_INTERVAL).await;
    }
}
