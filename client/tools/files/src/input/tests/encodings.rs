//! Text in the encodings that people save.

use encoding_rs::{Encoding, SHIFT_JIS, UTF_8, UTF_16LE, WINDOWS_1250, WINDOWS_1251, WINDOWS_1252};

use super::{assert_refused, gzip, read, read_with, rows};
use crate::input::{FormatArgs, Record};

/// Spanish, Portuguese, French and English cells, most of which have a single character beyond ASCII.
const WESTERN: &str = "ñ|é|º|€|£|’|Piña|SKU-Ñ1|Nº 5|1ºA|2ª planta|Ávila|¡Oferta!|Vale 10 €|\
    Pão|SÃO JOÃO|AÇÚCAR|CALÇÕES|Maçã|à vista|Café|Œuf|L’Oréal|Crème brûlée|« Promo »|20°C|\
    Men’s shirt|Rock’n’roll|£5 voucher|½ pint|2×4|Mug – blue|Coke®";

fn encode(encoding: &'static Encoding, text: &str) -> Vec<u8> {
    encoding.encode(text).0.into_owned()
}

fn with_encoding(bytes: &[u8], encoding: &'static Encoding) -> Vec<Record> {
    read_with(bytes, &FormatArgs { encoding: Some(encoding), ..FormatArgs::default() }).unwrap().1
}

#[test]
fn short_and_long_western_files_are_read_as_written() {
    for cell in WESTERN.split('|') {
        for (line, count, end) in [
            (format!("{cell},5"), 1, "\r\n"),
            (format!("5,{cell}"), 1, ""),
            (format!("A1,{cell}"), 200, "\r\n"),
        ] {
            let text = format!("a,b\r\n{}", format!("{line}{end}").repeat(count));
            let marked = format!("\u{feff}{text}");
            for (name, bytes) in [
                ("windows-1252", encode(WINDOWS_1252, &text)),
                ("UTF-8", encode(UTF_8, &text)),
                ("UTF-8", encode(UTF_8, &marked)),
                ("UTF-16LE", marked.encode_utf16().flat_map(u16::to_le_bytes).collect()),
                ("UTF-16BE", marked.encode_utf16().flat_map(u16::to_be_bytes).collect()),
            ] {
                let (table, records) = read(bytes);
                assert_eq!((table.detected().encoding, records.len()), (Some(name), count), "{line}");
                assert!(
                    records.iter().all(|it| it.problem().is_none() && it.text() == line),
                    "{name}: {line}"
                );
            }
        }
    }
}

#[test]
fn a_late_byte_decides_the_encoding() {
    let text = format!("a,b\n{}Köln,Café", format!("1,{}\n", "2".repeat(1000)).repeat(3000));
    for encoding in [WINDOWS_1252, UTF_8] {
        let (table, records) = read(gzip(&encode(encoding, &text)));
        assert_eq!(table.detected().encoding, Some(encoding.name()));
        assert_eq!(records.last().unwrap().text(), "Köln,Café");
    }
}

#[test]
fn appended_lines_do_not_change_the_text_of_earlier_ones() {
    for encoding in [WINDOWS_1252, UTF_8] {
        for appended in [encode(WINDOWS_1251, "Молоко,2\n"), encode(UTF_8, "Málaga,2\n"), b"\xc3".to_vec()]
        {
            let grown = [encode(encoding, "a,b\nPiña,1\n"), appended.repeat(100)].concat();
            assert_eq!(rows(grown)[0], "2:Piña|1");
        }
    }
}

#[test]
fn another_script_is_decoded_before_it_is_split() {
    // The second byte of ポ is that of the separator.
    let records = with_encoding(&encode(SHIFT_JIS, "a|b\n東京のお店|ポテト\n"), SHIFT_JIS);
    assert_eq!((records.len(), records[0].problem().is_none()), (1, true));
    assert_eq!(records[0].text(), "東京のお店|ポテト");
}

#[test]
fn a_guess_other_than_utf8_or_windows_1252_is_refused() {
    let spanish = encode(WINDOWS_1252, "a;b\r\nA1;Cuaderno 1ºA y 2ºB;3\r\nPIÑA;Piña\r\n");
    assert_refused(spanish, "pass --encoding windows-1252 for Western text, or --encoding Big5");
    assert_refused(encode(WINDOWS_1252, "a;b\r\nO2;Pack 2€/ud ¡¡OFERTA!!;5\r\n"), "--encoding windows-1252");
    assert_refused(encode(WINDOWS_1251, "a,b\nМосква,Молоко\n"), "--encoding windows-1251");
    assert_refused(encode(SHIFT_JIS, "a|b\n東京のお店|ポテト\n"), "--encoding Shift_JIS");
}

#[test]
fn a_named_encoding_overrides_the_guess_but_not_a_byte_order_mark() {
    assert_eq!(with_encoding(&encode(WINDOWS_1250, "a,b\nŁódź,1\n"), WINDOWS_1250)[0].text(), "Łódź,1");
    assert_eq!(with_encoding("\u{feff}a,b\nŁódź,1\n".as_bytes(), WINDOWS_1250)[0].text(), "Łódź,1");
}

#[test]
fn invalid_bytes_reject_only_their_line() {
    let mixed = b"a,b\nK\xc3\xb6ln,1\nK\xf6ln,2\nx,3\n";
    assert_eq!(rows(mixed), ["2:Köln|1", "3:!", "4:x|3"]);
    assert_eq!(
        read(mixed).1[1].problem(),
        Some("the line is not UTF-8; correct it, or name the encoding with --encoding")
    );
    assert_eq!(rows(b"\xff\xfea\0,\0b\0\n\0\0\xd8,\0x\0\n\0y\0,\0z\0"), ["2:!", "3:y|z"]);
}

#[test]
fn utf16_without_a_byte_order_mark_must_be_named() {
    let text = "a,b\nñ,1\n";
    let little = Vec::from_iter(text.encode_utf16().flat_map(u16::to_le_bytes));
    assert_refused(&little, "--encoding");
    assert_refused(Vec::from_iter(text.encode_utf16().flat_map(u16::to_be_bytes)), "--encoding");
    assert_eq!(with_encoding(&little, UTF_16LE)[0].text(), "ñ,1");
}
