//! Categories, suppliers, attributes, costs and stop-sales.

use super::catalog::lines;
use crate::money;

/// Returns the cost of each line that says anything about its item, or else its faults.
fn costs(text: &str, flags: &[&str]) -> Vec<String> {
    let cost = |line: crate::columns::CatalogLine| match line.details.and_then(|details| details.cost) {
        Some(cost) => money::format_cost(cost),
        None => line.faults.iter().map(|fault| fault.text.as_str()).collect(),
    };
    lines(text, flags).into_iter().map(cost).collect()
}

#[test]
fn a_cost_is_read_with_its_currency_and_without_the_noise_of_floating_point() {
    let file = "SKU;Costo\nA;12,5\nB;$1.200\nC;3,50 €\nD;USD 2,00\nE;0,1250\nF;n/a\n";
    assert_eq!(
        costs(file, &["--currency", "MXN"]),
        ["12.50 MXN", "1200.00 MXN", "3.50 EUR", "2.00 USD", "0.125 MXN"]
    );
    assert_eq!(
        costs("SKU;Costo;Moneda\nA;S/ 1.299,90;\nB;S/. 59,90;\nC;4,50;S/\n", &[]),
        ["1299.90 PEN", "59.90 PEN", "4.50 PEN"]
    );
    assert_eq!(costs("SKU;Costo;Moneda\nA;4.990;CLP\nB;$4.990;CLP\n", &[]), ["4990 CLP"; 2]);
    assert_eq!(costs("SKU,Cost,Currency\nA,1200,jpy\nB,0,EUR\nC,$0.00,\n", &[]), ["1200 JPY"]);
    assert_eq!(
        costs("{\"sku\":\"A\",\"cost\":12.990000000000002,\"currency\":\"EUR\"}\n", &[]),
        ["12.99 EUR"]
    );
    assert_eq!(costs("SKU,Cost\nA,12.989999999999998\n", &["--currency", "EUR"]), ["12.99 EUR"]);
    assert_eq!(
        costs("{\"sku\":\"A\",\"cost\":{\"amountMinor\":5,\"currency\":\"EUR\"}}\n", &[]),
        ["0.05 EUR"]
    );
}

#[test]
fn a_doubtful_cost_is_left_out_and_keeps_its_stock() {
    let file = |cells: &str| format!("Store;SKU;Qty;Unit;Cost;Currency\nS1;CHEESE;2;{cells}\n");
    for (cells, fault) in [
        ("kg;1,200;EUR", "is ambiguous"),
        ("kg;-1;EUR", "must not be negative"),
        ("kg;free;EUR", "is not an amount"),
        ("kg;€2;USD", "its line's currency is USD"),
        ("kg;2;euros", "is not a code"),
        ("lb;2;EUR", "the cost of CHEESE is per kg"),
    ] {
        assert!(costs(&file(cells), &[])[0].contains(fault), "{cells}: {:?}", costs(&file(cells), &[]));
    }
    assert!(costs("SKU,Costo,Unidad\nCHEESE,0.18,g\n", &["--currency", "MXN"])[0].contains("is per kg"));
    assert!(costs(&file("kg;2;"), &[]).is_empty());
    assert!(super::check(&file("kg;2;"), &[], &["S1|CHEESE|2000"]).contains("pass --currency"));
}

#[test]
fn the_cost_of_a_case_is_that_of_its_pieces() {
    let found = costs(
        "SKU,UOM,Case qty,Cost\nA,Case,24,12.00\nB,Each,24,0.50\nC,Pack 6,,3\nD,Caja,,12\nE,,,0.004\n",
        &["--currency", "EUR"],
    );
    assert_eq!(found[..3], ["0.50 EUR"; 3]);
    assert!(found[3].contains("how many pieces"), "{found:?}");
    assert_eq!(found[4], "0.004 EUR");
}

#[test]
fn a_cost_of_several_units_is_not_rounded() {
    let euros = ["--currency", "EUR"];
    for (file, expected) in [
        ("SKU,UOM,Cost\nA,Pack 3,10.00\n", (1000, 3)),
        ("SKU,Cost,costPer\nA,4.00,1000\n", (400, 1000)),
        ("SKU;Costo;Unidad de precio\nA;12,50;100\n", (1250, 100)),
        ("SKU,Cost,Price/unit\nA,2.00,5\n", (200, 1)),
    ] {
        let cost = lines(file, &euros).remove(0).details.unwrap().cost.unwrap();
        assert_eq!((cost.amount().minor_units(), cost.per()), expected, "{file}");
    }
    assert!(costs("SKU,Cost,Price,Price unit\nA,2,9,100\n", &euros)[0].contains("--column costPer="));
}

#[test]
fn variants_share_the_supplier_of_their_product() {
    let file = "Handle,Title,Vendor,Option1 Value,Variant SKU,Variant Inventory Qty\ncap,Cap,Acme,S,A,1\ncap,,,M,B,1\npen,Pen,,,C,1\n";
    let suppliers =
        lines(file, &["--store", "X"]).into_iter().map(|line| line.details.and_then(|it| it.supplier));
    assert_eq!(Vec::from_iter(suppliers), ["Acme".parse().ok(), "Acme".parse().ok(), None]);
}

#[test]
fn a_stop_sale_of_an_alias_applies_to_its_target() {
    let [line] = &lines("SKU,Name,stopSale\nQUESO,Old name,Recall 7\n", &[])[..] else { panic!() };
    assert_eq!((line.item.as_str(), &line.name), ("CHEESE", &None));
    assert_eq!(line.details.as_ref().unwrap().stop_sale, Some("Recall 7".parse().ok()));
}
