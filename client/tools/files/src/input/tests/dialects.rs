//! Seeded property tests: any table, written in any supported dialect, reads back the same.

use fastrand::Rng;
use serde_json::json;

use super::{gzip, read_with};
use crate::input::FormatArgs;

const SEEDS: u64 = 300;
/// Every character that is special in some dialect, and some letters that Windows-1252 can encode.
const WESTERN: &str = "ab1 ,;\t|\"\"'\r\n{}[]\\/<&#=öé";
const WORLDWIDE: &str = "ab1 ,;\t|\"\"'\r\n{}[]\\/<&#=öéЖ襟🙂";

/// A header and its rows.
type Cells = Vec<Vec<String>>;

fn pick<T: Copy>(rng: &mut Rng, choices: &[T]) -> T {
    choices[rng.usize(..choices.len())]
}

/// Generates a table whose cells are trimmed and whose rows are not empty, because readers drop those differences.
fn table(rng: &mut Rng, alphabet: &str) -> Cells {
    let alphabet: Vec<char> = alphabet.chars().collect();
    let mut header = ["a", "b", "c", "d", "e"].map(str::to_owned)[..rng.usize(2..=5)].to_vec();
    rng.shuffle(&mut header);
    let width = header.len();
    let mut rows = vec![header];
    for _ in 0..rng.usize(1..8) {
        let mut row = Vec::new();
        for _ in 0..width {
            let text: String = (0..rng.usize(..8)).map(|_| pick(rng, &alphabet)).collect();
            row.push(text.trim().to_owned());
        }
        row[rng.usize(..width)].push('x');
        rows.push(row);
    }
    rows
}

fn write_csv(rng: &mut Rng, table: &Cells) -> String {
    let (separator, line_end) = (pick(rng, &[",", ";", "\t", "|"]), pick(rng, &["\n", "\r\n", "\r"]));
    let joint = format!("{separator}{}", pick(rng, &["", " "]));
    let (quotes_all, trailer) = (rng.bool(), pick(rng, &["", separator]));
    let mut lines = Vec::new();
    if rng.bool() {
        lines.push(format!("sep={separator}"));
    }
    if rng.bool() {
        lines.push("Stock report, December".to_owned());
    }
    let quote = |cell: &String| {
        if quotes_all || cell.starts_with('"') || cell.contains(separator) || cell.contains(['\r', '\n']) {
            format!("\"{}\"", cell.replace('"', "\"\""))
        } else {
            cell.clone()
        }
    };
    for row in table {
        lines.push(row.iter().map(quote).collect::<Vec<_>>().join(&joint) + trailer);
        if rng.u8(..4) == 0 {
            lines.push(separator.repeat(rng.usize(..4)));
        }
    }
    lines.join(line_end) + pick(rng, &["", line_end])
}

fn write_json(rng: &mut Rng, table: &Cells) -> String {
    let (line_end, is_pretty) = (pick(rng, &["\n", "\r\n", "\r"]), rng.bool());
    let mut objects = Vec::new();
    for row in &table[1..] {
        let mut members: Vec<String> = table[0]
            .iter()
            .zip(row)
            .map(|(name, cell)| format!("{}: {}", json!(name), json!(cell)))
            .collect();
        if !objects.is_empty() {
            rng.shuffle(&mut members);
        }
        let gap = if is_pretty { format!("{line_end}  ") } else { String::new() };
        objects.push(format!("{{{gap}{}{gap}}}", members.join(&format!(",{gap}"))));
    }
    if rng.bool() { format!("[{}]", objects.join(",")) } else { objects.join(line_end) }
}

/// Writes a table with `write` in a random encoding, and checks that it reads back.
fn check_text_format(write: fn(&mut Rng, &Cells) -> String) {
    for seed in 0..SEEDS {
        let mut rng = Rng::with_seed(seed);
        let encoding = rng.u8(..4);
        let table = table(&mut rng, if encoding == 0 { WESTERN } else { WORLDWIDE });
        let text = write(&mut rng, &table);
        let marked = format!("\u{feff}{text}");
        let bytes: Vec<u8> = match encoding {
            0 => encoding_rs::WINDOWS_1252.encode(&text).0.into_owned(),
            1 => if rng.bool() { marked } else { text }.into_bytes(),
            2 => marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            _ => marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        };
        // Random letters are no language, so their encoding cannot be guessed.
        let options = FormatArgs {
            encoding: (encoding == 0).then_some(encoding_rs::WINDOWS_1252),
            ..FormatArgs::default()
        };
        assert_reads_back(seed, &if rng.bool() { gzip(&bytes) } else { bytes }, &options, &table);
    }
}

fn assert_reads_back(seed: u64, bytes: &[u8], options: &FormatArgs, expected: &Cells) {
    let (table, records) = read_with(bytes, options).unwrap_or_else(|error| panic!("seed {seed}: {error}"));
    let mut found = vec![table.header().to_vec()];
    for record in &records {
        assert_eq!(record.problem(), None, "seed {seed}");
        found.push((0..table.header().len()).map(|index| record.text_at(index).to_owned()).collect());
    }
    assert_eq!(&found, expected, "seed {seed}");
}

#[test]
fn any_table_reads_back_from_any_csv_dialect() {
    check_text_format(write_csv);
}

#[test]
fn any_table_reads_back_from_any_json_layout() {
    check_text_format(write_json);
}

#[test]
#[cfg(feature = "xlsx")]
fn any_table_reads_back_from_a_workbook() {
    use super::{text_row, workbook};

    for seed in 0..SEEDS / 5 {
        let table = table(&mut Rng::with_seed(seed), WORLDWIDE);
        let rows: String = table.iter().map(|row| text_row(row.as_slice())).collect();
        assert_reads_back(seed, &workbook(&[("Stock", rows.as_str())]), &FormatArgs::default(), &table);
    }
}
