//! The options of the commands that reserve lines.

use clap::Args;
use holdfast_engines::output::row_name::group_item_name;
use holdfast_sdk::Error;
use holdfast_sdk::api::SourcedLineBody;

use crate::retail::args::occurred::rfc3339_time;

/// Which units a command's lines may take.
#[derive(Debug, Args)]
pub struct Sourcing {
    /// Let several stores share a group's line that no single store can supply
    #[arg(long)]
    pub allow_split: bool,
    /// Also take incoming units that are due by this time, in RFC 3339 format
    #[arg(long, value_name = "TIME", value_parser = rfc3339_time)]
    pub accept_until: Option<String>,
    /// Take no stock from a store that is silent
    #[arg(long)]
    pub live_only: bool,
    /// Reserve every line even beyond what is sellable, because the units are at hand. Needs the stock role, and can oversell a row
    #[arg(long)]
    force: bool,
}

impl Sourcing {
    /// Applies `--force` to `lines`.
    pub fn lines(&self, mut lines: Vec<SourcedLineBody>) -> Result<Vec<SourcedLineBody>, Error> {
        for line in &mut lines {
            if let Some(group) = line.group_id.as_ref().filter(|_| self.force) {
                let name = group_item_name(group.as_str(), line.item_id.as_str());
                return Err(Error::Invalid(format!(
                    "--force needs a store on every line, but {name} names a group"
                )));
            }
            line.force = self.force;
        }
        Ok(lines)
    }
}
