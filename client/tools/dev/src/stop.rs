//! `holdfast dev down`, `kill` and `wipe`. Each returns only when the processes have released their ports.

use std::path::Path;
use std::time::Duration;

use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use serde_json::json;

use super::component::Component;
use super::directory::{owned_paths, remove};
use super::layout::Layout;
use super::process::Process;
use super::report::{Report, State};

/// The time that a process gets to drain before it is killed.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(15);

pub async fn down(layout: &Layout, out: &Output) -> CliResult {
    stop_all(layout, out).await?.finish(json!({}))
}

pub async fn kill(layout: &Layout, component: Component, out: &Output) -> CliResult {
    let process = Process::running(layout, component);
    let process = process.ok_or_else(|| Failure::Check(format!("{component} does not run")))?;
    process.kill().await?;
    let mut report = Report::new(layout, out);
    report.add(component, State::Killed(process.pid));
    report.finish(json!({}))
}

/// `given_dir` is the directory as the user spelled it.
pub async fn wipe(layout: &Layout, given_dir: &Path, out: &Output) -> CliResult {
    let report = stop_all(layout, out).await?;
    let owned = owned_paths(layout);
    for path in &owned {
        remove(path)?;
    }
    if owned.is_empty() {
        out.line(&format!("there is no cluster in {}, so nothing was deleted", given_dir.display()))?;
    } else {
        // This fails, as it should, if the directory has other files, or was given as `.` or as a symbolic link.
        let _ = std::fs::remove_dir(given_dir);
        out.line(&format!("the data in {} is gone", given_dir.display()))?;
    }
    report.finish(json!({"removed": owned}))
}

async fn stop_all<'a>(layout: &'a Layout, out: &'a Output) -> Result<Report<'a>, Failure> {
    let mut report = Report::new(layout, out);
    let mut components = layout.all_components();
    // The services need the nodes to finish their requests.
    components.sort_by_key(|component| component.is_node());
    for component in components {
        if let Some(process) = Process::running(layout, component) {
            process.terminate(SHUTDOWN_GRACE).await?;
            remove(&layout.pid_file(component))?;
            report.add(component, State::Stopped(process.pid));
        } else {
            Process::await_previous(layout, component).await?;
            report.add(component, State::NotRunning);
        }
    }
    Ok(report)
}
