//! Exports of Loyverse, Lightspeed and PrestaShop, and exports to which someone has added columns.

use super::{check, check_refused, try_read};

const UNTRACKED: &str = "skipped: stock not tracked";
const COMPOSITE: &str = "skipped: composite item";
const SHOPIFY: &str = "Handle,Title,Option1 Name,Option1 Value,SKU";

#[test]
fn loyverse_stock_goes_to_the_store_in_brackets() {
    let file = "Handle,SKU,Name,Sold by weight,Option 1 name,Option 1 value,Cost,Track stock,\
        Available for sale [Quay],Price [Quay],In stock [Quay],Low stock [Quay]\n\
        cap,101,Cap,N,Size,S,4.00,Y,Y,9.00,12.000,3.000\ncap,102,,,,M,4.00,,Y,9.00,-2.000,\n\
        tea,103,Tea,N,,,1.00,N,Y,2.00,0.000,\nnut,104,Nuts,Y,,,1.00,Y,Y,2.00,1.250,\n";
    assert_eq!(
        check(file, &["--currency", "USD"], &["Quay|101|12", "Quay|102|-2", UNTRACKED, "!fraction"]),
        ""
    );
    let with_commas = file.replace(',', ";").replace('.', ",");
    check(&with_commas, &[], &["Quay|101|12", "Quay|102|-2", UNTRACKED, "!fraction"]);
    check(file, &["--store", "X"], &["X|101|12", "X|102|-2", UNTRACKED, "!fraction"]);
}

#[test]
fn loyverse_composite_items_have_stock_only_if_they_are_produced() {
    let file = "Handle,SKU,Sold by weight,SKU of included item,Quantity of included item,Use production,Track stock,\
        Price [Quay],In stock [Quay],Price [Value Hall],In stock [Value Hall]\n\
        set,201,N,101,1.000,N,N,9.00,,9.00,\n,,,102,2.000,,,,,,\npie,202,N,103,1.000,Y,Y,3.00,6.000,3.00,7.000\n";
    check(file, &[], &[COMPOSITE, COMPOSITE, "Quay|202|6", "Value Hall|202|7"]);
    check(file, &["--store", "Quay"], &[COMPOSITE, COMPOSITE, "Quay|202|6"]);
    check_refused(file, &["--store", "X"], "them: \"In stock [Quay]\", \"In stock [Value Hall]\".");
}

#[test]
fn lightspeed_x_series_has_one_column_per_outlet() {
    let file = "id,handle,sku,composite_sku,name,retail_price,track_inventory,inventory_Old_Town,reorder_point_Old_Town,\
        inventory_Level_2,reorder_point_Level_2,inventory_value\n\
        a,cap,101,,Cap,9,1,12.00000,3,4,1,144\nb,wrap,102,,Wrap,2,0,0,,0,,0\nc,set,103,101,Set,20,1,,,,,\n";
    let warnings = check(file, &[], &["Old_Town|101|12", "Level_2|101|4", UNTRACKED, COMPOSITE]);
    assert!(warnings.ends_with(": \"inventory_value\""), "{warnings}");
    check(file, &["--store", "Old Town"], &["Old Town|101|12", UNTRACKED, COMPOSITE]);
}

#[test]
fn lightspeed_r_series_items_without_a_sku_keep_their_system_id() {
    for quantity in ["Qty.", "Remaining"] {
        let file = format!(
            "System ID,UPC,EAN,Custom SKU,Manufact. SKU,Item,{quantity},Price\n\
            210000000001,,,CAP-1,M1,Cap,8,$9.00\n210000000002,,,,,Pen,3,$1.00\n"
        );
        let warnings = check(&file, &["--store", "X"], &["X|CAP-1|8", "X|210000000002|3"]);
        assert!(warnings.contains("line 3") && warnings.contains("System ID"), "{warnings}");
    }
}

#[test]
fn prestashop_items_are_identified_by_their_reference_and_need_a_store() {
    for file in [
        "Product ID;Active (0/1);Name *;Reference #;EAN13;Quantity;ID / Name of shop;Warehouse\n7;1;Cap;CAP-1;;8;0;0\n",
        "Product ID;Image;Name;Reference;Price (tax excl.);Price (tax incl.);Quantity\n7;;Cap;CAP-1;5;6;8\n",
        "Product ID*;Product reference;Attribute (Name:Type:Position)*;Value (Value:Position)*;Reference;Quantity;Warehouse\n\
            7;CAP;Size:select:0;S:0;CAP-1;8;0\n",
        "Product reference;Combination reference;Physical quantity;Reserved quantity;Available quantity\nCAP;CAP-1;8;2;6\n",
        "Product reference;Combination reference;Physical quantity;Reserved quantity;Available quantity\nCAP-1;N/A;8;2;6\n",
    ] {
        check_refused(file, &[], "Give the store with --store");
        check(file, &["--store", "X"], &["X|CAP-1|8"]);
    }
}

#[test]
fn a_column_for_money_a_measure_or_a_level_never_becomes_a_store() {
    for name in [
        "Cost",
        "Cost per item",
        "unitcost",
        "Price [Quay]",
        "Quay price",
        "Retail",
        "RRP (£)",
        "Weight (kg)",
        "Grams",
        "Reorder point",
        "Min",
        "minStock",
        "Low stock",
        "Par",
        "Stock value",
        "Total",
        "On order",
        "Lead time",
    ] {
        let warnings = check(&format!("{SHOPIFY},Quay,{name}\ncap,Cap,Size,S,A,3,5\n"), &[], &["Quay|A|3"]);
        assert!(warnings.contains(name), "{warnings}");
    }
    let square = "Token,Item Name,SKU,Current Quantity Quay,Current Quantity Value\nT,Cap,A,3,27\n";
    check(square, &[], &["Quay|A|3"]);
}

#[test]
fn a_location_may_be_named_like_a_field_or_contain_a_word_for_money() {
    for name in [
        "Warehouse",
        "Shop location",
        "Costa Mesa",
        "Price Street",
        "Low Fell",
        "Retail Park",
        "Sales floor",
        "Main Stockroom",
    ] {
        let file = format!("{SHOPIFY},{name}\ncap,Cap,Size,S,A,3\n");
        assert_eq!(check(&file, &[], &[&format!("{name}|A|3")]), "");
    }
}

#[test]
fn an_unknown_column_whose_values_are_not_stock_is_refused() {
    for value in ["4.50", "5.00", "£5", "box of 6"] {
        let file = format!("{SHOPIFY},Quay,Landed\ncap,Cap,Size,S,A,3,{value}\n");
        check_refused(&file, &[], "the values in \"Landed\" do not look like stock");
        check(&file, &["--store", "Quay"], &["Quay|A|3"]);
    }
    check(
        &format!("{SHOPIFY},Quay\ncap,Cap,Size,S,A,3\ncap,Cap,Size,M,B,x\n"),
        &[],
        &["Quay|A|3", "!whole number"],
    );
}

#[test]
fn columns_that_were_added_to_a_shopify_export_are_not_stores() {
    let added =
        "Aisle,Shelf,Bin,Rating,Position,Size,Discount,Backorder,Min,Max,In transit,Returns,Variance,Season";
    let file = format!("{SHOPIFY},Leeds,{added}\ncap,Cap,Size,S,A,3{}\n", ",2".repeat(14));
    check(&file, &[], &["Leeds|A|3"]);
    check(&file, &["--location", "returns", "--location", "Leeds"], &["Leeds|A|3", "Returns|A|2"]);
    check_refused(&file, &["--location", "York"], "\"York\" is not one of the columns");
}

#[test]
fn a_location_is_proven_by_its_cells_or_by_an_unedited_header() {
    let file = format!("{SHOPIFY},HS Code,COO,Returns,Leeds\ncap,Cap,Size,S,A,,,1,3\n");
    assert_eq!(check(&file, &[], &["Returns|A|1", "Leeds|A|3"]), "");
    let file = format!("{SHOPIFY},Leeds,Damaged\ncap,Cap,Size,S,A,3,1\ncap,Cap,Size,M,B,4,not stocked\n");
    check(&file, &[], &["Leeds|A|3", "Damaged|A|1", "Leeds|B|4", "skipped: not stocked"]);
}

#[test]
fn an_unknown_column_in_an_edited_export_is_doubtful_if_it_stands_apart_or_has_gaps() {
    let file = format!(
        "{SHOPIFY},Leeds,Facings,York,Cost,Wobble,Hull\ncap,Cap,Size,S,A,3,1,2,5,7,1\ncap,Cap,Size,M,B,4,,2,5,7,not stocked\n"
    );
    let doubtful = try_read(&file, &[]).unwrap().1.doubtful_stores();
    assert_eq!(Vec::from_iter(doubtful.iter().map(ToString::to_string)), ["Facings", "Wobble"]);
}

#[test]
fn a_column_of_remarks_is_not_a_location() {
    let warnings =
        check(&format!("{SHOPIFY},Quay,Remarks\ncap,Cap,Size,S,A,3,fragile\n"), &[], &["Quay|A|3"]);
    assert!(warnings.ends_with(": \"Remarks\""), "{warnings}");
}

#[test]
fn part_of_a_signature_is_not_a_layout() {
    for header in [
        "Handle,SKU,Option 1 value,Quay",
        "Name,SKU,Price [Quay],In stock [Quay]",
        "id,sku,name,inventory_Quay",
    ] {
        check_refused(&format!("{header}\na,A,1,2\n"), &[], "no column available");
    }
}
