//! Opens an input file, removes its compression and recognises binary formats by their first bytes. File names are not consulted.

use std::fs::File;
use std::io::{self, Cursor, Read, Seek};
use std::path::Path;

use flate2::read::MultiGzDecoder;
use indicatif::ProgressBar;

use super::Detected;

/// The maximum size of a workbook or a Parquet file. It also bounds the temporary copy of one that comes from a pipe.
const MAX_BINARY_BYTES: u64 = 1 << 30;
/// Enough to recognise every format, including tar, whose magic bytes come last.
const PREFIX_BYTES: u64 = 512;
const TAR_MAGIC_OFFSET: usize = 257;

/// The magic bytes of unsupported formats, with the message for each.
const UNSUPPORTED: &[(&[u8], &str)] = &[
    (b"\xd0\xcf\x11\xe0", "an old Excel workbook (xls) or one with a password; save it as xlsx or CSV"),
    (b"%PDF-", "a PDF document; export the table as CSV or xlsx"),
    (b"SQLite format 3\0", "an SQLite database; export the table as CSV"),
    (b"\x28\xb5\x2f\xfd", "compressed with zstd; decompress it first"),
    (b"\xfd7zXZ\0", "compressed with xz; decompress it first"),
    (b"BZh91AY&SY", "compressed with bzip2; decompress it first"),
    (b"\x1f\x8b", "compressed with gzip twice; decompress it first"),
    (b"7z\xbc\xaf\x27\x1c", "a 7z archive; extract the table first"),
    (b"Rar!\x1a\x07", "a RAR archive; extract the table first"),
    (b"\x89PNG\r\n", "a PNG image, not a table"),
    (b"\xff\xd8\xff", "a JPEG image, not a table"),
    (b"\xff\xfe\0\0", "encoded in UTF-32; save it as UTF-8"),
    (b"\0\0\xfe\xff", "encoded in UTF-32; save it as UTF-8"),
];

/// The uncompressed content of an input file.
pub enum Content {
    /// A zip archive, which may be a workbook.
    Zip(File),
    /// A Parquet file.
    Parquet(File),
    /// Anything else, which is read as text.
    Text(Box<dyn Read>),
}

/// Opens a file or a pipe.
pub fn open(path: &Path, bar: &ProgressBar, detected: &mut Detected) -> Result<Content, String> {
    open_content(path, bar, detected).map_err(|error| error.to_string())
}

/// Returns the first bytes of a stream, and the whole stream.
pub fn peek(mut reader: Box<dyn Read>) -> io::Result<(Vec<u8>, Box<dyn Read>)> {
    let mut prefix = Vec::new();
    reader.by_ref().take(PREFIX_BYTES).read_to_end(&mut prefix)?;
    Ok((prefix.clone(), Box::new(Cursor::new(prefix).chain(reader))))
}

fn open_content(path: &Path, bar: &ProgressBar, detected: &mut Detected) -> io::Result<Content> {
    let file = File::open(path)?;
    let metadata = file.metadata()?;
    bar.set_length(metadata.len());
    let mut seekable = if metadata.is_file() { Some(file.try_clone()?) } else { None };
    let (mut prefix, mut reader) = peek(Box::new(bar.wrap_read(file)))?;
    if prefix.starts_with(b"\x1f\x8b") {
        detected.compression = Some("gzip");
        seekable = None;
        (prefix, reader) = peek(Box::new(MultiGzDecoder::new(reader)))?;
    }
    if prefix.starts_with(b"PK\x03\x04") || prefix.starts_with(b"PK\x05\x06") {
        return random_access(seekable, reader).map(Content::Zip);
    }
    // The fifth byte starts a Thrift structure, and tells Parquet from a column whose name starts with PAR1.
    if prefix.starts_with(b"PAR1\x15") {
        return random_access(seekable, reader).map(Content::Parquet);
    }
    if let Some((_, description)) = UNSUPPORTED.iter().find(|(magic, _)| prefix.starts_with(magic)) {
        return Err(io::Error::other(format!("the file is {description}")));
    }
    if prefix.contains(&0) && prefix.get(TAR_MAGIC_OFFSET..).is_some_and(|rest| rest.starts_with(b"ustar")) {
        return Err(io::Error::other("the file is a tar archive; extract the table first"));
    }
    Ok(Content::Text(reader))
}

/// Returns the content as a file that can seek, which for a pipe or gzip data is a temporary copy.
fn random_access(seekable: Option<File>, reader: Box<dyn Read>) -> io::Result<File> {
    let mut file = match seekable {
        Some(file) => file,
        None => {
            let mut copy = tempfile::tempfile()?;
            io::copy(&mut reader.take(MAX_BINARY_BYTES + 1), &mut copy)?;
            copy
        }
    };
    if file.metadata()?.len() > MAX_BINARY_BYTES {
        return Err(io::Error::other(format!(
            "the file is larger than {} MiB, which is the limit for xlsx and Parquet; use CSV",
            MAX_BINARY_BYTES >> 20
        )));
    }
    file.rewind()?;
    Ok(file)
}
