//! Lists the log entries that `recover --discard-from` gives up, so that an operator can see what was lost.

use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use holdfast_model::{Command, Entry, codec};
use openraft::EntryPayload;

use crate::host::Host;
use crate::storage::log::Log;

/// Writes the commands of the entries from `first` on into the new file `path`, one per line. Returns a summary.
///
/// # Errors
/// Returns any I/O error.
pub fn list<H: Host>(log: &Log<H>, first: u64, path: &Path) -> io::Result<String> {
    let mut out = BufWriter::new(File::options().write(true).create_new(true).mode(0o600).open(path)?);
    let (mut next, mut commands) = (first, 0_u64);
    while let entries @ [_, ..] = &log.read_blocking(next)?[..] {
        for entry in entries {
            let index = entry.log_id.index();
            next = index + 1;
            let EntryPayload::Normal(proposal) = &entry.payload else { continue };
            let Ok(Entry { requests, .. }) = codec::decode_fast(&proposal.bytes) else {
                writeln!(
                    out,
                    "entry {index}: {} bytes that this release cannot decode",
                    proposal.bytes.len()
                )?;
                continue;
            };
            for request in requests {
                if !matches!(request.command, Command::Tick | Command::ArchiveLookup(_)) {
                    writeln!(out, "entry {index}: {request:?}")?;
                    commands += 1;
                }
            }
        }
    }
    out.into_inner()?.sync_all()?;
    Ok(format!(
        "entries {first} to {} were discarded, and their {commands} commands are listed in {}",
        next - 1,
        path.display()
    ))
}
