//! Fits the connection limit to the process's file descriptor limit at start-up, so that connections cannot use up the
//! descriptors needed for files.

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// File descriptors kept back from clients, for files and for connections to peers and other processes.
pub const RESERVED_DESCRIPTORS: usize = 256;

/// Returns how many of the `wanted` connections the descriptor limit allows, and at least one. It first raises the soft limit as
/// far as needed and permitted, and logs a warning if that is not enough.
pub fn connections_within_reach(wanted: usize) -> usize {
    let needed = wanted.saturating_add(RESERVED_DESCRIPTORS) as u64;
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    // `None` means unlimited.
    let Some(soft) = current.filter(|soft| *soft < needed) else { return wanted };
    let raised = maximum.map_or(needed, |hard| hard.min(needed));
    let reached = match setrlimit(Resource::Nofile, Rlimit { current: Some(raised), maximum }) {
        Ok(()) => raised,
        Err(_) => soft,
    };
    if reached >= needed {
        return wanted;
    }
    let connections =
        usize::try_from(reached).unwrap_or(usize::MAX).saturating_sub(RESERVED_DESCRIPTORS).max(1);
    tracing::warn!(
        connections,
        wanted,
        descriptors = reached,
        needed,
        "this process may open too few files for the connections that are set: raise the limit (ulimit -n)"
    );
    connections
}
