//! Runs a job's process within its limits, and turns its output into the lines of the response.
//!
//! Each line is `{"progress": …}`, `{"runId": …}` or `{}`. The last has `done`, the command's `report` if it printed one, and its `error`
//! if it failed. An import that rejects some lines has both.

use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use holdfast_job::{ErrorKind, JOB_ARGUMENT, Job, JobEvent};
use holdfast_sdk::api::{ErrorCode, Problem};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::process::{Child, Command};
use tokio::sync::mpsc::Sender;
use tokio::time::{interval, sleep};

use super::result::{JobError, JobResult};
use crate::config::JobLimits;

const MEMORY_CHECK_INTERVAL: Duration = Duration::from_millis(200);
/// An empty line at this interval keeps proxies from closing the response, and finds out whether the browser has left.
const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(1);

pub struct JobProcess {
    child: Child,
    job: Job,
    limits: JobLimits,
}

impl JobProcess {
    /// Starts `holdfast` in `dir`, without any credentials that this process was started with.
    pub fn spawn(program: &Path, dir: &Path, job: Job, limits: JobLimits) -> Result<Self, Problem> {
        let mut command = Command::new(program);
        for (name, _) in
            std::env::vars_os().filter(|(name, _)| name.as_encoded_bytes().starts_with(b"HOLDFAST_"))
        {
            command.env_remove(name);
        }
        command.arg(JOB_ARGUMENT).current_dir(dir).kill_on_drop(true);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let failed = |error| Problem::new(ErrorCode::Stopped, format!("the job cannot be started: {error}"));
        Ok(Self { child: command.spawn().map_err(failed)?, job, limits })
    }

    /// A job that writes runs to its end even if the browser leaves, so that a closed tab leaves no import half done.
    pub async fn run(mut self, lines: &Sender<Value>) -> JobResult {
        let (JobLimits { job_timeout_seconds, job_memory_mib, .. }, pid) = (self.limits, self.child.id());
        let stopped = |error, detail| JobResult::Stopped(JobError::Process { error, detail });
        let result = tokio::select! {
            result = exchange(&mut self.child, &self.job, lines) => result,
            () = sleep(Duration::from_secs(job_timeout_seconds.into())) => {
                stopped(ErrorKind::TimeLimit, format!("the job was stopped at its limit of {job_timeout_seconds} s"))
            }
            () = exceeds_memory(pid, job_memory_mib) => {
                stopped(ErrorKind::MemoryLimit, format!("the job was stopped at its limit of {job_memory_mib} MiB of memory"))
            }
            () = lines.closed(), if !self.job.request.writes() => {
                stopped(ErrorKind::Abandoned, "the browser has left".to_owned())
            }
            never = keep_alive(lines) => match never {},
        };
        // This fails only if the process has ended.
        let _ = self.child.kill().await;
        result
    }
}

/// Sends the job to its process, and reads its events until it exits.
async fn exchange(child: &mut Child, job: &Job, lines: &Sender<Value>) -> JobResult {
    let mut stdin = child.stdin.take().expect("it is piped");
    let (stdout, mut stderr) = child.stdout.take().zip(child.stderr.take()).expect("both are piped");
    let input = serde_json::to_vec(job).expect("a job has string keys");
    // The pipe is closed when this ends. If the write fails, the exit status says why.
    let send = async move { stdin.write_all(&input).await };
    let (mut report, mut error, mut diagnostics) = (None, None, Vec::new());
    let receive = async {
        let mut events = BufReader::new(stdout).lines();
        while let Ok(Some(line)) = events.next_line().await {
            match serde_json::from_str(&line) {
                Ok(event @ (JobEvent::Progress(_) | JobEvent::RunId(_))) => {
                    drop(lines.try_send(json!(event)));
                }
                Ok(JobEvent::Report(json)) => report = Some(json),
                Ok(JobEvent::Failed(failure)) => error = Some(JobError::Command(failure)),
                Ok(JobEvent::InvalidRequest(detail)) => {
                    error = Some(JobError::Process { error: ErrorKind::Usage, detail });
                }
                // A process that is killed may leave half a line.
                Err(error) => tracing::warn!(%error, "a job's event cannot be read"),
            }
        }
    };
    let _ = tokio::join!(send, receive, stderr.read_to_end(&mut diagnostics));
    let status = child.wait().await;
    if error.is_none() && !status.as_ref().is_ok_and(std::process::ExitStatus::success) {
        // The first line of a panic says where it happened.
        let diagnostics = String::from_utf8_lossy(&diagnostics);
        let cause = diagnostics.lines().find(|line| !line.is_empty()).unwrap_or_default();
        let detail = format!("the job ended abnormally ({status:?}) {cause}");
        error = Some(JobError::Process { error: ErrorKind::OutcomeUnknown, detail });
    }
    JobResult::Exited { report, error }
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
