//! Sales logs, as `plan --sales` reads them.

use holdfast_api::time::rfc3339;

use super::*;
use crate::columns::stock::layout;

#[derive(Parser)]
struct SalesFlags {
    #[command(flatten)]
    args: PastSalesArgs,
}

/// Checks that the outcome of each line, or the reason why the file is refused, contains the expected text.
#[track_caller]
fn check_sales(text: &str, flags: &[&str], expected: &[&str]) {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), text).unwrap();
    let args = SalesFlags::parse_from(["plan", "--time-zone", "Europe/Madrid"].iter().chain(flags)).args;
    let (mut items, store) = (known_items(), "S".parse().unwrap());
    let kit = json!({"itemId": "SET", "codes": [], "components": [{"itemId": "POT", "qty": 1}, {"itemId": "MUG", "qty": 4}]});
    items.add(serde_json::from_value(kit).unwrap());
    let describe = |(_, outcome)| match outcome {
        PastSaleOutcome::Sale(PastSale { time, store, goods }) => {
            let goods = Vec::from_iter(goods.iter().map(|(item, qty)| format!("{item}={qty};")));
            format!("{} {store} {}", &rfc3339(time.at)[..16], goods.concat())
        }
        PastSaleOutcome::Skipped(label) => label.to_owned(),
        PastSaleOutcome::Rejected(reason) => reason.text,
    };
    let found = match PastSaleReader::open(file.path(), &args, Some(&store), items, &ProgressBar::hidden()) {
        Ok(mut reader) => std::iter::from_fn(|| reader.next().unwrap()).map(describe).collect(),
        Err(error) => vec![error.to_string()],
    };
    let fits = found.iter().zip(expected).all(|(found, expected)| found.contains(expected));
    assert!(fits && found.len() == expected.len(), "{text}: {found:?}");
}

#[test]
fn times_are_local_unless_they_have_an_offset_and_a_date_is_noon() {
    for time in [
        "2026-07-20 12:00:00",
        "2026-07-20T10:00:00Z",
        "2026-07-20 11:00:00 +0100",
        "2026-07-20",
        "20260720",
        "2026/7/20",
        "20.07.26 12:00",
        "7/20/2026 12:00 PM",
        "1784541600",
        "1784541600000000000",
    ] {
        check_sales(&format!("t,item,qty\n{time},MUG,2\n"), &[], &["2026-07-20T10:00 S MUG=2;"]);
    }
    let spanish = "Fecha;Hora;Sucursal;Clave;Cantidad\n28/12/2026;6:40 p. m.;Norte;MUG;-1\n";
    check_sales(spanish, &[], &["2026-12-28T17:40 Norte MUG=-1;"]);
}

#[test]
fn the_order_of_day_and_month_is_proven_or_given() {
    let text = "date,item,qty\n03/04/2026,MUG,1\n";
    check_sales(text, &[], &["day or the month first"]);
    check_sales(text, &["--time-format", "%m/%d/%Y"], &["2026-03-04"]);
    check_sales(&format!("{text}13/04/2026 8:26,MUG,1\n"), &[], &["2026-04-03", "2026-04-13T06:26"]);
}

#[test]
fn barcodes_aliases_units_and_kits_become_units_of_rows() {
    for (line, expected) in [
        ("QUESO,,0.35", "CHEESE=350;"),
        (",WEDGE,-2", "CHEESE=-500;"),
        ("7000000009,,3", "POT=3;"),
        ("SET,,2", "POT=2;MUG=8;"),
        ("BAG,,1", layout::UNTRACKED),
        ("MUG,,0", "quantity of 0"),
        ("MUG,,1.5", "has a fraction"),
    ] {
        check_sales(&format!("date,sku,barcode,qty\n2026-03-02,{line}\n"), &[], &[expected]);
    }
}

#[test]
fn columns_can_be_named_and_other_files_are_refused() {
    let text = "a,b,c\n2026-03-02,MUG,2\n2026-02-30,MUG,2\n";
    check_sales(
        text,
        &["--column=time=a", "--column=item=b", "--column=qty=c"],
        &["MUG=2;", "is not a date"],
    );
    check_sales("sku,qty\nMUG,2\n", &[], &["--column date=HEADER"]);
    check_sales("seq,at,kind,itemId,qty,onHand\n", &[], &["export of the ledger"]);
}

#[test]
fn the_further_lines_of_a_shopify_order_take_its_status_and_location() {
    let header = "Name,Financial Status,Paid at,Fulfillment Status,Total,Created at,Lineitem quantity,Lineitem name,\
        Lineitem sku,Lineitem fulfillment status,Cancelled at,Refunded Amount,Location,Id,Receipt Number";
    let at = "2026-07-20 11:00:00 +0100";
    let first = |order, status, cancelled, location| {
        format!(
            "#{order},{status},{at},unfulfilled,9.00,{at},1,Mug,MUG,pending,{cancelled},0.00,{location},77,"
        )
    };
    let further = |order| format!("#{order},,,,,{at},4,Teapot,POT,pending,,,,,");
    let orders =
        [(1, "paid", "", ""), (2, "paid", at, ""), (3, "refunded", "", ""), (4, "paid", "", "Leeds")];
    let lines = orders
        .map(|(order, status, cancelled, place)| [first(order, status, cancelled, place), further(order)]);
    let text = format!("{header}\n{}\n", lines.concat().join("\n"));
    let all = [
        "T10:00 S MUG=1;",
        "S POT=4;",
        "cancelled",
        "cancelled",
        "refunded",
        "refunded",
        "Leeds MUG",
        "Leeds POT",
    ];
    check_sales(&text, &[], &all);
    check_sales(&text.replace("Cancelled at", "Canceled at").replace("sku", "SKU"), &[], &all);
    check_sales(&text, &["--only=Financial Status=paid"], &[&all[..4], &all[6..]].concat());
    let sorted = [further(2), further(1), first(1, "paid", "", ""), first(2, "voided", "", "")].join("\n");
    check_sales(&format!("{header}\n{sorted}\n"), &[], &["cancelled", "POT=4;", "MUG=1;", "cancelled"]);
    check_refused(&text, &["--store=S1"], "plan");
}

#[test]
fn a_further_line_takes_only_the_cells_that_describe_its_whole_order() {
    let [mug, pot, void] = ["2026-07-20T10:00 N MUG=1;", "2026-07-20T10:00 N POT=4;", "cancelled"];
    for (header, lines, expected) in [
        (
            "Número de orden,Fecha,Tienda,Estado",
            ["1,D,N,Cancelada", "1,,,", "2,D,N,Pagada", "2,,,"],
            [void, void, mug, pot],
        ),
        (
            "Order Reference,Order Date,Store,Status",
            ["1,D,N,Cancelled", ",,,", "2,D,N,Paid", ",,,"],
            [void, void, mug, pot],
        ),
        (
            "Receipt,Date,Store,Status",
            ["1,D,N,Void", "1,D,N,", "2,D,N,Paid", "2,D,N,"],
            [void, void, mug, pot],
        ),
        ("Receipt,Date,Store,Status", ["1,D,N,Void", "1,D,N,", "2,D,N,", "2,D,N,"], [void, pot, mug, pot]),
        ("Receipt,Date,Store,Void?", ["1,D,N,Y", "1,,,", "2,D,N,", "2,,,"], [void, pot, mug, pot]),
        ("Order,Date,Store,Status", ["1,D,N,Void", "1,D,N,", "2,D,N,", "2,D,N,Void"], [void, pot, mug, void]),
        ("Order,Date,Store,Line status", ["1,D,N,Void", "1,,,", "2,D,N,", "2,,,"], [void, pot, mug, pot]),
    ] {
        let goods = ["MUG,1", "POT,4"].iter().cycle();
        let lines = Vec::from_iter(lines.iter().zip(goods).map(|(line, goods)| format!("{line},{goods}\n")));
        check_sales(
            &format!("{header},SKU,Qty\n{}", lines.concat().replace('D', "2026-07-20")),
            &[],
            &expected,
        );
    }
}
