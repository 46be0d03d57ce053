//! Turns the bytes of a text file into UTF-8. A byte order mark names the encoding, or else `--encoding`, or else chardetng guesses it.
//!
//! The guess is made once, from the first line that is not ASCII. It therefore needs no second pass over a pipe, and the lines that are
//! appended to a file cannot change the text of earlier ones, from which the agent derives event ids.

use std::io::{self, BufRead, BufReader, Cursor, Read};

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Decoder, DecoderResult, Encoding, UTF_8, WINDOWS_1252};

use super::container::peek;

const TRANSCODE_BYTES: usize = 8 << 10;
/// A byte that never occurs in UTF-8. It replaces undecodable input, so that only the record that contains it is rejected.
const INVALID_BYTE: u8 = 0xff;
/// The most bytes of a line from which the encoding is guessed, starting at the first that is not ASCII. More would do harm: many pound
/// signs without a letter, as in a price list, outweigh the expectation of Western text and are taken for Shift JIS.
const SAMPLE_BYTES: usize = 32;
/// Tells chardetng to expect Western European text. One accented letter fits many encodings.
const WESTERN_DOMAIN: &[u8] = b"es";

/// A stream of UTF-8, which has invalid bytes where the file is invalid in its encoding.
pub struct Text {
    input: Box<dyn BufRead>,
    state: State,
    output: Cursor<Vec<u8>>,
    is_done: bool,
}

enum State {
    /// No encoding was named, and only ASCII has been read.
    Ascii(Box<EncodingDetector>),
    Utf8,
    Transcoding(Decoder),
}

impl State {
    fn of(encoding: &'static Encoding) -> Self {
        if encoding == UTF_8 {
            Self::Utf8
        } else {
            Self::Transcoding(encoding.new_decoder_with_bom_removal())
        }
    }
}

impl Text {
    /// A byte order mark overrides `requested`.
    pub fn open(reader: Box<dyn Read>, requested: Option<&'static Encoding>) -> io::Result<Self> {
        let (prefix, reader) = peek(reader)?;
        let named = Encoding::for_bom(&prefix).map(|(encoding, _)| encoding).or(requested);
        let undecided = || State::Ascii(Box::new(EncodingDetector::new(Iso2022JpDetection::Deny)));
        Ok(Self {
            input: Box::new(BufReader::new(reader)),
            state: named.map_or_else(undecided, State::of),
            output: Cursor::default(),
            is_done: false,
        })
    }

    /// Returns the encoding of what has been read so far.
    pub fn encoding(&self) -> &'static Encoding {
        match &self.state {
            State::Ascii(_) | State::Utf8 => UTF_8,
            State::Transcoding(decoder) => decoder.encoding(),
        }
    }

    /// Replaces `output`, which has been read, with the next piece. That piece may be empty.
    fn refill(&mut self) -> io::Result<()> {
        self.output.set_position(0);
        let output = self.output.get_mut();
        output.clear();
        let input = self.input.fill_buf()?;
        self.is_done = input.is_empty();
        let read = match &mut self.state {
            State::Ascii(detector) if input.first().is_some_and(|byte| !byte.is_ascii()) => {
                let mut sample = Vec::new();
                self.input.by_ref().take(SAMPLE_BYTES as u64).read_until(b'\n', &mut sample)?;
                detector.feed(&sample, sample.len() < SAMPLE_BYTES);
                let guess = detector.guess(Some(WESTERN_DOMAIN), Utf8Detection::Allow);
                // Any other guess is often wrong, and would change ids: `1ºA y 2ºB` passes for Big5, and `¡¡OFERTA!! 2€` for IBM866.
                if guess != UTF_8 && guess != WINDOWS_1252 {
                    return Err(io::Error::other(format!(
                        "the file's encoding is unclear: pass --encoding windows-1252 for Western text, or --encoding {}",
                        guess.name()
                    )));
                }
                self.state = State::of(guess);
                let rest = std::mem::replace(&mut self.input, Box::new(io::empty()));
                self.input = Box::new(Cursor::new(sample).chain(rest));
                0
            }
            State::Ascii(detector) => {
                output.extend_from_slice(&input[..Encoding::ascii_valid_up_to(input)]);
                detector.feed(output, false);
                output.len()
            }
            State::Utf8 => {
                output.extend_from_slice(input);
                output.len()
            }
            State::Transcoding(decoder) => {
                output.resize(TRANSCODE_BYTES, 0);
                let (result, read, written) =
                    decoder.decode_to_utf8_without_replacement(input, output, self.is_done);
                output.truncate(written);
                if matches!(result, DecoderResult::Malformed(..)) {
                    output.push(INVALID_BYTE);
                }
                self.is_done &= result == DecoderResult::InputEmpty;
                read
            }
        };
        self.input.consume(read);
        Ok(())
    }
}

impl Read for Text {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while !self.is_done && self.output.fill_buf()?.is_empty() {
            self.refill()?;
        }
        self.output.read(buffer)
    }
}
