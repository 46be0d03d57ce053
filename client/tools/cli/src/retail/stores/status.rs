//! `holdfast store status` and `holdfast store unmonitor`: what the cluster knows from the stores' heartbeats.

use std::time::Duration;

use clap::Args;
use comfy_table::Table;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::CliResult;
use holdfast_engines::output::tables::{or_blank, sparse_table};
use holdfast_sdk::Client;
use holdfast_sdk::api::StoreStatus;
use holdfast_sdk::model::{StoreId, TradingState};

use super::{record, tills};

/// Arguments of `holdfast store status`.
#[derive(Debug, Args)]
pub struct StatusArgs {
    /// Show this store, with its agents and its past silences
    store: Option<StoreId>,
    /// List only silent stores
    #[arg(long, conflicts_with = "store")]
    silent: bool,
}

impl StatusArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        if let Some(store) = &self.store {
            return print_details(out, &client.store_status(store).await?);
        }
        let stores = client.store_statuses(self.silent).await?;
        out.print(stores.as_slice(), table)?;
        let silent = stores.iter().filter(|store| store.silent).count();
        out.line(&match (self.silent, stores.len()) {
            (true, _) => format!("{silent} silent"),
            (false, 0) => "no store sends heartbeats".to_owned(),
            (false, monitored) => format!("{silent} of {monitored} silent"),
        })?;
        tills::summary(&stores).map_or(Ok(()), |summary| out.line(&summary))
    }
}

/// Stops monitoring a store. It reads the status first, so that a mistyped id does not look like a success.
pub async fn unmonitor(client: &Client, out: &Output, store: &StoreId) -> CliResult {
    let mut status = client.store_status(store).await?;
    let text = if status.monitored {
        status = client.stop_monitoring(store).await?;
        format!("{store} is no longer monitored. Its next heartbeat resumes monitoring.")
    } else {
        status.cluster = None;
        format!("{store} was not monitored, so nothing was changed.")
    };
    if out.is_json() { out.json(&status) } else { out.line(&text) }
}

fn print_details(out: &Output, status: &StoreStatus) -> CliResult {
    if status.trading_state.is_some() {
        out.line(&format!("{}\n", record::table(&[record::entry_of(status)])))?;
    }
    if !status.monitored && !out.is_json() {
        return out.line(&format!(
            "{} is not monitored: it sends no heartbeats, and is never silent.",
            status.store_id
        ));
    }
    out.print(status, |status| table(std::slice::from_ref(status)))?;
    if let Some(reason) = status.agent.as_ref().and_then(|agent| agent.pause_reason.as_ref()) {
        out.line(&format!("write-back is paused: {reason}"))?;
    }
    for difference in tills::comparison(status).iter().flat_map(|it| &it.largest) {
        out.line(&format!("differs in {difference}"))?;
    }
    for agent in &status.agents {
        out.line(&format!("agent {}, last heartbeat at {}", agent.agent_id, agent.last_heartbeat_at))?;
    }
    for silence in &status.silences {
        out.line(&format!("was silent from {} to {}", silence.from, silence.to))?;
    }
    Ok(())
}

fn table(stores: &[StoreStatus]) -> Table {
    let line = |store: &StoreStatus| {
        let limit = store.silent_after_seconds.map(Duration::from_secs).map(humantime::format_duration);
        vec![
            store.store_id.to_string(),
            if store.silent { "silent" } else { "live" }.to_owned(),
            or_blank(store.backlog),
            or_blank(store.complete_through.as_ref()),
            or_blank(limit),
            or_blank(store.last_heartbeat_at.as_ref()),
            tills::mode(store),
            tills::agreement(store),
            or_blank(store.agent.as_ref().and_then(|agent| agent.version.as_ref())),
            or_blank(store.agent.as_ref().and_then(|agent| agent.settings_hash.as_ref())),
            or_blank(store.silent_since.as_ref()),
            or_blank(store.duplicate_agents.then_some("yes")),
            or_blank(store.warning.as_ref()),
            or_blank(
                store.trading_state.filter(|&state| state != TradingState::Open).map(TradingState::name),
            ),
            or_blank(store.name.as_ref()),
        ]
    };
    let always = ["store", "state", "backlog", "complete through", "limit", "last heartbeat"];
    let if_any = [
        "write-back",
        "till",
        "agent",
        "settings",
        "silent since",
        "duplicate agents",
        "warning",
        "trading",
        "name",
    ];
    sparse_table(&always, &if_any, stores.iter().map(line).collect())
}
