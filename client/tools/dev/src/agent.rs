//! The optional store agent of a local cluster: the store that the directory remembers, and the files of the agent and its link.

use std::fs;

use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_sdk::model::StoreId;

use super::component::Component;
use super::credentials::generate_link_certificates;
use super::directory::claim;
use super::layout::Layout;
use super::welcome::dev_command;

/// The store of the agent that an earlier `up` created.
pub fn recorded_store(layout: &Layout) -> Option<StoreId> {
    StoreId::new(fs::read_to_string(layout.agent_store_file()).ok()?.strip_suffix('\n')?).ok()
}

/// The store of the existing agent, or an error that says how to create one.
pub fn require_store(layout: &Layout) -> Result<StoreId, Failure> {
    recorded_store(layout).ok_or_else(|| {
        let up = if layout.is_secure() { "up --agent STORE" } else { "up --insecure --agent STORE" };
        let (dir, up) = (layout.dir.display(), dev_command(layout, up));
        Failure::Check(format!("the cluster in {dir} has no agent; create one with: {up}"))
    })
}

/// Refuses an `--agent` that names another store than the one whose events the outbox holds.
pub fn check_store(layout: &Layout) -> CliResult {
    match (recorded_store(layout), &layout.requested_agent) {
        (Some(recorded), Some(requested)) if recorded != *requested => Err(Failure::Check(format!(
            "the agent in {} serves store {recorded}: keep that store, choose another --dir, or first delete the cluster \
             with: {}",
            layout.dir.display(),
            dev_command(layout, "wipe")
        ))),
        _ => Ok(()),
    }
}

/// Creates what the agent and its link lack, and records the store.
pub async fn prepare(layout: &Layout) -> CliResult {
    for component in Component::STORE {
        claim(layout, component)?;
    }
    if let (None, Some(store)) = (recorded_store(layout), &layout.requested_agent) {
        let file = layout.agent_store_file();
        fs::write(&file, format!("{store}\n")).map_err(|error| Failure::file(&file, &error))?;
    }
    generate_link_certificates(layout).await
}
