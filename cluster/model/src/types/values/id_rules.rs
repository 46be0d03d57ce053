//! Which text each id type accepts. The constructors and decoders in `ids` call it.
//!
//! [`Rule::check`] also validates stored and replicated bytes, which must decode identically on every member and in every later
//! release. It therefore lists code points instead of consulting Unicode tables, and its lists must never grow. Only
//! [`Rule::normalize`] uses tables, and only for input from outside.

use std::borrow::Cow;

use icu_normalizer::ComposingNormalizerBorrowed;

use super::barcode::GROUP_SEPARATOR;
use crate::IdError;

/// The maximum length of a store, item, event or payment id, in bytes of UTF-8 after normalization. It keeps rows, ledger records
/// and URLs small.
pub const MAX_ID_BYTES: usize = 128;
/// The maximum length of an actor in bytes, of an owner before model version 7, and of every id before model version 4.
pub(crate) const MAX_ASCII_ID_BYTES: usize = 64;
/// The maximum length of free text in bytes. It is small because the ledger stores the reason of every movement.
pub(crate) const MAX_TEXT_BYTES: usize = 256;

/// The maximum length of a scanned code in bytes, which fits a GS1 Digital Link with a lot and a serial number.
pub(crate) const MAX_CODE_BYTES: usize = 512;

/// Longer input is refused without being normalized. Normalization never shrinks text to an eighth.
const MAX_UNNORMALIZED_BYTES: usize = 8 * MAX_ID_BYTES;

/// The two strings that are not valid ids. Store and item ids appear in URL paths, where these are dot segments that resolve to
/// another path (RFC 3986, section 5.2.4).
pub(crate) const DOT_SEGMENTS: [&str; 2] = [".", ".."];

/// The inclusive ranges of characters that no id may contain, apart from the noncharacters that end each plane. The zero-width
/// joiner and non-joiner are allowed, because Persian, Indic scripts and emoji need them.
pub(crate) const UNPRINTABLE: [(char, char); 11] = [
    // Control characters.
    ('\u{0}', '\u{1f}'),
    ('\u{7f}', '\u{9f}'),
    // The Arabic letter mark, the zero-width space, and the left-to-right and right-to-left marks.
    ('\u{61c}', '\u{61c}'),
    ('\u{200b}', '\u{200b}'),
    ('\u{200e}', '\u{200f}'),
    // The line and paragraph separators, and bidirectional embeddings and overrides.
    ('\u{2028}', '\u{202e}'),
    // The word joiner, invisible operators and bidirectional isolates.
    ('\u{2060}', '\u{206f}'),
    // Noncharacters.
    ('\u{fdd0}', '\u{fdef}'),
    // The byte order mark.
    ('\u{feff}', '\u{feff}'),
    // Annotation controls.
    ('\u{fff9}', '\u{fffb}'),
    // The replacement character, which decoders put in place of invalid bytes. Different inputs would become the same id.
    ('\u{fffd}', '\u{fffd}'),
];

/// The inclusive ranges of printable white space, with which an id may not start or end.
pub(crate) const SPACES: [(char, char); 7] = [
    (' ', ' '),
    ('\u{a0}', '\u{a0}'),
    ('\u{1680}', '\u{1680}'),
    ('\u{2000}', '\u{200a}'),
    ('\u{202f}', '\u{202f}'),
    ('\u{205f}', '\u{205f}'),
    ('\u{3000}', '\u{3000}'),
];

/// The text that a type accepts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Rule {
    /// ASCII letters, digits and some punctuation.
    AsciiId,
    /// Printable Unicode without white space at either end.
    UnicodeId,
    /// Anything but control characters.
    Text,
    /// Like `Text`, with the separator of GS1 element strings.
    Code,
}

impl Rule {
    const fn max_bytes(self) -> usize {
        match self {
            Self::AsciiId => MAX_ASCII_ID_BYTES,
            Self::UnicodeId => MAX_ID_BYTES,
            Self::Text => MAX_TEXT_BYTES,
            Self::Code => MAX_CODE_BYTES,
        }
    }

    /// The fast path of validation: whether `text` has a valid length and only ASCII letters, digits and `-`, which every rule allows. Most
    /// ids pass, and the decoder validates two for each line.
    #[inline]
    pub(crate) fn is_plain(self, text: &str) -> bool {
        (1..=self.max_bytes()).contains(&text.len())
            && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
    }

    /// Converts a Unicode id to Normalization Form C. Other text is returned as it is.
    pub(crate) fn normalize(self, text: &str) -> Cow<'_, str> {
        if self != Self::UnicodeId || text.len() > MAX_UNNORMALIZED_BYTES || text.is_ascii() {
            return Cow::Borrowed(text);
        }
        ComposingNormalizerBorrowed::new_nfc().normalize(text)
    }

    /// Validates `text` as it is. `what` names the field in the error.
    pub(crate) fn check(self, what: &'static str, text: &str) -> Result<(), IdError> {
        let max_bytes = self.max_bytes();
        if text.is_empty() || text.len() > max_bytes {
            return Err(IdError::Length { what, max_bytes, got_bytes: text.len() });
        }
        let refuse = |allowed: &'static str, found: Option<char>| match found {
            Some(found) => Err(IdError::Character { what, allowed, found }),
            None => Ok(()),
        };
        if matches!(self, Self::AsciiId | Self::UnicodeId) && DOT_SEGMENTS.contains(&text) {
            return refuse("something other than \".\" or \"..\"", Some('.'));
        }
        match self {
            Self::AsciiId => refuse(
                "ASCII letters, digits and any of - _ . : ~ @ + = ,",
                text.chars().find(|&c| !u8::try_from(c).is_ok_and(is_ascii_id_byte)),
            ),
            Self::UnicodeId => {
                refuse("printable characters", text.chars().find(|&c| !is_printable(c)))?;
                let mut ends = text.chars().next().into_iter().chain(text.chars().next_back());
                refuse("text without white space at either end", ends.find(|&c| is_among(c, &SPACES)))
            }
            Self::Text => refuse("non-control characters", text.chars().find(|c| c.is_control())),
            Self::Code => refuse(
                "non-control characters",
                text.chars().find(|&c| c.is_control() && c != GROUP_SEPARATOR),
            ),
        }
    }
}

/// Whether a valid id is also valid before model version 4.
#[inline]
pub(crate) fn is_ascii_id(id: &str) -> bool {
    id.len() <= MAX_ASCII_ID_BYTES && id.bytes().all(is_ascii_id_byte)
}

#[inline]
fn is_ascii_id_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric()
        || matches!(byte, b'-' | b'_' | b'.' | b':' | b'~' | b'@' | b'+' | b'=' | b',')
}

/// Whether `c` may appear in an id. The last two code points of every Unicode plane are noncharacters.
fn is_printable(c: char) -> bool {
    let ends_plane = u32::from(c) & 0xfffe == 0xfffe;
    c.is_ascii_graphic() || !(ends_plane || is_among(c, &UNPRINTABLE))
}

pub(super) fn is_among(c: char, ranges: &[(char, char)]) -> bool {
    ranges.iter().any(|&(first, last)| (first..=last).contains(&c))
}
