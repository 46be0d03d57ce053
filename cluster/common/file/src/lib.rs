//! Reads the small files that settings name: configuration, keys, certificates and JWK sets.
//!
//! A setting can name the wrong file, such as a backup, a device or a pipe that nobody closes, so every read is bounded in size and
//! in time. The contents are returned as UTF-8 without a byte order mark, even if a Windows tool saved them as UTF-16 with one.

mod secret;

use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::Path;
use std::sync::mpsc;
use std::time::Duration;

use encoding_rs::{Encoding, UTF_8};
pub use secret::SecretFile;

/// The size limit of a configuration, key or JWK set file, in MiB. Real ones have a few KiB.
const MAX_TEXT_MIB: u64 = 1;
/// The size limit of a PEM file, in MiB. A bundle of all public CA certificates has about a quarter of a MiB.
const MAX_PEM_MIB: u64 = 8;
/// How long a pipe or a device may take to reach its end. It leaves time for a program that fetches a secret, as in
/// `--api-key-file <(command)`.
const STREAM_TIMEOUT: Duration = Duration::from_secs(10);

/// Reads a configuration, key or JWK set file.
///
/// # Errors
/// Fails if the file cannot be read, exceeds 1 MiB, does not end, or is neither UTF-8 nor marked as UTF-16. The error never quotes
/// the contents, and does not name the file.
pub fn read_text(path: &Path) -> io::Result<String> {
    String::from_utf8(transcode(read(path, MAX_TEXT_MIB, STREAM_TIMEOUT)?)?).map_err(|error| {
        let valid = &error.as_bytes()[..error.utf8_error().valid_up_to()];
        let line = valid.split(|&byte| byte == b'\n').count();
        invalid(&format!("line {line} is not valid UTF-8"))
    })
}

/// Reads a PEM file. The comments between its blocks need not be valid UTF-8.
///
/// # Errors
/// Fails if the file cannot be read, exceeds 8 MiB or does not end. The error never quotes the contents, and does not name the file.
pub fn read_pem(path: &Path) -> io::Result<Vec<u8>> {
    transcode(read(path, MAX_PEM_MIB, STREAM_TIMEOUT)?)
}

fn read(path: &Path, max_mib: u64, timeout: Duration) -> io::Result<Vec<u8>> {
    if std::fs::metadata(path)?.is_file() {
        return read_at_most(path, max_mib);
    }
    // Opening or reading a pipe can block forever and cannot be interrupted, so a thread does it and is abandoned on timeout.
    let (sender, receiver) = mpsc::channel();
    let path = path.to_owned();
    std::thread::Builder::new().spawn(move || drop(sender.send(read_at_most(&path, max_mib))))?;
    receiver.recv_timeout(timeout).map_err(|_| {
        let message = format!("it is a pipe or a device that did not end within {timeout:?}");
        io::Error::new(ErrorKind::TimedOut, message)
    })?
}

fn read_at_most(path: &Path, max_mib: u64) -> io::Result<Vec<u8>> {
    let max_bytes = max_mib << 20;
    let mut bytes = Vec::new();
    File::open(path)?.take(max_bytes + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > max_bytes {
        let message = format!("the file is too large: the limit is {max_mib} MiB");
        return Err(io::Error::new(ErrorKind::FileTooLarge, message));
    }
    Ok(bytes)
}

/// Removes a byte order mark, and converts the encoding that it names to UTF-8.
fn transcode(bytes: Vec<u8>) -> io::Result<Vec<u8>> {
    // The mark of UTF-32LE starts with that of UTF-16LE.
    if matches!(bytes[..], [0xFF, 0xFE, 0, 0, ..] | [0, 0, 0xFE, 0xFF, ..]) {
        return Err(invalid("the file is UTF-32"));
    }
    match Encoding::for_bom(&bytes) {
        None => Ok(bytes),
        Some((encoding, mark)) if encoding == UTF_8 => Ok(bytes[mark..].to_vec()),
        Some((encoding, mark)) => encoding
            .decode_without_bom_handling_and_without_replacement(&bytes[mark..])
            .map(|text| text.into_owned().into_bytes())
            .ok_or_else(|| invalid("the file is not valid UTF-16")),
    }
}

fn invalid(cause: &str) -> io::Error {
    io::Error::new(ErrorKind::InvalidData, format!("{cause}; save it as UTF-8"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text_of(bytes: &[u8]) -> io::Result<String> {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), bytes).unwrap();
        read_text(file.path())
    }

    #[test]
    fn utf8_is_read_with_or_without_a_byte_order_mark_and_utf16_with_one() {
        let text = "# K\u{f6}ln \u{1f6d2}\r\nid = 7\r\n";
        let marked = format!("\u{feff}{text}");
        let little: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let big: Vec<u8> = marked.encode_utf16().flat_map(u16::to_be_bytes).collect();
        for bytes in [text.into(), marked.into_bytes(), little, big] {
            assert_eq!(text_of(&bytes).unwrap(), text);
        }
    }

    #[test]
    fn unsupported_encodings_are_refused_with_an_error_that_names_the_encoding() {
        let message = |bytes: &[u8]| text_of(bytes).unwrap_err().to_string();
        assert!(message(b"id = 7\n# K\xf6ln\n").contains("line 2 is not valid UTF-8"));
        assert!(message(b"\xff\xfe\0\0a\0\0\0").contains("UTF-32"));
        assert!(message(b"\xff\xfea\0b").contains("UTF-16"));
    }

    #[test]
    fn a_file_may_reach_the_size_limit_but_not_exceed_it() {
        assert!(text_of(&vec![b'#'; 1 << 20]).is_ok());
        assert_eq!(text_of(&vec![b'#'; (1 << 20) + 1]).unwrap_err().kind(), ErrorKind::FileTooLarge);
        assert_eq!(read_pem(Path::new("/dev/zero")).unwrap_err().kind(), ErrorKind::FileTooLarge);
    }

    #[test]
    fn a_pipe_is_read_only_if_it_ends() {
        let dir = tempfile::tempdir().unwrap();
        let (ending, stalled) = (dir.path().join("ending"), dir.path().join("stalled"));
        assert!(std::process::Command::new("mkfifo").args([&ending, &stalled]).status().unwrap().success());
        std::thread::scope(|scope| {
            scope.spawn(|| std::fs::write(&ending, "secret").unwrap());
            assert_eq!(read(&ending, 1, Duration::from_secs(60)).unwrap(), b"secret");
        });
        assert_eq!(read(&stalled, 1, Duration::from_millis(20)).unwrap_err().kind(), ErrorKind::TimedOut);
    }
}
