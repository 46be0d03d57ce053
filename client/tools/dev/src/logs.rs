//! `holdfast dev logs`: prints the end of a log and follows it by name, like `tail -F`.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Seek, SeekFrom};
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::time::Duration;

use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use serde_json::json;

use super::component::Component;
use super::directory::{is_same_file, require_cluster};
use super::layout::Layout;

const INITIAL_LINES: usize = 100;
/// Bounds the search for the last lines of a large log.
const MAX_TAIL_BYTES: u64 = 1 << 20;
const POLL_INTERVAL: Duration = Duration::from_millis(100);

pub async fn print(layout: &Layout, component: Component, follow: bool, out: &Output) -> CliResult {
    require_cluster(layout)?;
    let path = layout.log_file(component);
    if !path.exists() {
        return Err(Failure::Check(format!("{component} has no log, because it has never been started")));
    }
    let failed = |error| Failure::file(&path, &error);
    let mut log = open_tail(&path, INITIAL_LINES).map_err(failed)?;
    let mut line = Vec::new();
    loop {
        log.read_until(b'\n', &mut line).map_err(failed)?;
        if line.ends_with(b"\n") || (!follow && !line.is_empty()) {
            if !print_line(&line, out)? {
                return Ok(());
            }
            line.clear();
        } else if !follow {
            return Ok(());
        } else if is_replaced(&mut log, &path).map_err(failed)?
            && let Ok(file) = File::open(&path)
        {
            log = BufReader::new(file);
            line.clear();
        } else {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}

/// The last `count` lines of a log, or none if it cannot be read.
pub fn last_lines(path: &Path, count: usize) -> Vec<String> {
    let Ok(log) = open_tail(path, count) else { return Vec::new() };
    log.split(b'\n').map_while(Result::ok).map(|line| String::from_utf8_lossy(&line).into_owned()).collect()
}

/// Opens a file at the start of its last `count` lines.
fn open_tail(path: &Path, count: usize) -> io::Result<BufReader<File>> {
    let mut file = File::open(path)?;
    let length = file.metadata()?.len();
    let mut tail = vec![0; length.min(MAX_TAIL_BYTES) as usize];
    file.read_exact_at(&mut tail, length.saturating_sub(MAX_TAIL_BYTES))?;
    let bytes: usize = tail.split_inclusive(|byte| *byte == b'\n').rev().take(count).map(<[u8]>::len).sum();
    file.seek(SeekFrom::Start(length - bytes as u64))?;
    Ok(BufReader::new(file))
}

/// Returns false if the reader has closed the pipe.
fn print_line(line: &[u8], out: &Output) -> Result<bool, Failure> {
    if !out.is_json() {
        return out.stream(line);
    }
    out.stream(format!("{}\n", json!({"line": String::from_utf8_lossy(line).trim_end_matches('\n')})))
}

/// Whether the log has been truncated, deleted or recreated, as by `wipe` and `up`.
fn is_replaced(log: &mut BufReader<File>, path: &Path) -> io::Result<bool> {
    let open = log.get_ref().metadata()?;
    Ok(!is_same_file(path, &open) || open.len() < log.stream_position()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_lines_include_an_unterminated_one() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let long = "x\n".repeat(MAX_TAIL_BYTES as usize) + "y\n";
        for (text, expected) in [
            ("", &[][..]),
            ("a\n", &["a"]),
            ("a\nb\nc\n", &["b", "c"]),
            ("a\nb\nc", &["b", "c"]),
            (&long, &["x", "y"]),
        ] {
            std::fs::write(&file, text).unwrap();
            assert_eq!(last_lines(file.path(), 2), expected);
        }
    }
}
