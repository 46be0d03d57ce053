//! Prints without panicking on a closed pipe, which `println!` and `eprintln!` do.

use std::fmt::Display;
use std::io::{self, ErrorKind, Write};

/// Writes `bytes` to standard output and flushes it.
///
/// # Errors
/// Fails if the output cannot be written. A closed pipe, as with `| head`, is not an error.
pub fn write_stdout(bytes: &[u8]) -> io::Result<()> {
    let mut stdout = io::stdout().lock();
    match stdout.write_all(bytes).and_then(|()| stdout.flush()) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        written => written,
    }
}

/// Prints a line to standard error. A failure is ignored, because there is nowhere left to report it.
pub fn print_stderr(line: impl Display) {
    let _ = writeln!(io::stderr(), "{line}");
}
