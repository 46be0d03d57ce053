//! Runs the external load generators (wrk and the `holdfast` CLI) and parses their output.

use std::path::Path;
use std::process::Stdio;

use serde::Deserialize;
use serde_json::Value;
use tokio::process::Command;

use crate::credentials::Credentials;
use crate::failure::{During, Result, fail};
use crate::process::reaped_micros;

/// The Lua script that builds wrk's requests.
pub const SCRIPT: &str = include_str!("load.lua");

/// wrk's OpenSSL settings, and the name of their file beside the script.
pub const OPENSSL_CONF: (&str, &str) = ("openssl.cnf", include_str!("openssl.cnf"));

/// A run is valid only with more than this many successful requests per failed one. A few failures are tolerated and reported, because
/// a busy machine can cause an election.
const MIN_OK_PER_FAILURE: u64 = 1000;

/// The assumed rate of TLS handshakes. wrk counts them in its duration, so a run is extended by one second per this many connections.
/// The script excludes the connection time from the measured rate.
const HANDSHAKES_PER_SECOND: u64 = 1000;

/// The result of one run of a load generator.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LoadResult {
    /// The number of acknowledged requests.
    pub ok: u64,
    /// Requests that received an error response.
    pub refused: u64,
    /// Connections that could not be opened or were reset.
    pub broken: u64,
    /// Requests that took longer than ten seconds.
    pub late: u64,
    /// The duration of the run.
    pub seconds: f64,
    /// The total size of the responses, or 0 if the generator does not report it.
    pub bytes: u64,
    /// Median latency in milliseconds.
    pub p50_ms: f64,
    /// 99th percentile of latency in milliseconds; 0 where it is not measured.
    pub p99_ms: f64,
    /// The load generator's own CPU time, in microseconds.
    #[serde(skip)]
    pub cpu_micros: u64,
}

impl LoadResult {
    /// Acknowledged requests per second.
    pub fn per_second(&self) -> f64 {
        self.ok as f64 / self.seconds
    }

    /// The number of requests that failed or whose outcome is unknown.
    pub fn failed(&self) -> u64 {
        self.refused + self.broken + self.late
    }

    /// Returns this result if nearly all requests succeeded.
    ///
    /// # Errors
    /// Fails otherwise, because failed requests are cheaper than successful ones and would distort the figures.
    pub fn checked(self, what: &str) -> Result<Self> {
        if self.ok > self.failed() * MIN_OK_PER_FAILURE {
            return Ok(self);
        }
        let Self { ok, refused, broken, late, .. } = self;
        fail(format!(
            "{what}: {ok} requests succeeded, {refused} were refused, {broken} lost their connection and {late} timed out"
        ))
    }
}

/// The parameters of one wrk run.
pub struct Wrk<'a> {
    /// The path of the file that holds [`SCRIPT`].
    pub script: &'a Path,
    /// The server's `host:port`.
    pub address: &'a str,
    /// The server's credentials, or `None` for plaintext.
    pub credentials: Option<&'a Credentials>,
    /// The kind of request, as named in the script.
    pub kind: &'a str,
    /// Rows that the requests are spread over.
    pub rows: u64,
    /// Commands per batch.
    pub size: u64,
    pub connections: u64,
    /// The duration of the run.
    pub seconds: u64,
}

impl Wrk<'_> {
    pub async fn run(&self) -> Result<LoadResult> {
        let mut command = Command::new("wrk");
        command.args(["-t1", "--timeout", "10"]);
        let (mut scheme, mut seconds) = ("http", self.seconds);
        if let Some(credentials) = self.credentials {
            (scheme, seconds) = ("https", seconds + self.connections / HANDSHAKES_PER_SECOND);
            command.env("OPENSSL_CONF", self.script.with_file_name(OPENSSL_CONF.0));
            command.arg("-H").arg(format!("authorization: Bearer {}", credentials.load_bearer));
        }
        command.arg(format!("-c{}", self.connections)).arg(format!("-d{seconds}"));
        command.arg("-s").arg(self.script).arg(format!("{scheme}://{}", self.address)).arg("--");
        command.args([self.kind.to_owned(), self.rows.to_string(), self.size.to_string()]);
        command.arg(self.connections.to_string());
        let (output, cpu_micros) = output(command, &[0]).await?;
        Ok(LoadResult { cpu_micros, ..parse_wrk(&output)? })
    }
}

fn parse_wrk(output: &str) -> Result<LoadResult> {
    let line = output.lines().rev().find(|line| line.starts_with('{'));
    serde_json::from_str(line.during("wrk's output")?).during("wrk's output")
}

/// Runs `holdfast bench` and parses its JSON output, counting commands. Exit code 1 means that some requests failed, and the output
/// says how many.
pub async fn holdfast_bench(command: Command) -> Result<LoadResult> {
    let (output, cpu_micros) = output(command, &[0, 1]).await?;
    Ok(LoadResult { cpu_micros, ..parse_holdfast_bench(&output)? })
}

fn parse_holdfast_bench(output: &str) -> Result<LoadResult> {
    let report: Value = serde_json::from_str(output).during("the output of holdfast bench")?;
    let number = |value: &Value| value.as_f64().during("the output of holdfast bench");
    let seconds = number(&report["seconds"])?;
    Ok(LoadResult {
        ok: (number(&report["commandsPerSecond"])? * seconds).round() as u64,
        refused: report["failed"]
            .as_object()
            .into_iter()
            .flatten()
            .filter_map(|(_, count)| count.as_u64())
            .sum(),
        seconds,
        p50_ms: number(&report["latencyMs"]["p50"])?,
        p99_ms: number(&report["latencyMs"]["p99"])?,
        ..LoadResult::default()
    })
}

/// Runs a program and returns its stdout and its CPU time in microseconds. It must exit with one of `codes`, and is killed if the
/// future is dropped.
pub async fn output(mut command: Command, codes: &[i32]) -> Result<(String, u64)> {
    let program = command.as_std().get_program().to_string_lossy().into_owned();
    let before = reaped_micros();
    let child = command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true);
    let output = child.spawn().during(&program)?.wait_with_output().await.during(&program)?;
    let taken = reaped_micros().saturating_sub(before);
    if output.status.code().is_some_and(|code| codes.contains(&code)) {
        return Ok((String::from_utf8_lossy(&output.stdout).into_owned(), taken));
    }
    fail(format!(
        "{program} exited with {}: {}",
        output.status,
        String::from_utf8_lossy(&output.stderr).trim()
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrk_output_is_parsed() {
        let line = r#"{"ok":10,"refused":2,"seconds":2.5,"bytes":99,"p50Ms":1.5,"p99Ms":3.0}"#;
        let result = parse_wrk(&format!("Running 3s test\n  10 requests\n\n{line}\n")).unwrap();
        assert_eq!((result.ok, result.refused, result.bytes, result.p99_ms), (10, 2, 99, 3.0));
        assert_eq!(result.per_second(), 4.0);
        assert_eq!(result.failed(), 2);
        assert!(parse_wrk("unable to connect\n").is_err());
    }

    #[test]
    fn holdfast_bench_output_is_parsed() {
        let text = r#"{"seconds": 2.0, "commandsPerSecond": 1000.0, "latencyMs": {"p50": 1.0, "p99": 2.0},
                       "failed": {"unavailable": 3}}"#;
        let result = parse_holdfast_bench(text).unwrap();
        assert_eq!((result.ok, result.refused, result.p50_ms, result.p99_ms), (2000, 3, 1.0, 2.0));
    }

    #[test]
    fn a_load_with_no_successes_or_too_many_failures_is_rejected() {
        let result = |ok, late| LoadResult { seconds: 1.0, ok, late, ..LoadResult::default() };
        assert!(result(0, 0).checked("x").is_err() && result(1, 0).checked("x").is_ok());
        assert!(result(1000, 1).checked("x").is_err() && result(1001, 1).checked("x").is_ok());
    }
}
