//! Detects and decodes the text encoding.
//!
//! UTF-16 and encodings given with `--encoding` are transcoded to UTF-8 before parsing. Any other file is ASCII until a byte proves
//! otherwise; the lines ahead then decide between UTF-8 and Windows-1252.

use std::borrow::Cow;
use std::io::{self, BufRead, BufReader, Cursor, Read};

use encoding_rs::{Decoder, DecoderResult, Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

use super::container::peek;
use super::record::{CellKind, Record};

const TRANSCODE_BYTES: usize = 8 << 10;
/// A byte that never occurs in UTF-8. It replaces undecodable input, so that only the record that contains it is rejected.
const INVALID_BYTE: u8 = 0xff;
/// Letters that stand next to each other in Western words. Other runs of three non-ASCII characters suggest another script.
const CLUSTERING_LETTERS: &str = "äöüßÄÖÜéèåæøÅÆØ";
/// Non-ASCII symbols that can stand between two letters in Western text.
const INFIX_SYMBOLS: &str = "’‘´–—·•×®™©°…\u{a0}\u{ad}";
/// Characters that are rare in Western text, but whose bytes are common in Shift JIS, DOS and Macintosh encodings.
const RARE_CHARACTERS: &str = "ƒˆ˜†‡‰‚";

/// How the bytes that the parsers see become text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Charset {
    /// Only ASCII has been seen so far.
    Undecided,
    /// The bytes are UTF-8, possibly transcoded from the named encoding.
    Utf8(&'static str),
    /// The bytes are not UTF-8, and are assumed to be Windows-1252.
    Windows1252,
}

/// Wraps a stream so that it yields an ASCII-compatible encoding. A byte order mark overrides `requested`.
pub fn open(
    reader: Box<dyn Read>,
    requested: Option<&'static Encoding>,
) -> Result<(Box<dyn Read>, Charset), String> {
    let (prefix, reader) = peek(reader).map_err(|error| error.to_string())?;
    let marked = Encoding::for_bom(&prefix).map(|(encoding, _)| encoding);
    let Some(encoding) = marked.or(requested).or_else(|| unmarked_utf16(&prefix)) else {
        return Ok((reader, Charset::Undecided));
    };
    let charset = Charset::Utf8(encoding.name());
    if encoding == UTF_8 {
        return Ok((reader, charset));
    }
    let transcoder = Transcoder {
        input: BufReader::new(reader),
        decoder: encoding.new_decoder_with_bom_removal(),
        output: Cursor::default(),
        is_done: false,
    };
    Ok((Box::new(transcoder), charset))
}

/// Recognises UTF-16 by its ASCII characters, which all have their zero byte on the same side.
fn unmarked_utf16(prefix: &[u8]) -> Option<&'static Encoding> {
    let zeros = |side: usize| prefix.iter().skip(side).step_by(2).filter(|byte| **byte == 0).count();
    let dominates = |many: usize, few: usize| many * 8 > prefix.len() && many > few * 4;
    let (even, odd) = (zeros(0), zeros(1));
    if dominates(odd, even) { Some(UTF_16LE) } else { dominates(even, odd).then_some(UTF_16BE) }
}

impl Charset {
    /// Returns the name of the file's encoding.
    pub fn name(self) -> &'static str {
        match self {
            Self::Undecided => UTF_8.name(),
            Self::Utf8(name) => name,
            Self::Windows1252 => WINDOWS_1252.name(),
        }
    }

    /// Decides the encoding, if it is still open, by a majority of the lines in `bytes` that are not ASCII.
    pub fn observe(&mut self, bytes: &[u8], is_last: bool) {
        if *self != Self::Undecided || bytes.is_ascii() {
            return;
        }
        let (mut valid, mut invalid) = (0_usize, 0_usize);
        for line in
            bytes.split_inclusive(|byte| matches!(byte, b'\r' | b'\n')).filter(|line| !line.is_ascii())
        {
            match std::str::from_utf8(line) {
                Ok(_) => valid += 1,
                // The window ends inside a character.
                Err(error) if error.error_len().is_none() && !is_last => {}
                Err(_) => invalid += 1,
            }
        }
        if invalid > valid {
            *self = Self::Windows1252;
        } else if valid > 0 {
            *self = Self::Utf8(UTF_8.name());
        }
    }

    /// Decodes bytes, replacing invalid ones.
    pub fn decode(self, bytes: &[u8]) -> Cow<'_, str> {
        match self {
            Self::Undecided | Self::Utf8(_) => String::from_utf8_lossy(bytes),
            Self::Windows1252 => WINDOWS_1252.decode_without_bom_handling(bytes).0,
        }
    }

    /// Checks a record that was parsed from `source`. Invalid bytes reject it. A cell that only might be in another encoding
    /// becomes [`CellKind::Other`], which matters only if its column is used.
    pub fn check(self, source: &[u8], record: &mut Record) {
        if source.is_ascii() {
            return;
        }
        if self != Self::Windows1252 {
            if std::str::from_utf8(source).is_err() {
                let name = self.name();
                record.reject(format!(
                    "the line is not {name}; correct it, or name the encoding with --encoding"
                ));
            }
            return;
        }
        for index in 0..record.width() {
            let text = record.text_at(index);
            if !text.is_ascii() && is_doubtful(text) {
                let text = format!("{text} (may not be windows-1252; name the encoding with --encoding)");
                record.set(index, &text, CellKind::Other);
            }
        }
    }
}

/// Returns whether text that was decoded as Windows-1252 looks like the result of decoding something else.
fn is_doubtful(text: &str) -> bool {
    let (bytes, _, has_escapes) = WINDOWS_1252.encode(text);
    // Characters outside the encoding come from JSON escapes, which are unambiguous.
    if has_escapes {
        return false;
    }
    let characters: Vec<char> = text.chars().collect();
    let is_symbol = |c: char| !c.is_ascii() && !c.is_alphanumeric() && !INFIX_SYMBOLS.contains(c);
    let is_foreign_run = |run: &[char]| {
        run.iter().all(|c| !c.is_ascii() && !c.is_whitespace())
            && !run.iter().all(|c| CLUSTERING_LETTERS.contains(*c))
    };
    std::str::from_utf8(&bytes).is_ok()
        || characters.iter().any(|c| matches!(c, '\u{80}'..='\u{9f}') || RARE_CHARACTERS.contains(*c))
        || characters.windows(3).any(|run| {
            is_foreign_run(run) || (run[0].is_alphabetic() && is_symbol(run[1]) && run[2].is_alphabetic())
        })
}

/// Converts a stream to UTF-8.
struct Transcoder {
    input: BufReader<Box<dyn Read>>,
    decoder: Decoder,
    output: Cursor<Vec<u8>>,
    is_done: bool,
}

impl Read for Transcoder {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while !self.is_done && self.output.fill_buf()?.is_empty() {
            let input = self.input.fill_buf()?;
            let is_last = input.is_empty();
            self.output.set_position(0);
            let output = self.output.get_mut();
            output.resize(TRANSCODE_BYTES, 0);
            let (result, read, written) =
                self.decoder.decode_to_utf8_without_replacement(input, output, is_last);
            output.truncate(written);
            match result {
                DecoderResult::Malformed(..) => output.push(INVALID_BYTE),
                DecoderResult::InputEmpty => self.is_done = is_last,
                DecoderResult::OutputFull => {}
            }
            self.input.consume(read);
        }
        self.output.read(buffer)
    }
}
