//! What the back office asks of a job's process.
//!
//! A request has only the options that a viewer may choose, so it cannot name another file on this machine. Values stay as the viewer
//! wrote them: the command validates them, with the same messages as at a terminal.

use std::ffi::OsString;
use std::time::Duration;

use serde::{Deserialize, Serialize};

/// The whole input of a job's process.
#[derive(Serialize, Deserialize)]
pub struct Job {
    /// Where it runs, and for whom.
    pub connection: Connection,
    /// What it does.
    pub request: JobRequest,
}

/// The cluster and the viewer's credentials. It has no `Debug`, so that the key cannot reach a log.
#[derive(Serialize, Deserialize)]
pub struct Connection {
    /// The client addresses of some nodes.
    pub endpoints: Vec<String>,
    /// The absolute path of the CA certificates, which need not be UTF-8.
    pub ca: Option<OsString>,
    /// The timeout of each request.
    pub timeout: Duration,
    /// The viewer's key or token.
    pub api_key: Option<String>,
    /// The file in which the office renews the viewer's token. It overrides `api_key`.
    pub token_file: Option<OsString>,
    /// The name that movements record as their `staff`.
    pub staff: Option<String>,
}

/// The commands that the back office can run.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum JobRequest {
    /// `holdfast import`.
    Import(ImportRequest),
    /// `holdfast store import`.
    StoreImport(StoreImportRequest),
    /// `holdfast transfer import`.
    TransferImport(TransferImportRequest),
    /// Writes a list as a workbook, which is the job's report.
    Download(DownloadRequest),
    /// `holdfast undo`.
    Undo(UndoRequest),
    /// `holdfast dead-letter settle`.
    Settle(SettleRequest),
    /// `holdfast plan replenishment`.
    Replenishment(ReplenishmentRequest),
    /// `holdfast plan safety-stock`.
    SafetyStock(SafetyStockRequest),
    /// `holdfast plan counts --dry-run`.
    Counts(CountsRequest),
}

impl JobRequest {
    /// Whether the job may change the cluster.
    pub fn writes(&self) -> bool {
        match self {
            Self::Import(request) => !request.dry_run,
            Self::StoreImport(request) => !request.dry_run,
            Self::TransferImport(request) => !request.dry_run,
            Self::Undo(request) => !request.dry_run,
            Self::Settle(_) => true,
            Self::Replenishment(_) | Self::SafetyStock(_) | Self::Counts(_) | Self::Download(_) => false,
        }
    }

    /// The name of the upload, if the job reads one.
    pub fn file_mut(&mut self) -> Option<&mut String> {
        match self {
            Self::Import(request) => Some(&mut request.file),
            Self::StoreImport(request) => Some(&mut request.file),
            Self::TransferImport(request) => Some(&mut request.file),
            Self::Download(request) => Some(&mut request.file),
            Self::Undo(_)
            | Self::Settle(_)
            | Self::Replenishment(_)
            | Self::SafetyStock(_)
            | Self::Counts(_) => None,
        }
    }
}

/// The options of [`JobRequest::Import`].
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct ImportRequest {
    /// The name of the upload, in the process's working directory.
    pub file: String,
    /// `create` or `set`.
    pub mode: Option<String>,
    /// When the quantities were true.
    pub as_of: Option<String>,
    /// The file's modification time on the viewer's machine.
    pub saved_at: Option<String>,
    /// The largest change to accept, in units or as a percentage.
    pub max_change: Option<String>,
    /// The store of every row.
    pub store: Option<String>,
    /// The columns of fields, each as `FIELD=HEADER`.
    pub column: Vec<String>,
    /// The locations to read, in a file with one column for each.
    pub location: Vec<String>,
    /// The sheet of a workbook.
    pub sheet: Option<String>,
    /// The field separator of a CSV file.
    pub separator: Option<String>,
    /// The encoding of a text file.
    pub encoding: Option<String>,
    /// `point` or `comma`.
    pub decimal_mark: Option<String>,
    /// The currency of the costs for which the file states none.
    pub currency: Option<String>,
    /// The time from which the costs apply.
    pub cost_from: Option<String>,
    /// The dated costs replace those with a later date.
    pub replace_later_costs: bool,
    /// Only report what would change.
    pub dry_run: bool,
    /// Accept a large change, and what `zero_absent` erases.
    pub yes: bool,
    /// Count the rows that the file lacks as 0.
    pub zero_absent: bool,
    /// The file is a count of the shelves.
    pub physical_count: bool,
    /// Add up the lines of one row.
    pub sum_duplicates: bool,
    /// Leave out a line that repeats an earlier one.
    pub drop_duplicates: bool,
    /// Import only stock.
    pub no_catalog: bool,
    /// Import only the catalog.
    pub catalog_only: bool,
    /// Quantities are the API's whole numbers, such as grams.
    pub whole_numbers: bool,
    /// Read stock even from a file that looks like a sales log.
    pub as_stock: bool,
    /// Give weighed items the unit of their lines.
    pub adopt_units: bool,
    /// `day-first` or `month-first`, for expiry dates.
    pub date_order: Option<String>,
    /// Read a dash in place of a quantity as 0.
    pub dash_is_zero: bool,
    /// Take IDs exactly as written.
    pub raw: bool,
    /// Which lines and columns count.
    #[serde(flatten)]
    pub selection: Selection,
}

/// The options of [`JobRequest::StoreImport`].
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct StoreImportRequest {
    /// The name of the upload, in the process's working directory.
    pub file: String,
    /// Which lines and columns count.
    #[serde(flatten)]
    pub selection: Selection,
    /// The columns of fields, each as `FIELD=HEADER`.
    pub column: Vec<String>,
    /// The time zone of the times that have no offset.
    pub time_zone: Option<String>,
    /// `day-first` or `month-first`.
    pub date_order: Option<String>,
    /// The field separator of a CSV file.
    pub separator: Option<String>,
    /// The sheet of a workbook.
    pub sheet: Option<String>,
    /// The encoding of a text file.
    pub encoding: Option<String>,
    /// Only report what would change.
    pub dry_run: bool,
}

/// The options of [`JobRequest::TransferImport`].
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct TransferImportRequest {
    /// The name of the upload, in the process's working directory.
    pub file: String,
    /// `requests`, `shipments`, `deliveries` or `supplier-returns`.
    #[serde(rename = "as")]
    pub kind: String,
    /// The source store of the lines that name none.
    pub from: Option<String>,
    /// The destination store of the lines that name none.
    pub to: Option<String>,
    /// The supplier of the lines that name none.
    pub supplier: Option<String>,
    /// The reference of the lines that have none.
    pub reference: Option<String>,
    /// The currency of the deliveries' costs for which the file states none.
    pub currency: Option<String>,
    /// When the goods of shipments or supplier returns left.
    pub occurred_at: Option<String>,
    /// Add up the lines of one item in a document.
    pub sum_duplicates: bool,
    /// Leave out a line that repeats an earlier one.
    pub drop_duplicates: bool,
    /// Which lines and columns count.
    #[serde(flatten)]
    pub selection: Selection,
    /// `point` or `comma`.
    pub decimal_mark: Option<String>,
    /// Quantities are the API's whole numbers, such as grams.
    pub whole_numbers: bool,
    /// The columns of fields, each as `FIELD=HEADER`.
    pub column: Vec<String>,
    /// The time zone of the times that have no offset.
    pub time_zone: Option<String>,
    /// `day-first` or `month-first`.
    pub date_order: Option<String>,
    /// The field separator of a CSV file.
    pub separator: Option<String>,
    /// The sheet of a workbook.
    pub sheet: Option<String>,
    /// The encoding of a text file.
    pub encoding: Option<String>,
    /// Only report what would change.
    pub dry_run: bool,
}

/// The options that select the lines of an upload, and that use or dismiss its columns.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Selection {
    /// The lines to read, each as `HEADER=VALUE`.
    pub only: Vec<String>,
    /// The columns to leave unread.
    pub ignore_column: Vec<String>,
    /// Make an item of each size and colour.
    pub split_variants: bool,
}

/// The options of [`JobRequest::Download`].
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct DownloadRequest {
    /// The name of the upload that describes the list and its columns.
    pub file: String,
}

/// The options of [`JobRequest::Undo`].
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct UndoRequest {
    /// The ID of the run to take back.
    pub run: String,
    /// Only report what would change.
    pub dry_run: bool,
}

/// The options of [`JobRequest::Settle`].
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct SettleRequest {
    /// Only this store's letters.
    pub store: Option<String>,
    /// Only letters with this cause.
    pub cause: Option<String>,
    /// Only letters that name this item.
    pub item: Option<String>,
    /// Only letters that name this barcode.
    pub code: Option<String>,
    /// The item that the code or the unknown item stands for.
    pub map_to: Option<String>,
    /// The units that one scan stands for.
    pub qty: Option<String>,
    /// `decimal` or `whole`.
    pub quantities: Option<String>,
    /// Mark the item as untracked.
    pub untrack: bool,
    /// Add the item to the catalog.
    pub create: bool,
    /// Only book the events.
    pub replay: bool,
    /// The store in which the events of an unknown one are booked.
    pub to_store: Option<String>,
    /// Book the events under new IDs.
    pub as_new: bool,
    /// Book the differences that `unexplained_stock` notices report.
    pub book: bool,
}

/// The options of [`JobRequest::Replenishment`].
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct ReplenishmentRequest {
    /// Plan only this store.
    pub store: Option<String>,
    /// Replenish a row that lasts less than this duration.
    pub min_cover: Option<String>,
    /// The duration for which such a row is filled up.
    pub cover: Option<String>,
    /// Suggest only deliveries.
    pub no_transfers: bool,
}

/// The options of [`JobRequest::SafetyStock`].
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct SafetyStockRequest {
    /// Plan only this store.
    pub store: Option<String>,
    /// The usual time from an order to its pick.
    pub time_to_pick: Option<String>,
}

/// The options of [`JobRequest::Counts`].
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct CountsRequest {
    /// Plan only this store.
    pub store: Option<String>,
    /// The number of rows that each store should count.
    pub rows: Option<String>,
}
