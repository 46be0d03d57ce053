//! Reads the shopping baskets for a replay and sets each row's opening stock to a fraction of the baskets' total demand for that
//! row, so that some items can sell out.

use std::collections::{BTreeMap, BTreeSet};
use std::str::FromStr;

use holdfast_files::columns::{SaleOutcome, SaleReader};
use holdfast_sdk::api::LineBody;
use holdfast_sdk::model::{ItemId, StoreId};

use crate::files::rejects::Rejects;
use crate::output::failure::Failure;

/// The fixed-point scale of a `Share`. Shares are integer millionths, so that floating-point rounding never changes a quantity.
const MILLION: u64 = 1_000_000;
/// The maximum number of decimal places in a share.
const MAX_DECIMALS: usize = 6;
const MAX_SHARE: u64 = 1000;

/// The store and item that identify a stock row.
pub type RowKey = (StoreId, ItemId);

/// The items that one customer buys together.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Basket {
    /// The basket's ID in the file.
    pub id: String,
    /// The basket's valid lines.
    pub lines: Vec<LineBody>,
}

/// The parsed contents of a basket file.
#[derive(Debug, Default)]
pub struct Baskets {
    /// The baskets that have at least one valid line, in order of sale.
    pub baskets: Vec<Basket>,
    /// The number of baskets without any valid line.
    pub rejected: u64,
    /// The number of lines read, including rejected ones.
    pub lines: u64,
    /// The number of total rows and repeated headers, which `lines` does not include.
    pub skipped: u64,
}

impl Baskets {
    /// Reads a basket file to its end. Invalid lines are written to `rejects`.
    pub fn read(reader: &mut SaleReader, rejects: &mut Rejects) -> Result<Self, Failure> {
        let mut found = Self::default();
        let mut places: BTreeMap<String, usize> = BTreeMap::new();
        let mut not_sold: BTreeSet<String> = BTreeSet::new();
        while let Some((line, outcome)) = reader.next()? {
            match outcome {
                SaleOutcome::Sale { basket, body } => {
                    found.lines += 1;
                    let baskets = &mut found.baskets;
                    let place = *places.entry(basket).or_insert_with_key(|id| {
                        baskets.push(Basket { id: id.clone(), lines: Vec::new() });
                        baskets.len() - 1
                    });
                    baskets[place].lines.push(body);
                }
                SaleOutcome::Skipped => found.skipped += 1,
                SaleOutcome::Rejected { basket, reason } => {
                    found.lines += 1;
                    rejects.add(line, &reason.text, &reader.record_text())?;
                    not_sold.extend(basket);
                }
            }
        }
        found.rejected = not_sold.iter().filter(|id| !places.contains_key(*id)).count() as u64;
        rejects.flush()?;
        Ok(found)
    }

    /// Returns each row's opening stock: `share` of the baskets' total demand for it, rounded up.
    pub fn opening(&self, share: Share) -> BTreeMap<RowKey, u64> {
        let mut rows: BTreeMap<RowKey, u64> = BTreeMap::new();
        for line in self.baskets.iter().flat_map(|basket| &basket.lines) {
            let units = rows.entry((line.store_id.clone(), line.item_id.clone())).or_default();
            *units = units.saturating_add(line.qty.get());
        }
        rows.values_mut().for_each(|units| *units = share.of(*units));
        rows
    }
}

/// The fraction of a row's demand that becomes its opening stock, as a fixed-point number with six decimal places.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Share(u64);

impl Share {
    /// Returns this share of `units`, rounded up and saturating at `u64::MAX`.
    pub fn of(self, units: u64) -> u64 {
        let millionths = u128::from(units) * u128::from(self.0);
        u64::try_from(millionths.div_ceil(u128::from(MILLION))).unwrap_or(u64::MAX)
    }
}

impl FromStr for Share {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let bad = || {
            format!(
                "must be 0 to {MAX_SHARE} with at most {MAX_DECIMALS} digits after the point, got {text:?}"
            )
        };
        let (whole, decimals) = text.split_once('.').unwrap_or((text, "0"));
        let is_digits = |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit());
        if !is_digits(whole) || !is_digits(decimals) || decimals.len() > MAX_DECIMALS {
            return Err(bad());
        }
        let whole: u64 = whole.parse().map_err(|_| bad())?;
        let millionths: u64 = format!("{decimals:0<MAX_DECIMALS$}").parse().map_err(|_| bad())?;
        let share = whole.checked_mul(MILLION).and_then(|whole| whole.checked_add(millionths));
        share.filter(|share| *share <= MAX_SHARE * MILLION).map(Self).ok_or_else(bad)
    }
}

#[cfg(test)]
mod tests {
    use clap::{Args, Command, FromArgMatches};
    use holdfast_files::columns::StockArgs;
    use indicatif::ProgressBar;

    use super::*;

    fn read(text: &str) -> (Baskets, String) {
        let dir = tempfile::tempdir().unwrap();
        let (path, rejects) = (dir.path().join("baskets.csv"), dir.path().join("rejects.csv"));
        std::fs::write(&path, text).unwrap();
        let mut file = Rejects::create(&rejects, false).unwrap();
        let matches = StockArgs::augment_args(Command::new("replay")).get_matches_from(["replay"]);
        let defaults = StockArgs::from_arg_matches(&matches).unwrap();
        let mut reader = SaleReader::open(&path, &defaults, &ProgressBar::hidden()).unwrap();
        let found = Baskets::read(&mut reader, &mut file).unwrap();
        (found, std::fs::read_to_string(rejects).unwrap())
    }

    #[test]
    fn lines_are_grouped_into_baskets_in_file_order_and_invalid_lines_are_rejected() {
        let (found, rejects) = read(
            "sold_at,basket_id,store_id,product_id,quantity\n\
             t,2,S1,A,2\nt,1,S1,A,3\nt,2,S1,B,1\nt,1,S2,A,0\nt,3,S1,A,x\nt,4,S1\nt,5,S1,A,0\nt,,S1,A,1\n",
        );
        let ids: Vec<_> =
            found.baskets.iter().map(|basket| (basket.id.as_str(), basket.lines.len())).collect();
        assert_eq!(ids, [("2", 2), ("1", 1)]);
        assert_eq!((found.lines, found.rejected), (8, 2));
        let lines: Vec<_> = rejects.lines().skip(1).map(|line| line.split(',').next().unwrap()).collect();
        assert_eq!(lines, ["5", "6", "7", "8", "9"]);
        assert!(rejects.contains("5,the quantity is 0: nothing was sold,\"t,1,S2,A,0\""), "{rejects}");
    }

    #[test]
    fn other_csv_dialects_give_the_same_baskets() {
        let (clean, _) = read("basket_id,store_id,product_id,quantity\n7,31,88,2\n7,31,89,1200\n");
        for text in [
            "basket_id,store_id,product_id,quantity\r7,31,88,2\r7,31,89,1200\r",
            "basket_id,store_id,product_id,quantity\n7.0,31.0,88.0,2.0\n7.0,31.0,89.0,1200.0\n",
            "Order ID;Location;SKU;Qty\n7;31;88;2,0\n7;31;89;1.200\nTotal;;;1.202\n",
        ] {
            let (found, rejects) = read(text);
            assert_eq!(found.baskets, clean.baskets, "{text}");
            assert_eq!((found.lines, rejects.lines().count()), (2, 1), "{rejects}");
        }
        let (found, rejects) = read("basket_id,store_id,product_id,quantity\n7,31,89,1,200\n");
        assert_eq!((found.baskets.len(), rejects.lines().count()), (0, 2));
    }

    #[test]
    fn opening_stock_is_the_share_of_demand_rounded_up() {
        let (found, _) =
            read("basket_id,store_id,product_id,quantity\n1,S1,A,2\n2,S1,A,3\n1,S1,B,1\n3,S2,A,10\n");
        let opening = |share: &str| found.opening(share.parse().unwrap()).into_values().collect::<Vec<_>>();
        assert_eq!(opening("0.9"), [5, 1, 9]);
        assert_eq!(opening("1"), [5, 1, 10]);
        assert_eq!(opening("0"), [0, 0, 0]);
        assert_eq!(opening("1.1"), [6, 2, 11]);
    }

    #[test]
    fn a_share_is_computed_without_floating_point_error() {
        assert_eq!("0.1".parse::<Share>().unwrap().of(30), 3);
        assert_eq!("1.1".parse::<Share>().unwrap().of(10), 11);
        assert_eq!("1000".parse::<Share>().unwrap().of(u64::MAX), u64::MAX);
        for bad in ["", "-1", ".5", "1.", "0.1234567", "1e3", "1000.1", "x", "99999999999999999999"] {
            assert!(bad.parse::<Share>().is_err(), "{bad}");
        }
    }
}
