//! `holdfast dev status`: lists the processes, followed by the output of `holdfast status`.

use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_sdk::Error;
use serde_json::{Value, json};

use super::directory::require_cluster;
use super::layout::Layout;
use super::process::Process;
use super::programs::admin_cli;
use super::report::{Report, State};
use super::welcome::dev_command;

pub async fn status(layout: &Layout, out: &Output) -> CliResult {
    require_cluster(layout)?;
    let mut report = Report::new(layout, out);
    let mut has_running_node = false;
    for component in layout.all_components() {
        let process = Process::running(layout, component);
        has_running_node |= component.is_node() && process.is_some();
        report.add(component, process.map_or(State::NotRunning, |it| State::Running(it.pid)));
    }
    // The ports are not tried, because another cluster may be using them by now.
    if !has_running_node {
        report.finish(json!({"cluster": null}))?;
        let up = dev_command(layout, if layout.is_secure() { "up" } else { "up --insecure" });
        let detail = format!("no node is running; start the cluster with: {up}");
        return Err(Error::Unavailable { detail, problem: None }.into());
    }

    let format = if out.is_json() { "json" } else { "table" };
    let output = admin_cli(layout)?.args(["status", "--output", format]).output().await;
    let output = output.map_err(|error| Failure::Check(format!("cannot run holdfast status: {error}")))?;
    if out.is_json() {
        report.finish(json!({"cluster": serde_json::from_slice::<Value>(&output.stdout).ok()}))?;
    } else {
        out.raw(&output.stdout)?;
    }
    if output.status.success() {
        return Ok(());
    }
    let stderr = String::from_utf8_lossy(&output.stderr);
    let error = serde_json::from_str::<Value>(&stderr).unwrap_or_default();
    let detail = error["detail"].as_str().unwrap_or(stderr.trim().trim_start_matches("holdfast: "));
    Err(Failure::Check(detail.to_owned()))
}
