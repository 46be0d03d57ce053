//! The back office's download job: reads a list from the cluster, and writes it as a workbook.
//!
//! The page sends only a description, as gzipped JSON: which list, with which filters, and its columns with their titles and labels in
//! the viewer's language. A table that the page has computed itself, such as a plan, comes with its rows instead.

mod column;
mod derived;
mod source;

use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

use base64::prelude::{BASE64_STANDARD, Engine};
use flate2::read::GzDecoder;
use holdfast_job::workbook::{MAX_ROWS, MAX_TABLE_BYTES, Table, Workbook};
use holdfast_sdk::Client;
use holdfast_sdk::api::Problem;
use holdfast_sdk::model::StoreId;
use jiff::tz::TimeZone;
use serde::Deserialize;
use serde_json::{Value, json};

use self::column::Column;
use self::source::{Catalog, ListRoute, Source, attach_references};
use super::baselines;
use crate::Task;
use crate::cluster::{members, time_zone};
use crate::output::Output;
use crate::output::failure::Failure;

/// A job's working directory is deleted when it ends.
const WORKING_DIRECTORY: &str = ".";

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
enum Description {
    List(List),
    Table(Table),
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct List {
    /// They are read one after the other.
    sources: Vec<Source>,
    columns: Vec<Column>,
    /// The zone in which times are written, if it is not the chain's.
    time_zone: Option<String>,
    /// Takes the listed rows from one snapshot of this store, each with its `baseline`.
    baselines_of: Option<StoreId>,
}

/// Reports `{"workbook": BASE64}`, or `{"maxRows": N}` if the list is longer than that.
#[inline(never)]
pub fn run<'a>(file: PathBuf, client: &'a Client, out: &'a Output) -> Task<'a> {
    Box::pin(async move {
        let description = read(&file)
            .map_err(|cause| Failure::Usage(format!("the download's description cannot be read: {cause}")))?;
        let workbook = match description {
            Description::Table(table) => {
                Some(table.to_workbook(Path::new(WORKING_DIRECTORY)).map_err(invalid)?)
            }
            Description::List(list) => list.to_workbook(client, out).await?,
        };
        match workbook {
            Some(bytes) => out.json(&json!({"workbook": BASE64_STANDARD.encode(bytes)})),
            None => out.json(&json!({"maxRows": MAX_ROWS})),
        }
    })
}

fn read(file: &Path) -> std::io::Result<Description> {
    let mut json = Vec::new();
    GzDecoder::new(File::open(file)?).take(MAX_TABLE_BYTES as u64 + 1).read_to_end(&mut json)?;
    if json.len() > MAX_TABLE_BYTES {
        return Err(std::io::Error::other(format!("it exceeds {} MiB", MAX_TABLE_BYTES >> 20)));
    }
    Ok(serde_json::from_slice(&json)?)
}

fn invalid(problem: Problem) -> Failure {
    Failure::Usage(problem.detail)
}

impl List {
    /// Returns `None` if the list has more than [`MAX_ROWS`] records.
    async fn to_workbook(&self, client: &Client, out: &Output) -> Result<Option<Vec<u8>>, Failure> {
        let zone = match &self.time_zone {
            Some(name) => TimeZone::get(name)
                .map_err(|_| Failure::Usage(format!("the time zone {name:?} is unknown")))?,
            None => time_zone::fetch(client).await?,
        };
        let titles = Vec::from_iter(self.columns.iter().map(|column| column.title.clone()));
        let mut workbook = Workbook::new(&titles, Path::new(WORKING_DIRECTORY)).map_err(invalid)?;
        let mut snapshot = match &self.baselines_of {
            Some(store) => Some(baselines::rows(client, store).await?),
            None => None,
        };
        let has_entries = self.sources.iter().any(|source| matches!(source.list, ListRoute::Catalog));
        let epoch = if has_entries { Some(members::epoch(client).await?) } else { None };
        let mut catalog = Catalog::default();
        let progress = out.progress(MAX_ROWS as u64, "download");
        let mut count = 0;
        for source in &self.sources {
            let mut pages = source.pages(client);
            while let Some(mut records) = pages.next().await? {
                count += records.len();
                if count > MAX_ROWS {
                    return Ok(None);
                }
                if let Some(rows) = &mut snapshot {
                    let in_snapshot = |listed: &Value| rows.remove(listed["itemId"].as_str()?);
                    records = records.iter().filter_map(in_snapshot).collect();
                } else if self.columns.iter().any(Column::needs_catalog) {
                    catalog.attach(client, &mut records).await?;
                }
                if matches!(source.list, ListRoute::Movements | ListRoute::History(..)) {
                    attach_references(client, &mut records).await?;
                }
                for record in &mut records {
                    if let Some(epoch) = &epoch {
                        baselines::add_to_entry(epoch, record)?;
                    }
                    derived::add_fields(&source.list, record);
                    let cells = Vec::from_iter(self.columns.iter().map(|column| column.cell(record, &zone)));
                    workbook.push(&cells).map_err(invalid)?;
                }
                progress.set_position(count as u64);
            }
        }
        workbook.finish().map(Some).map_err(invalid)
    }
}
