//! Reads small files of each kind and checks the values that come out.

mod ambiguity;
mod catalog;
mod counts;
mod details;
mod languages;
mod lots;
mod meaning;
mod off_sale;
mod past_sales;
mod sales_log;
mod spreadsheets;
mod units;
mod vendors;

use clap::Parser;
use indicatif::ProgressBar;
use serde_json::json;

use super::*;

#[derive(Parser)]
struct Flags {
    #[command(flatten)]
    args: StockArgs,
    #[command(flatten)]
    import: ImportArgs,
}

impl StockArgs {
    /// Parses `flags` as a command line would.
    pub fn of(flags: &[&str]) -> Self {
        let Flags { args, import } = Flags::parse_from(["holdfast"].iter().chain(flags));
        Self { import, ..args }
    }
}

const HEADER: &str = "storeId,itemId,available\n";

/// The catalog against which the tests read their files.
fn known_items() -> KnownItems {
    let mut items = KnownItems::default();
    for mut entry in [
        json!({"itemId": "CHEESE", "unit": {"name": "kg", "decimals": 3},
            "codes": [{"code": "09506000134352", "qty": 1}, {"code": "WEDGE", "qty": 250}]}),
        json!({"itemId": "QUESO", "mergedInto": "CHEESE", "codes": []}),
        json!({"itemId": "BAG", "tracked": false, "codes": []}),
        json!({"itemId": "POT", "codes": [{"code": "7000000009", "qty": 1}, {"code": "12345678905", "qty": 1},
            {"code": "001234567895", "qty": 1}]}),
    ] {
        entry["components"] = json!([]);
        items.add(serde_json::from_value(entry).unwrap());
    }
    items
}

/// Returns the outcomes of a file with the finished reader, or the message with which the file is refused.
fn try_read(text: &str, flags: &[&str]) -> Result<(Vec<StockOutcome>, StockReader), String> {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), text).unwrap();
    let opened = StockReader::open(file.path(), &StockArgs::of(flags), &ProgressBar::hidden());
    let mut reader = opened.map_err(|failure| failure.to_string())?;
    *reader.known_items() = known_items();
    let mut outcomes = Vec::new();
    while let Some(line) = reader.next().map_err(|failure| failure.to_string())? {
        outcomes.push(line.outcome);
    }
    Ok((outcomes, reader))
}

/// Checks each outcome against `STORE|ITEM|ON_HAND`, `skipped: LABEL`, or `!` and a part of the reason. Returns the warnings.
#[track_caller]
fn check(text: &str, flags: &[&str], expected: &[&str]) -> String {
    let (outcomes, reader) = try_read(text, flags).unwrap();
    assert_eq!(outcomes.len(), expected.len(), "{text}: {outcomes:?}");
    for (outcome, expected) in outcomes.iter().zip(expected) {
        let fits = match outcome {
            StockOutcome::Row(row) => {
                format!("{}|{}|{}", row.store, row.item, row.on_hand.unwrap()) == *expected
            }
            StockOutcome::CatalogOnly => *expected == "catalog",
            StockOutcome::Skipped(label) => expected.strip_prefix("skipped: ") == Some(*label),
            StockOutcome::Rejected(why) => {
                expected.strip_prefix('!').is_some_and(|part| why.text.contains(part))
            }
        };
        assert!(fits, "{text}: expected {expected}, got {outcome:?}");
    }
    Vec::from_iter(reader.warnings().iter().map(|warning| warning.text.as_str())).join("\n")
}

#[track_caller]
fn check_rows(rows: &str, flags: &[&str], expected: &[&str]) -> String {
    check(&format!("{HEADER}{rows}"), flags, expected)
}

#[track_caller]
fn check_refused(text: &str, flags: &[&str], part: &str) {
    let message = try_read(text, flags).err().expect("the file is refused");
    assert!(message.contains(part), "{message}");
}

#[test]
fn headers_match_in_any_spelling() {
    for header in [
        "StoreID,ItemID,Available",
        "store_id,item-id,AVAILABLE",
        "Store\u{a0}ID,\u{200b}Item ID,Available ",
        "Location,SKU,Quantity",
        "Warehouse,Item No.,Qty on hand",
        "Stock report,,\nStore,Product,Stock",
    ] {
        assert_eq!(check(&format!("{header}\nS1,A,12\n"), &[], &["S1|A|12"]), "");
    }
    check("Item,SKU,Store,Qty\nTea,A,S1,3\n", &[], &["S1|A|3"]);
}

#[test]
fn an_export_keeps_its_low_stock_level_and_warns_of_units_that_an_import_cannot_carry() {
    let header = "storeId,itemId,onHand,committed,blocked,incoming,lowStockAt\n";
    let (outcomes, reader) = try_read(&format!("{header}S1,A,9,0,0,0,3\n"), &[]).unwrap();
    assert!(
        matches!(&outcomes[..], [StockOutcome::Row(row)] if row.settings.low_stock_at == Some(Some(3))),
        "{outcomes:?}"
    );
    assert!(reader.warnings().is_empty(), "{:?}", reader.warnings());
    let warnings = check(&format!("{header}S1,B,9,1,1,4,\n"), &[], &["S1|B|9"]);
    assert!(warnings.starts_with("line 2 is the first with incoming units"), "{warnings}");
}

#[test]
fn holdfast_column_names_take_precedence_and_on_hand_overrides_available() {
    check("sku,location,Available,storeId,itemId,available\nx,y,2,S1,A,3\n", &[], &["S1|A|3"]);
    let export = "storeId,itemId,available,reserved,onHand,lastSeq,safetyStock,backorderLimit,retired\n";
    let (outcomes, reader) = try_read(&format!("{export}S1,A,6,4,10,5,3,2,TRUE\n"), &[]).unwrap();
    let [StockOutcome::Row(row)] = &outcomes[..] else { panic!("{outcomes:?}") };
    assert_eq!(
        (row.on_hand, row.settings.safety_stock, row.settings.backorder_limit),
        (Some(10), Some(3), Some(2))
    );
    assert_eq!(row.settings.retired, Some(true));
    assert_eq!(reader.detected()["layout"], "Holdfast export");
    assert_eq!(reader.detected()["ignoredColumns"][0], "available");
    assert!(reader.describe().contains("quantity from \"onHand\""), "{}", reader.describe());
    let edited = format!("{export}S1,A,9,4,10,5,,,\nS1,B,1,0,1,5,-1,,\nS1,C,1,0,1,5,,,maybe\n");
    check(&edited, &[], &["!--column quantity=available", "!safetyStock must not be", "!retired must be"]);
}

#[test]
fn duplicate_competing_and_missing_columns_are_refused_by_name() {
    check_refused("storeId,itemId,available,available\nS1,A,1,2\n", &[], "\"available\" twice");
    let competing = "Store,SKU,Qty,Stock\nS1,A,1,2\n";
    check_refused(competing, &[], "\"Qty\", \"Stock\" could each be the quantity");
    check(competing, &["--column", "quantity=stock"], &["S1|A|2"]);
    check_refused(competing, &["--column", "quantity=Count"], "no column \"Count\"");
    check_refused(competing, &["--column", "basket=Qty"], "does not read");
    check_refused("storeId,itemId\nS1,A\n", &[], "no column available");
    let flags = ["--column", "store=a", "--column", "item=b", "--column", "quantity=c"];
    check("a,b,c\nS1,A,4\n", &flags, &["S1|A|4"]);
}

#[test]
fn the_store_flag_supplies_or_renames_one_store() {
    check_refused("SKU,Qty\nA,1\n", &[], "--store");
    check("SKU,Qty\nA,1\n", &["--store", "X"], &["X|A|1"]);
    check_rows("S1,A,1\nS1,B,2\n", &["--store", "X"], &["X|A|1", "X|B|2"]);
    check_refused(&format!("{HEADER}S1,A,1\nS2,B,2\n"), &["--store", "X"], "several stores");
    check_rows("S1,A,1\nS2,B,2\n", &["--store", "X", "--column", "store="], &["X|A|1", "X|B|2"]);
}

#[test]
fn an_ambiguous_number_needs_proof_from_anywhere_in_the_file() {
    check_rows("S1,A,\"1,200\"\nS1,B,7\n", &[], &["!--decimal-mark", "S1|B|7"]);
    check_rows("S1,A,\"1,200\"\n", &["--decimal-mark", "point"], &["S1|A|1200"]);
    check_rows("S1,A,\"12,0\"\nS1,B,-2\nS1,C,0.5\n", &[], &["S1|A|12", "S1|B|-2", "!fraction"]);
    check_rows("S1,B,7.0\nS1,A,\"1,200\"\n", &[], &["S1|B|7", "S1|A|1200"]);
    let warnings = check_rows("S1,A,1.200\nS1,B,\"7,0\"\n", &[], &["S1|A|1200", "S1|B|7"]);
    assert!(warnings.contains("decimal comma, because line 3"), "{warnings}");
    check_rows("S1,A,7.0\nS1,B,1.200\nS1,C,\"7,0\"\n", &[], &["S1|A|7", "!ambiguous", "S1|C|7"]);
    check("{\"storeId\":\"S1\",\"itemId\":\"A\",\"available\":5.000}\n", &[], &["S1|A|5"]);
}

#[test]
fn corrupt_ids_are_rejected_or_warned_about() {
    check_rows("S1,4.00638E+12,5\nS1,#N/A,1\nS1,12E4,1\n", &[], &["!rounded", "!error", "S1|12E4|1"]);
    assert!(check_rows("S1,4.00638E+12,5\n", &["--raw"], &["S1|4.00638E+12|5"]).contains("rounded"));
    for id in ["851188.0", "1-Mar", "A\u{a0}B"] {
        check_rows(&format!("S1,{id},5\n{id},A,5\n"), &[], &["!pass --raw"; 2]);
        check_rows(&format!("S1,{id},5\n"), &["--raw"], &[&format!("S1|{id}|5")]);
    }
    assert!(check_rows("S1,A,5\nS-1,A,6\n", &[], &["S1|A|5", "S-1|A|6"]).contains("different stores"));
    let line = |item: &str| format!("{{\"storeId\":367,\"itemId\":{item},\"available\":\"3\"}}\n");
    let text = ["851188", "851188.0", "false", "null", "[1]"].map(line).concat();
    check(&text, &[], &["367|851188|3", "!decimal number", "!Boolean", "!itemId is missing", "!itemId"]);
}

#[test]
fn formula_protection_is_undone_in_csv_unless_raw() {
    check_rows("'@x,'=1+1,1\nS1,=\"007\",2\n", &[], &["@x|=1+1|1", "S1|007|2"]);
    check_rows("S1,'=1+1,1\n", &["--raw"], &["S1|'=1+1|1"]);
    check("{\"storeId\":\"S1\",\"itemId\":\"'=1\",\"available\":1}\n", &[], &["S1|'=1|1"]);
}

#[test]
fn totals_and_repeated_headers_are_not_stock() {
    let (header, total) = ("skipped: repeated header", "skipped: total row");
    let rows = format!("S1,A,1\n{HEADER}S1 Total,,1\nTotal,,1\nS1,,1\n");
    check_rows(&rows, &[], &["S1|A|1", header, total, total, "!itemId is missing"]);
    check("SKU,Qty\nA,1\nTOTAL,1\n", &["--store", "X"], &["X|A|1", total]);
    check_refused(&format!("{HEADER}S1,A,1\nitemId,storeId,available\nA,S2,1\n"), &[], "second header");
}

#[test]
fn labels_and_placeholders_do_not_become_ids() {
    let total = "skipped: total row";
    check_rows(
        "Grand Total,All,27\nAll,Total,27\nS1 Total,-,9\nS1,All,1\n",
        &[],
        &[total, total, total, "S1|All|1"],
    );
    check_rows("S1,Subtotal,27\nTotal,A,27\n", &[], &["!label of a total row"; 2]);
    check_rows("N/A,A,1\nNULL,A,1\n-,A,1\nS1,nan,1\n", &[], &["!stands for a missing value"; 4]);
    check_rows("NULL,Total,1\nNA,A,1\n", &["--raw"], &["NULL|Total|1", "NA|A|1"]);
}

#[test]
fn a_header_of_one_column_suggests_the_separator() {
    for separator in [":", "~", " "] {
        let file = "Store,SKU,Qty\nS1,A,3\n".replace(',', separator);
        check_refused(&file, &[], &format!("pass --separator {separator:?}"));
        check(&file, &["--separator", separator], &["S1|A|3"]);
    }
    check_refused("Item code\nA\n", &[], "--column");
}

#[test]
fn shopify_exports_are_read() {
    let inventory = "Handle,SKU,Location,Available (not editable),On hand (current),On hand (new)\n\
        cap,CAP-1,Depot,5,8,\ncap,CAP-2,Depot,not stocked,not stocked,\ncap,CAP-3,Depot,-1,-1,4\n";
    check_refused(inventory, &[], "--column 'quantity=On hand (new)'");
    check(
        inventory,
        &["--ignore-column=On hand (new)"],
        &["Depot|CAP-1|8", "skipped: not stocked", "Depot|CAP-3|-1"],
    );
    let wide = "Handle,Title,Option1 Name,Option1 Value,SKU,HS Code,COO,Depot,High Street\n\
        cap,Cap,Size,S,CAP-1,,,not stocked,3\n";
    check(wide, &[], &["skipped: not stocked", "High Street|CAP-1|3"]);
    let products = "Handle,Variant SKU,Variant Inventory Tracker,Variant Inventory Qty,Variant Barcode\n\
        cap,CAP-1,shopify,6,1\ncap,,,,\ngift,GIFT,,0,\n";
    let untracked = "skipped: stock not tracked";
    check(products, &["--store", "X"], &["X|CAP-1|6", untracked, untracked]);
}

#[test]
fn magento_and_woocommerce_exports_are_read() {
    check("source_code,sku,status,quantity\nwest,PEN,1,25.0000\n", &[], &["west|PEN|25"]);
    let (parent, untracked) = ("skipped: parent product", "skipped: stock not tracked");
    let products = "sku,store_view_code,product_type,qty\nPEN,,configurable,0.0000\nPEN-1,,simple,3.0000\n";
    check(products, &["--store", "X"], &[parent, "X|PEN-1|3"]);
    let woo = "ID,Type,SKU,Name,In stock?,Stock\n\
        1,variable,cap,Cap,1,\n2,variation,cap-s,S,1,'-2\n3,variation,cap-m,M,1,parent\n4,simple,pen,Pen,1,\n";
    check(woo, &["--store", "X"], &[parent, "X|cap-s|-2", untracked, untracked]);
}

#[test]
fn square_has_one_column_per_location() {
    let square = "Token,Item Name,SKU,Current Quantity Old Town,New Quantity Old Town,Current Quantity Pier\n\
        T,Rye,RYE,9,,2\n";
    check(square, &[], &["Old Town|RYE|9", "Pier|RYE|2"]);
    check(square, &["--store", "Pier"], &["Pier|RYE|2"]);
    check(square, &["--store", "X", "--column", "quantity=Current Quantity Pier"], &["X|RYE|2"]);
    check_refused(square, &["--store", "X"], "one column per location");
}

#[test]
fn odoo_products_are_identified_by_their_code() {
    let odoo = "Location,Product,Lot/Serial Number,Quantity,Available Quantity\n\
        WH/Stock,[PEN-1] Pen [blue],L1,8.0,6.0\nPartners/Customers,[PEN-1] Pen,,3.0,3.0\nWH/Stock,Ink,,1.0,1.0\n";
    let warnings = check(odoo, &[], &["WH/Stock|PEN-1|8", "skipped: virtual location", "WH/Stock|Ink|1"]);
    assert!(warnings.contains("line 4"), "{warnings}");
}

#[test]
fn a_json_key_that_first_appears_late_is_read() {
    let early = "{\"storeId\":\"S1\",\"itemId\":\"A\",\"available\":1}\n".repeat(1500);
    let text = early + "{\"storeId\":\"S1\",\"itemId\":\"B\",\"available\":1,\"safetyStock\":2}\n";
    let (outcomes, _) = try_read(&text, &[]).unwrap();
    assert!(matches!(outcomes.last(), Some(StockOutcome::Row(row)) if row.settings.safety_stock == Some(2)));
}
