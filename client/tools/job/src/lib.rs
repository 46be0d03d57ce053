//! The protocol between the back office and the processes that run its jobs.
//!
//! The office starts `holdfast` with [`JOB_ARGUMENT`] and writes one [`Job`] to its standard input. The process writes one [`JobEvent`] per
//! line to its standard output. Both are JSON.

mod event;
mod query;
mod request;
pub mod workbook;

pub use self::event::{CommandError, ErrorKind, JobEvent, Progress};
pub use self::request::{
    Connection, CountsRequest, DownloadRequest, ImportRequest, Job, JobRequest, ReplenishmentRequest,
    SafetyStockRequest, Selection, SettleRequest, StoreImportRequest, TransferImportRequest, UndoRequest,
};

/// The only argument of a job's process.
pub const JOB_ARGUMENT: &str = "--office-job";
