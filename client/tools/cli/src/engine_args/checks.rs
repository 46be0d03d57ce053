//! The arguments of `holdfast audit` and `holdfast compare`.

use std::time::Duration;

use clap::Args;
use holdfast_engines::cluster::audit::AuditOptions;
use holdfast_engines::cluster::compare::CompareOptions;

use crate::duration;

/// Arguments of `holdfast audit`.
#[derive(Debug, Args)]
pub struct AuditArgs {
    /// Maximum time to wait for all nodes to reach the same applied index, which may not happen while writes continue. A bare
    /// number is in seconds
    #[arg(long, default_value = "60s", value_name = "DURATION", value_parser = duration::wait)]
    within: Duration,
    /// Audit only the nodes in --endpoints instead of all members, such as when the others are unreachable from here
    #[arg(long)]
    only_endpoints: bool,
}

impl AuditArgs {
    pub fn into_options(self) -> AuditOptions {
        AuditOptions { within: self.within, only_endpoints: self.only_endpoints }
    }
}

/// Arguments of `holdfast compare`.
#[derive(Debug, Args)]
pub struct Compare {
    /// Address of the sync service
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:8083")]
    sync: String,
}

impl Compare {
    pub fn into_options(self) -> CompareOptions {
        CompareOptions { sync: self.sync }
    }
}
