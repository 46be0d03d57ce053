//! One week of real shopping baskets, which the `trading` and `archive` benchmarks replay in a loop.

use std::collections::HashMap;
use std::fs::File;
use std::io::{BufRead, BufReader};

use flate2::read::GzDecoder;
use holdfast_sdk::model::{ItemId, Line, Quantity, StoreId};

use crate::failure::{During, Result, fail};

/// The path of the sales data, relative to the repository root from which `scripts/bench` runs.
const BASKETS: &str = "tests/data/retail-week.csv.gz";

/// A store and an item that it sold.
pub struct Row {
    pub store: StoreId,
    pub item: ItemId,
    pub weekly_units: u64,
}

/// A line of a basket.
#[derive(Clone, Copy)]
pub struct Sale {
    /// An index into [`Week::rows`].
    pub row: usize,
    pub qty: Quantity,
}

/// The week's shopping baskets in the order of sale. Lines with quantity 0 are omitted.
#[derive(Default)]
pub struct Week {
    pub rows: Vec<Row>,
    pub baskets: Vec<Vec<Sale>>,
}

impl Week {
    pub fn load() -> Result<Self> {
        Self::parse(BufReader::new(GzDecoder::new(File::open(BASKETS).during(BASKETS)?))).during(BASKETS)
    }

    pub fn parse(csv: impl BufRead) -> Result<Self> {
        let (mut week, mut rows, mut baskets) = (Self::default(), HashMap::new(), HashMap::new());
        for line in csv.lines().skip(1) {
            let line = line.during("a line")?;
            let [_, basket, store, item, qty] = line.split(',').collect::<Vec<_>>()[..] else {
                return fail(format!("{line:?} does not have five fields"));
            };
            let Ok(qty) = Quantity::new(qty.parse().during(&line)?) else { continue };
            let (store, item) = (StoreId::new(store).during(&line)?, ItemId::new(item).during(&line)?);
            let row = *rows.entry((store.clone(), item.clone())).or_insert_with(|| {
                week.rows.push(Row { store, item, weekly_units: 0 });
                week.rows.len() - 1
            });
            let basket = *baskets.entry(basket.to_owned()).or_insert_with(|| {
                week.baskets.push(Vec::new());
                week.baskets.len() - 1
            });
            week.rows[row].weekly_units += qty.get();
            week.baskets[basket].push(Sale { row, qty });
        }
        if week.baskets.is_empty() { fail("there are no baskets") } else { Ok(week) }
    }

    pub fn line(&self, sale: Sale) -> Line {
        let Row { store, item, .. } = &self.rows[sale.row];
        Line { store: store.clone(), item: item.clone(), qty: sale.qty }
    }
}
