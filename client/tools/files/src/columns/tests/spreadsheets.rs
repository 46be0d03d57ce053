//! Reads exports that LibreOffice has saved.

use std::path::Path;
use std::sync::Arc;

use holdfast_api::StoreEntry;

use super::*;

/// The epoch of the cluster that exported the files.
const EPOCH: &str = "0f267612";

/// Returns what the lines of a file change or which are rejected, or else why the file is refused.
fn changes(name: &str, knows_originals: bool) -> Result<Vec<String>, String> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/columns/tests/libreoffice").join(name);
    let mut reader = StockReader::open(&path, &StockArgs::of(&[]), &ProgressBar::hidden()).unwrap();
    reader.baselines().compare_with(EPOCH, true);
    if knows_originals {
        let originals = Arc::make_mut(&mut reader.baselines().originals);
        for entry in include_str!("libreoffice/entries.jsonl").lines() {
            originals.add_entry(&serde_json::from_str(entry).unwrap());
        }
        for store in ["Málaga", "Ávila", "01"] {
            originals.add_store(&StoreEntry::new(store.parse().unwrap(), None));
        }
    }
    let mut changes = Vec::new();
    while let Some(StockLine { line, outcome, catalog }) = reader.next().map_err(|error| error.to_string())? {
        match (outcome, catalog) {
            (StockOutcome::Skipped(NOT_EDITED), None) => {}
            (StockOutcome::Row(row), None) if matches!(row.exported, Some(Exported::At { .. })) => {
                changes.extend(
                    (!row.is_blank()).then(|| format!("{} {} {:?}", row.store, row.item, row.on_hand)),
                );
            }
            (StockOutcome::Rejected(why), None) if why.text.contains("by a spreadsheet") => {
                changes.push(format!("line {line}"));
            }
            (_, Some(entry))
                if entry
                    == CatalogLine { name: entry.name.clone(), ..CatalogLine::new(entry.item.clone()) } =>
            {
                changes.push(format!("{} {}", entry.item, entry.name.unwrap()));
            }
            other => panic!("{name}, line {line}: {other:?}"),
        }
    }
    Ok(changes)
}

#[test]
fn only_a_persons_edit_applies_after_libreoffice_has_saved_an_export() {
    let edit = "Málaga 1.50 Some(18)";
    assert_eq!(changes("rows-utf8.csv", true).unwrap(), [edit]);
    assert_eq!(changes("catalog-utf8.csv", true).unwrap(), ["007 Clock"]);
    // A rounded number and a date do not reveal their text.
    assert_eq!(changes("rows-utf8.csv", false).unwrap(), [edit, "line 6", "line 7"]);
}

#[test]
fn an_export_that_was_opened_in_another_encoding_is_refused() {
    let workbook = cfg!(feature = "xlsx").then_some("misread.xlsx");
    for form in ["misread-utf8.csv"].into_iter().chain(workbook) {
        for (list, knows_originals) in [("rows", true), ("rows", false), ("catalog", true)] {
            let refusal = changes(&format!("{list}-{form}"), knows_originals).unwrap_err();
            assert!(refusal.contains("garbled"), "{list}-{form}: {refusal}");
        }
    }
}

#[test]
fn an_export_that_was_opened_and_saved_as_windows_1252_is_utf8_again() {
    assert_eq!(changes("rows-misread-1252.csv", true).unwrap(), ["Málaga 1.50 Some(18)"]);
    assert_eq!(changes("catalog-misread-1252.csv", true).unwrap(), ["007 Clock"]);
}
