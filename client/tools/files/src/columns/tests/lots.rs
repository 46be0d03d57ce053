//! The lots and expiry dates of stock files.

use super::*;

/// Returns each line's lot, or the code of its rejection.
fn lots(text: &str, flags: &[&str]) -> Vec<String> {
    let lot = |outcome| match outcome {
        StockOutcome::Row(row) => row.lot.unwrap_or_default().to_string(),
        StockOutcome::Rejected(why) => why.code.to_owned(),
        other => panic!("{text}: {other:?}"),
    };
    try_read(text, &[flags, &["--store=S1"]].concat()).unwrap().0.into_iter().map(lot).collect()
}

#[test]
fn the_order_of_a_date_needs_proof_from_anywhere_in_the_file() {
    let file =
        |second: &str| format!("Código;Lote;F. caducidad;Existencia\nA;L1;03/02/2027;6\nA;L2;{second};4\n");
    assert_eq!(lots(&file("31/07/2027"), &[]), ["L1 (2027-02-03)", "L2 (2027-07-31)"]);
    assert_eq!(lots(&file("7/31/2027"), &[]), ["L1 (2027-03-02)", "L2 (2027-07-31)"]);
    assert_eq!(lots(&file("07/2027"), &[]), ["ambiguous_date", "L2 (2027-07-31)"]);
    assert_eq!(
        lots(&file("31/06/2027"), &["--date-order=day-first"]),
        ["L1 (2027-02-03)", "not_an_expiry_date"]
    );
    assert_eq!(lots(&file("?!"), &["--column=expiresOn="]), ["L1", "L2"]);
}

#[test]
fn bins_serial_numbers_and_altered_codes_are_no_lots() {
    assert_eq!(lots("SKU,Bin,Serial No,Qty\nA,B1,77,1\n", &[]), [""]);
    let odoo = |qty: &str| {
        format!(
            "Product,Lot/Serial Number,Best before Date,Expiration Date,Quantity\n[A] a,X1,2027-01-01,2027-01-31 00:00:00,{qty}\n[B] b,False,,,9.00\n"
        )
    };
    assert_eq!(lots(&odoo("1.00"), &[]), ["2027-01-31", ""]);
    assert_eq!(lots(&odoo("2.00"), &[]), ["X1 (2027-01-31)", ""]);
    assert_eq!(lots("SKU,Batch,Qty\nA,2401.0,2\nA,2.40101E+11,2\nA,L0,0\n", &[]), ["2401", "rounded_id", ""]);
    check_refused("Store,SKU,Lot,Batch,Qty\nS1,A,1,2,3\n", &[], "--column lot=HEADER");
}
