//! Validates the `seeds` setting for `config`. With seeds, a node's id comes from its data directory.

use std::path::Path;

use holdfast_process::settings::{ConfigError, wrong};
use holdfast_replica::{Member, NodeId, SEED_ID, automatic_node_id};

use super::{Settings, is_address, list};

/// Returns the seeds as the replica's list of initial members, or `None` if `seeds` is not set.
pub(super) fn parse(settings: &Settings) -> Result<Option<Vec<Member>>, ConfigError> {
    let Some(text) = &settings.seeds else { return Ok(None) };
    if settings.id.is_some() || settings.cluster.is_some() || settings.join.is_some() {
        return wrong("seeds takes the place of id, cluster and join: leave those unset".to_owned());
    }
    let addresses = list(text);
    if addresses.is_empty() || addresses.iter().any(|seed| !is_address(seed) || seed.contains(['=', '/'])) {
        return wrong(format!(
            "seeds must be peer addresses, separated by commas, such as node-1:8087,node-2:8087, got {text:?}"
        ));
    }
    let mut seeds: Vec<Member> = Vec::new();
    for peer in addresses {
        if seeds.iter().any(|seed| seed.peer == peer) {
            return wrong(format!("seeds names {peer} twice"));
        }
        seeds.push(Member { id: SEED_ID, peer, http: String::new() });
    }
    Ok(Some(seeds))
}

/// Returns the id that is stored in `dir`, or a new one if there is none.
pub(super) fn node_id(dir: &Path) -> Result<NodeId, ConfigError> {
    automatic_node_id(dir).map_err(|error| ConfigError(error.to_string()))
}
