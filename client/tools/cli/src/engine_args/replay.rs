//! The arguments of `holdfast replay`.

use std::path::PathBuf;

use clap::{Args, value_parser};
use holdfast_engines::load::replay::{DeferredOptions, ReplayOptions, Share};
use holdfast_files::columns::StockArgs;

/// Arguments of `holdfast replay`.
#[derive(Debug, Args)]
pub struct ReplayArgs {
    /// CSV, xlsx, JSON or Parquet file with the columns basket_id, store_id, product_id and quantity, or their usual synonyms, in
    /// order of sale. May be gzipped
    file: PathBuf,
    /// Opening stock of each row as a fraction of the baskets' demand for it, rounded up
    #[arg(long, default_value = "0.9")]
    share: Share,
    /// Number of concurrent buyers
    #[arg(long, default_value_t = 16, value_parser = buyers)]
    buyers: usize,
    /// Percentage of holds to release instead of confirming
    #[arg(long, default_value_t = 5.0, value_name = "PERCENT", value_parser = percent)]
    release_percent: f64,
    /// Random seed that selects which holds are released
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Play only the first COUNT baskets, and derive the opening stock from those
    #[arg(long, value_name = "COUNT")]
    baskets: Option<usize>,
    /// Play the baskets COUNT times, with opening stock for all repetitions
    #[arg(long, value_name = "COUNT", default_value_t = 1, value_parser = value_parser!(u16).range(1..=100))]
    times: u16,
    /// CSV file for rejected lines, with line numbers and reasons [default: in the present directory, the file's name ending in
    /// .rejects.csv]
    #[arg(long, value_name = "FILE")]
    reject_file: Option<PathBuf>,
    /// Shell command to run once half of the baskets have been played. The buyers continue while it runs
    #[arg(long, value_name = "COMMAND")]
    at_half: Option<String>,
    /// Play the baskets through the order service at this address, as orders that are paid or cancelled
    #[arg(long, value_name = "HOST:PORT")]
    orders: Option<String>,
    #[command(flatten)]
    deferred: DeferredArgs,
    #[command(flatten)]
    input: StockArgs,
}

impl ReplayArgs {
    pub fn into_options(self) -> ReplayOptions {
        ReplayOptions {
            file: self.file,
            share: self.share,
            buyers: self.buyers,
            release_percent: self.release_percent,
            seed: self.seed,
            baskets: self.baskets,
            times: self.times,
            reject_file: self.reject_file,
            at_half: self.at_half,
            orders: self.orders,
            deferred: self.deferred.into_options(),
            input: self.input,
        }
    }
}

/// Arguments of `holdfast replay --deferred`.
#[derive(Debug, Args)]
struct DeferredArgs {
    /// Sell the baskets as deferred orders from overlapping groups of the stores REPLAY-1 to REPLAY-6, with partial fulfillments,
    /// moves, cancellations, returns and shelf counts. --release-percent of the orders are abandoned before payment
    #[arg(long = "deferred")]
    is_enabled: bool,
    /// Percentage of paid orders that move open units to other stores, where these have stock
    #[arg(long, requires = "is_enabled", default_value_t = 10.0, value_name = "PERCENT", value_parser = percent)]
    move_percent: f64,
    /// Percentage of paid orders that cancel some or all of their open units
    #[arg(long, requires = "is_enabled", default_value_t = 10.0, value_name = "PERCENT", value_parser = percent)]
    cancel_percent: f64,
    /// Percentage of fulfilled orders that return some units
    #[arg(long, requires = "is_enabled", default_value_t = 10.0, value_name = "PERCENT", value_parser = percent)]
    return_percent: f64,
    /// Percentage of paid orders that have one of their shelves counted while they wait
    #[arg(long, requires = "is_enabled", default_value_t = 50.0, value_name = "PERCENT", value_parser = percent)]
    count_percent: f64,
}

impl DeferredArgs {
    fn into_options(self) -> DeferredOptions {
        DeferredOptions {
            is_enabled: self.is_enabled,
            move_percent: self.move_percent,
            cancel_percent: self.cancel_percent,
            return_percent: self.return_percent,
            count_percent: self.count_percent,
        }
    }
}

fn buyers(text: &str) -> Result<usize, String> {
    text.parse()
        .ok()
        .filter(|count| (1..=10_000).contains(count))
        .ok_or_else(|| "must be 1 to 10000".to_owned())
}

fn percent(text: &str) -> Result<f64, String> {
    text.parse()
        .ok()
        .filter(|percent| (0.0..=100.0).contains(percent))
        .ok_or_else(|| "must be 0 to 100".to_owned())
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Flags {
        #[command(flatten)]
        args: ReplayArgs,
    }

    #[test]
    fn the_options_of_deferred_orders_require_the_mode() {
        let parse = |flags: &[&str]| Flags::try_parse_from([&["replay", "in.csv"], flags].concat());
        assert!(!parse(&[]).unwrap().args.deferred.is_enabled);
        for flag in ["--move-percent", "--cancel-percent", "--return-percent", "--count-percent"] {
            assert!(parse(&[flag, "50"]).is_err(), "{flag}");
            assert!(parse(&["--deferred", flag, "101"]).is_err(), "{flag}");
            assert!(parse(&["--deferred", flag, "50"]).unwrap().args.deferred.is_enabled, "{flag}");
        }
    }

    #[test]
    fn percentages_and_counts_have_bounds() {
        assert_eq!((percent("0"), percent("100"), buyers("1")), (Ok(0.0), Ok(100.0), Ok(1)));
        for bad in ["-1", "100.1", "NaN", "x", ""] {
            assert!(percent(bad).is_err(), "{bad}");
        }
        for bad in ["0", "10001", "-1", "x"] {
            assert!(buyers(bad).is_err(), "{bad}");
        }
    }
}
