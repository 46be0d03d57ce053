//! Units that are on hand, but not for sale.

use super::*;

/// Returns each row's units on hand, and its promised, unfit and other units.
fn read(text: &str, flags: &[&str]) -> Vec<(i64, [u64; 3])> {
    let row = |outcome| match outcome {
        StockOutcome::Row(row) => {
            let units = row.off_sale.unwrap_or_default();
            (row.on_hand.unwrap(), [units.promised, units.unfit, units.other])
        }
        other => panic!("{text}: {other:?}"),
    };
    try_read(text, flags).unwrap().0.into_iter().map(row).collect()
}

#[test]
fn ten_are_on_hand_however_the_file_divides_them() {
    for (header, cells, expected) in [
        ("Available;Reserved", "6;4", [4, 0, 0]),
        ("qty_available;QtyAllocated;Damaged units", "3;4;3", [4, 3, 0]),
        ("Disponible;Apartados;Cant. comprometida;Dañadas", "3;1;3;3", [4, 3, 0]),
        ("Disponível;Qtde reservada;Em quarentena", "3,00;4,00;3,00", [4, 3, 0]),
        ("Available;Committed;Unavailable;Damaged;Reserved", "3;4;3;2;1", [4, 3, 0]),
        ("On hand;Committed;Damaged;Incoming", "10;4;3;9", [4, 3, 0]),
        ("Existencia;Apartado;En mal estado;Disponible", "10;4;2;3", [4, 2, 1]),
        ("On hand;Reserved;Committed;Available", "10;4;4;6", [4, 0, 0]),
        ("On hand;Available", "10;6", [0, 0, 4]),
        ("On hand;Available", "10;1", [0, 0, 0]),
        ("Existencias;Bloqueado", "10;Sí", [0, 10, 0]),
        ("Stock;Reserved;Blocked;Inspection;Reserved for", "10;-;No;2026-01-31;7", [0, 0, 0]),
    ] {
        assert_eq!(
            read(&format!("SKU;{header}\nA;{cells}\n"), &["--store=S1"]),
            [(10, expected)],
            "{header}"
        );
    }
    let export = "storeId,itemId,available,reserved,onHand,committed,blocked\nS1,A,2,8,10,4,3\n";
    assert_eq!(read(export, &[]), [(10, [4, 3, 0])]);
    let named = ["--store=S1", "--column=reserved=Web", "--ignore-column=Damaged"];
    assert_eq!(read("SKU,Available,Web,Damaged\nA,6,4,3\n", &named), [(10, [4, 0, 0])]);
    check("Store,SKU,Available,Reserved\nS1,A,6,4x\nS1,B,6,-4\n", &[], &["!whole number", "!negative"]);
}

#[test]
fn each_store_has_its_own_columns() {
    let stores = ["--location=Sur", "--location=Norte"];
    let text = "SKU,Sur,Apartado Sur,Norte,Norte dañado\nA,10,4,5,2\n";
    assert_eq!(read(text, &stores), [(10, [4, 0, 0]), (5, [0, 2, 0])]);
    let text = "SKU,Available Sur,Reserved Sur,Available Norte,Reserved Norte\nA,6,4,5,2\n";
    assert_eq!(read(text, &["--store=Sur", "--column=quantity=Available Sur"]), [(10, [4, 0, 0])]);
    check_refused("SKU,Sur,Norte,Reserved\nA,10,5,4\n", &stores, "does not say in which store");
}

#[test]
fn a_doubt_about_the_quantity_is_refused_with_the_flag_that_decides() {
    for (text, flag, decision) in [
        ("SKU,On hand,Counted\nA,20,17\n", "--column 'quantity=Counted'", "--column=quantity=Counted"),
        ("Código,Existencias,Conteo\nA,17,20\n", "--ignore-column Conteo", "--ignore-column=Conteo"),
        ("SKU,Qty,Cases\nA,17,2\n", "--column quantity=", "--column=quantity=Qty"),
        ("Item,Qty\nA,17\nColgate Total,17\n", "--raw", "--raw"),
    ] {
        check_refused(text, &["--store=S1"], flag);
        assert_eq!(read(text, &["--store=S1", decision])[0].0, 17);
    }
    check_refused(
        "SKU,Size,Qty\nC,,12\nC,S,4\nC,M,8\n",
        &["--store=S1", "--split-variants"],
        "line 2 may be",
    );
    check_refused("Store,SKU,Size,Qty\nS1,C,S,4\nS2,C,M,8\n", &[], "--split-variants");
    let shared = "Type,SKU,Published,Stock\nvariable,P,1,9\nvariation,A,1,parent\n";
    check(shared, &["--store=S1"], &["!share this product's stock", "skipped: stock not tracked"]);
}
