//! The options with which a command names the lot of its goods.

use clap::Args;
use holdfast_sdk::api::Date;
use holdfast_sdk::model::LotCode;

/// The lot of all of a command's units, as far as it is known.
#[derive(Debug, Args)]
pub struct LotArgs {
    /// Code of the goods' lot
    #[arg(long)]
    lot: Option<LotCode>,
    /// Last day on which the goods may be sold, such as 2027-01-31
    #[arg(long, value_name = "DATE")]
    expires_on: Option<Date>,
}

impl LotArgs {
    /// The members `lot` and `expiresOn` of a request.
    pub fn members(self) -> (Option<LotCode>, Option<Date>) {
        (self.lot, self.expires_on)
    }
}
