//! Saves a job's file in a temporary directory, which is deleted when the job ends.

use std::io;
use std::path::Path;
use std::time::Duration;

use axum::body::Body;
use axum::http::HeaderMap;
use axum::http::header::CONTENT_LENGTH;
use futures_util::StreamExt;
use holdfast_http::response::malformed;
use holdfast_sdk::api::{ErrorCode, Problem};
use sha2::{Digest, Sha256};
use tempfile::TempDir;
use tokio::fs::File;
use tokio::io::AsyncWriteExt;
use tokio::time::timeout;

use crate::config::JobLimits;

/// An upload holds a job's slot. In this time, the default 64 MiB arrive over 2 Mbit/s.
const UPLOAD_TIMEOUT: Duration = Duration::from_secs(300);

/// The longest name under which an upload is saved, in characters. File systems allow 255 bytes.
const MAX_NAME_CHARS: usize = 60;

/// Errors quote the file's name, so it stays as close to the viewer's as is safe.
pub fn safe_name(name: &str) -> String {
    let kept = name.chars().map(|it| if it.is_alphanumeric() || " .-_()".contains(it) { it } else { '_' });
    let kept = Vec::from_iter(kept);
    let name = String::from_iter(&kept[kept.len().saturating_sub(MAX_NAME_CHARS)..]);
    match name.trim_start_matches(['.', '-']) {
        "" => "upload".to_owned(),
        name => name.to_owned(),
    }
}

pub fn directory() -> Result<TempDir, Problem> {
    TempDir::with_prefix("holdfast-office-").map_err(cannot_save)
}

/// Refuses a file that is too large before any of it is read.
pub fn check_length(headers: &HeaderMap, limits: JobLimits) -> Result<(), Problem> {
    let length = headers.get(CONTENT_LENGTH).and_then(|value| value.to_str().ok()?.parse().ok());
    check_size(length.unwrap_or(0), limits)
}

fn check_size(bytes: u64, JobLimits { max_upload_mib, .. }: JobLimits) -> Result<(), Problem> {
    if bytes <= u64::from(max_upload_mib) << 20 {
        return Ok(());
    }
    let detail =
        format!("the file exceeds {max_upload_mib} MiB; compress it with gzip, or use holdfast import");
    Err(Problem::new(ErrorCode::TooLarge, detail))
}

pub async fn save(
    body: Body,
    path: &Path,
    limits: JobLimits,
    fingerprint: &mut Sha256,
) -> Result<(), Problem> {
    let saving = async {
        let (mut file, mut bytes) = (File::create(path).await.map_err(cannot_save)?, 0);
        let mut chunks = body.into_data_stream();
        while let Some(chunk) = chunks.next().await {
            let chunk = chunk.map_err(|_| malformed("the upload ended too early"))?;
            bytes += chunk.len() as u64;
            check_size(bytes, limits)?;
            fingerprint.update(&chunk);
            file.write_all(&chunk).await.map_err(cannot_save)?;
        }
        file.flush().await.map_err(cannot_save)
    };
    let late = |_| Problem::new(ErrorCode::RequestTimeout, "the file did not arrive within five minutes");
    timeout(UPLOAD_TIMEOUT, saving).await.map_err(late)?
}

pub fn cannot_save(error: io::Error) -> Problem {
    Problem::new(
        ErrorCode::StorageLow,
        format!("the back office cannot write to its temporary directory: {error}"),
    )
}
