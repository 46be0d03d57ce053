//! The command-line flags that override format detection.

use clap::Args;
use encoding_rs::Encoding;

/// Overrides for what is otherwise detected in an input file.
#[derive(Debug, Clone, Default, Args)]
pub struct FormatArgs {
    /// Field separator of a CSV file: one character, or comma, semicolon, tab or pipe [default: detected]
    #[arg(long, value_name = "CHARACTER", value_parser = parse_separator)]
    pub separator: Option<u8>,
    /// Encoding of a text file without a byte order mark, such as utf-8, utf-16le, windows-1252 or shift_jis [default: guessed]
    #[arg(long, value_name = "NAME", value_parser = parse_encoding)]
    pub encoding: Option<&'static Encoding>,
    /// Sheet of an xlsx workbook, by name or by position from 1 [default: the sheet that has the required columns]
    #[arg(long, value_name = "NAME")]
    pub sheet: Option<String>,
}

impl FormatArgs {
    /// Builds the overrides from settings that have the values of the flags.
    ///
    /// # Errors
    /// Names the setting that is invalid.
    pub fn parse(separator: Option<&str>, encoding: Option<&str>) -> Result<Self, String> {
        Ok(Self {
            separator: separator
                .map(parse_separator)
                .transpose()
                .map_err(|why| format!("separator: {why}"))?,
            encoding: encoding.map(parse_encoding).transpose().map_err(|why| format!("encoding: {why}"))?,
            sheet: None,
        })
    }
}

/// Returns whether `byte` can separate fields.
pub fn is_separator(byte: u8) -> bool {
    byte.is_ascii() && !byte.is_ascii_alphanumeric() && !matches!(byte, b'"' | b'\r' | b'\n')
}

fn parse_separator(text: &str) -> Result<u8, String> {
    match text.to_ascii_lowercase().as_bytes() {
        b"comma" => Ok(b','),
        b"semicolon" => Ok(b';'),
        b"tab" | b"\\t" => Ok(b'\t'),
        b"pipe" => Ok(b'|'),
        &[byte] if is_separator(byte) => Ok(byte),
        _ => Err("expected comma, semicolon, tab, pipe or one ASCII punctuation character".to_owned()),
    }
}

fn parse_encoding(text: &str) -> Result<&'static Encoding, String> {
    let labels = [text.to_owned(), text.replace('-', ""), text.replace('_', "-")];
    labels.iter().find_map(|label| Encoding::for_label_no_replacement(label.as_bytes())).ok_or_else(|| {
        "expected an encoding such as utf-8, utf-16le, utf-16be, windows-1252 or shift_jis".to_owned()
    })
}
