//! `holdfast stocktake tally`: adds, corrects or withdraws one tally. `sheet` loads a file of them.

use clap::Args;
use holdfast_engines::cluster::time_zone::DayOrTime;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_files::columns::CountedGoods;
use holdfast_sdk::api::time::Timestamp;
use holdfast_sdk::api::{LineFilter, NewTally, Stocktake, Tally};
use holdfast_sdk::model::{ItemId, Place, StocktakeId, TallyId};
use holdfast_sdk::{Client, Error};
use serde::Serialize;
use uuid::Uuid;

use super::review;
use super::sheet::SheetArgs;
use crate::retail::args::row_args::value;

/// Arguments of `holdfast stocktake tally`.
#[derive(Debug, Args)]
pub struct TallyArgs {
    /// Stocktake ID
    stocktake: StocktakeId,
    /// Item ID or, with --barcode, a barcode
    #[arg(required_unless_present_any = ["withdraw", "file"], conflicts_with_all = ["withdraw", "file"], requires = "qty")]
    item: Option<String>,
    /// Units found, or cases if the barcode is that of a case. 0 counts the place as empty
    qty: Option<u64>,
    /// Take ITEM as a barcode
    #[arg(long, conflicts_with_all = ["withdraw", "file"])]
    barcode: bool,
    /// Where the units were found. An item's count occurs at its last tally in "shelf" or "sales floor", or else at its last tally
    #[arg(long, conflicts_with = "withdraw")]
    place: Option<Place>,
    /// When the units were counted, in RFC 3339 format, or a date for the end of that day in the chain's time zone [default: now, or
    /// the modification time of --file]
    #[arg(long, value_name = "DATE|TIME", conflicts_with = "withdraw")]
    occurred_at: Option<DayOrTime>,
    /// ID of the new tally, generated if omitted. Reuse it to retry safely
    #[arg(long, conflicts_with_all = ["correct", "withdraw", "file"])]
    id: Option<TallyId>,
    /// Replace this tally instead of adding one. It keeps its place and time unless they are given
    #[arg(long, value_name = "TALLY", conflicts_with_all = ["withdraw", "file"])]
    correct: Option<TallyId>,
    /// Take this tally back
    #[arg(long, value_name = "TALLY", conflicts_with = "file")]
    withdraw: Option<TallyId>,
    #[command(flatten)]
    sheet: SheetArgs,
}

/// The result of sending one tally, in the shape of `-o json`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Tallied {
    tally_id: TallyId,
    #[serde(flatten)]
    stocktake: Stocktake,
}

impl TallyArgs {
    pub fn loads_a_sheet(&self) -> bool {
        self.sheet.file.is_some()
    }

    pub async fn run(&self, client: &Client, out: &Output) -> CliResult {
        let occurred_at = match self.occurred_at {
            Some(at) => Some(at.past_end(client, "--occurred-at").await?.into()),
            None => None,
        };
        if let Some(file) = &self.sheet.file {
            return self
                .sheet
                .load(client, out, self.stocktake, file, self.place.as_ref(), occurred_at)
                .await;
        }
        let (tally, verb) = match (&self.withdraw, &self.correct) {
            (Some(id), _) => {
                let (item, stored) = self.stored(client, id).await?;
                let revision = stored.revision.saturating_add(1);
                (withdrawal(item, stored, revision), "withdrawn")
            }
            (None, Some(id)) => {
                let mut tally = self.stated(id.clone(), occurred_at)?;
                let (_, stored) = self.stored(client, id).await?;
                (tally.place, tally.revision) =
                    (tally.place.or(stored.place), stored.revision.saturating_add(1));
                (tally, "corrected")
            }
            (None, None) => {
                (self.stated(self.id.clone().unwrap_or_else(random_id), occurred_at)?, "recorded")
            }
        };
        let tally_id = tally.tally_id.clone();
        let advice = match self.withdraw.as_ref().or(self.correct.as_ref()) {
            Some(_) => "run this command again".to_owned(),
            None => format!("retry with --id {tally_id}"),
        };
        let stocktake =
            client.add_tallies(self.stocktake, vec![tally]).await.map_err(|error| error.about(&advice))?;
        // The cluster ignores a tally whose ID has a higher revision, which a generated ID cannot have.
        if self.id.is_some() && self.stored(client, &tally_id).await?.1.revision > 0 {
            return Err(Failure::Check(format!(
                "tally {tally_id} has been corrected, so this one was ignored; use --correct or another --id"
            )));
        }
        let tallied = Tallied { tally_id, stocktake };
        out.line(&format!("tally {} is {verb}", tallied.tally_id))?;
        out.print(&tallied, |tallied| review::summary_table(&tallied.stocktake))
    }

    /// Builds the tally that the arguments describe.
    fn stated(&self, id: TallyId, occurred_at: Option<Timestamp>) -> Result<NewTally, Failure> {
        let (word, qty) =
            self.item.as_deref().zip(self.qty).expect("clap requires the item and the quantity");
        let goods = if self.barcode {
            value("ITEM", word, str::parse).map(CountedGoods::Code)
        } else {
            value("ITEM", word, str::parse).map(CountedGoods::Item)
        };
        let mut tally = new_tally(id, goods.map_err(Failure::Usage)?, qty);
        (tally.place, tally.occurred_at) = (self.place.clone(), occurred_at.map(String::from));
        Ok(tally)
    }

    /// Finds a tally. The cluster would store a mistyped ID as a new tally, and ignore a revision below the stored one.
    async fn stored(&self, client: &Client, id: &TallyId) -> Result<(ItemId, Tally), Failure> {
        let found = stored_tallies(client, self.stocktake).await?.find(|(_, tally)| tally.tally_id == *id);
        found.ok_or_else(|| {
            Failure::Check(format!(
                "the stocktake has no tally {id}, or it is withdrawn; holdfast stocktake show {} --item ITEM lists an item's tallies",
                self.stocktake
            ))
        })
    }
}

fn random_id() -> TallyId {
    TallyId::new(Uuid::new_v4().simple().to_string()).expect("hexadecimal digits are a valid ID")
}

/// Builds a tally without a place or a time.
pub fn new_tally(id: TallyId, goods: CountedGoods, qty: u64) -> NewTally {
    let mut tally = NewTally::new(id, qty);
    match goods {
        CountedGoods::Item(item) => tally.item_id = Some(item),
        CountedGoods::Code(code) => tally.code = Some(code),
    }
    tally
}

/// Builds the request that takes back a stored tally.
pub fn withdrawal(item: ItemId, stored: Tally, revision: u32) -> NewTally {
    let mut tally = new_tally(stored.tally_id, CountedGoods::Item(item), stored.qty);
    (tally.place, tally.revision, tally.withdrawn) = (stored.place, revision, true);
    tally
}

/// Reads every tally that is not withdrawn, with its item.
pub async fn stored_tallies(
    client: &Client,
    stocktake: StocktakeId,
) -> Result<impl Iterator<Item = (ItemId, Tally)> + use<>, Error> {
    let lines = client.stocktake_lines(stocktake, Some(LineFilter::Counted)).await?;
    Ok(lines.into_iter().flat_map(|line| {
        let item = line.item_id;
        line.tallies.into_iter().map(move |tally| (item.clone(), tally))
    }))
}
