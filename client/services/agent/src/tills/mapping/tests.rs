use super::*;

fn mapping() -> Mapping {
    let pairs = |pairs: &[(&str, &str)]| {
        pairs.iter().map(|(key, value)| (key.to_string(), value.to_string())).collect()
    };
    let columns = [("occurredAt", vec!["Day", "Time"]), ("code", vec!["EAN"]), ("type", vec!["Kind"])];
    Mapping::new(MappingSettings {
        since: Some("2027-01-05 09:00:00".to_owned()),
        time_zone: Some("Europe/Berlin".to_owned()),
        time_format: None,
        time_of_day: None,
        day_first: None,
        signed_quantities: None,
        decimal_mark: None,
        qty_counts: None,
        ignore_columns: Vec::new(),
        one_unit_per_line: false,
        split_variants: false,
        event_id_prefix: String::new(),
        columns: columns
            .map(|(member, columns)| (member.into(), columns.into_iter().map(Into::into).collect()))
            .into(),
        types: pairs(&[("S", "SALE"), ("Training", "SKIP")]),
        only: pairs(&[("Branch", "7")]),
    })
    .unwrap()
}

/// The event of a sale with `changes`, the reason why it is invalid, or null if it is skipped.
fn map(changes: Value) -> Value {
    let row = json!({"day": "2027-01-05", "time": "10:00:00", "ean": 4006381333931_u64, "kind": "S", "QTY": "2.00", "branch": 7});
    let mut row = row.as_object().unwrap().clone();
    row.extend(changes.as_object().unwrap().clone());
    match mapping().row(&row, || "till-1".to_owned()) {
        Row::Event(event) => event.to_json(),
        Row::Invalid { reason, .. } => reason.into(),
        Row::Skipped(_) => Value::Null,
    }
}

#[test]
fn a_row_becomes_the_event_that_it_describes() {
    let at = "2027-01-05T09:00:00.000Z";
    let event = |kind, member: &str, qty| json!({"eventId": "till-1", "occurredAt": at, "type": kind, "code": "4006381333931", member: qty});
    assert_eq!(map(json!({})), event("SALE", "qty", 2));
    assert_eq!(map(json!({"QTY": -1})), event("RETURN", "qty", 1));
    assert_eq!(map(json!({"kind": "count", "QTY": 0})), event("COUNT", "counted", 0));
    for (kind, qty, delta) in
        [("adjustment", 3, 3), ("adjustment", -3, -3), ("receipt", -24, -24), ("waste", -1, 1)]
    {
        assert_eq!(map(json!({"kind": kind, "QTY": qty})), event("ADJUSTMENT", "delta", delta));
    }
    assert_eq!(map(json!({"event_id": "r-9"}))["eventId"], "r-9");
    assert_eq!(map(json!({"QTY": 0.1 + 0.2, "name": "Total"}))["qty"], "0.3");
}

#[test]
fn an_order_column_and_qty_counts_are_opt_in_and_keep_the_identity_of_a_row() {
    let row =
        json!({"day": "2027-01-05", "time": "10:00:00", "ean": "40", "qty": 2, "order_reference": "W-1"});
    let mut mapping = mapping();
    let before = mapping.as_sale(row.as_object().unwrap()).unwrap();
    mapping.columns.insert("orderReference", vec!["order_reference".to_owned()]);
    mapping.qty_counts = Some(QtyCounts::Units);
    let after = mapping.as_sale(row.as_object().unwrap()).unwrap();
    assert_eq!(before.to_full_json(), before.to_json());
    assert_eq!((before.content_hash(), before.to_json()), (after.content_hash(), after.to_json()));
    let sent = after.to_full_json();
    assert_eq!([&sent["orderReference"], &sent["qtyCounts"]], ["W-1", "UNITS"]);
}

#[test]
fn a_column_or_a_type_marks_a_supplier_return_and_keeps_the_identity_of_a_row() {
    let mut mapping = mapping();
    let fingerprint = mapping.fingerprint();
    mapping.columns.retain(|member, _| !["toSupplier", "lot", "expiresOn", "lots"].contains(member));
    assert_eq!(mapping.fingerprint(), fingerprint);
    let mut mapping = self::mapping();
    mapping.columns.insert("toSupplier", vec!["back".to_owned()]);
    mapping.types.insert("RTV".to_owned(), SUPPLIER_RETURN.to_owned());
    let read = |kind: &str, back: &str| {
        let row = json!({"day": "2027-01-05", "time": "10:00:00", "ean": "40", "qty": 2, "branch": 7, "kind": kind, "back": back});
        match mapping.row(row.as_object().unwrap(), String::new) {
            Row::Event(event) => Ok((event.content_hash(), event.to_full_json()["toSupplier"].take())),
            Row::Invalid { reason, .. } => Err(reason),
            Row::Skipped(skip) => panic!("{skip:?}"),
        }
    };
    let (hash, flag) = read("waste", "no").unwrap();
    assert_eq!(flag, Value::Null);
    assert_eq!([read("waste", "TRUE"), read("RTV", "")], [Ok((hash, json!(true))), Ok((hash, json!(true)))]);
    assert!(read("waste", "maybe").unwrap_err().contains("true or false"));
    assert!(read("return", "1").unwrap_err().contains("need the type WASTE"));
}

#[test]
fn lots_are_read_from_usual_columns_or_a_label_and_never_change_or_lose_a_sale() {
    let read = |cells: Value| {
        let mut row = json!({"day": "2027-01-05", "time": "10:00:00", "item_id": "A", "qty": 2, "branch": 7});
        row.as_object_mut().unwrap().extend(cells.as_object().unwrap().clone());
        let Row::Event(event) = mapping().row(row.as_object().unwrap(), String::new) else { panic!("{row}") };
        event
    };
    let label = "(01)04006381333931(17)270131(10)G1";
    for (cells, lot, date, fault) in [
        (json!({"Nº de lote": "L1", "F. caducidad": "02/2027"}), "L1", "2027-02-28", ""),
        (json!({"batch_no": 7, "expires_on": "2027-01-31 00:00:00"}), "7", "2027-01-31", ""),
        (json!({"Lote": "N/A", "Best before": "0000-00-00", "Lot/Serial Number": "S1"}), "", "", ""),
        (json!({"Lot": "L1", "Expiry": "soon"}), "L1", "", "cannot be read"),
        (json!({"Expiry": "03/04/2027"}), "", "", "day_first"),
        (json!({"Lot": "L".repeat(200), "Expiry": "31/01/27"}), "", "2027-01-31", "lot"),
        (json!({"Use by": "2027-01-31", "Best before": "2027-01-20"}), "", "", "name one"),
        (json!({"ean": label}), "G1", "2027-01-31", ""),
        (json!({"Barcode": label, "lot": "L1"}), "L1", "2027-01-31", ""),
    ] {
        let event = read(cells.clone());
        let (sent, found) = (event.to_full_json(), event.lots.fault.clone().unwrap_or_default());
        assert_eq!(
            ["lot", "expiresOn"].map(|it| sent[it].as_str().unwrap_or_default()),
            [lot, date],
            "{cells}"
        );
        assert!(found.contains(fault) && found.is_empty() == fault.is_empty(), "{cells}: {found}");
        assert_eq!(event.to_json(), read(json!({})).to_json());
    }
    let lots = json!([{"qty": 1, "lot": "L1"}]);
    let count = read(json!({"kind": "count", "lot": "L2", "lots": lots})).to_full_json();
    assert_eq!((count.get("lot"), &count["lots"]), (None, &lots));
}

#[test]
fn an_optional_text_never_makes_a_sale_invalid() {
    let row = json!({"day": "2027-01-05", "time": "10:00:00", "ean": "40", "qty": 2,
            "reference": "ring first\r\nback door", "reason": "ñ".repeat(200), "note": "\u{0}"});
    let mut mapping = mapping();
    mapping.columns.insert("orderReference", vec!["note".to_owned()]);
    let sent = mapping.as_sale(row.as_object().unwrap()).unwrap().to_full_json();
    assert_eq!([&sent["reference"], &sent["reason"]], ["ring first back door", &"ñ".repeat(128)]);
    assert_eq!(sent.get("orderReference"), None);
}

#[test]
fn an_order_column_is_found_until_it_is_mapped() {
    let row = json!({"order_reference": null});
    let fields = row.as_object().unwrap();
    let mut mapping = mapping();
    assert_eq!(mapping.ignored_order_column(&Fields::new()), None);
    assert_eq!(mapping.ignored_order_column(fields).unwrap(), "order_reference");
    let warns = |name: &str, value: &str| {
        mapping.ignored_order_column(json!({name: value}).as_object().unwrap()).is_some()
    };
    for name in
        ["Order No", "Web Order", "Order #", "order_id", "Bestellnummer", "Nº de pedido", "Número do pedido"]
    {
        assert!(warns(name, "W1"), "{name}");
    }
    for (name, value) in [("Order Date", "today"), ("Reorder", "5"), ("orderId", "O-1"), ("orderId", "")] {
        assert!(!warns(name, value), "{name}");
    }
    mapping.has_order_setting = true;
    assert_eq!(mapping.ignored_order_column(fields), None);
}

#[test]
fn rows_of_other_branches_of_earlier_times_and_without_goods_are_skipped() {
    for changes in [
        json!({"branch": 8}),
        json!({"time": "08:59:59"}),
        json!({"kind": "Training"}),
        json!({"QTY": 0}),
        json!({"day": "Total", "time": ""}),
        json!({"day": "Total caja 2", "ean": ""}),
        json!({"ean": "", "name": "Subtotal"}),
    ] {
        assert_eq!(map(changes.clone()), Value::Null, "{changes}");
    }
}

#[test]
fn an_invalid_row_says_why() {
    for (changes, part) in [
        (json!({"QTY": "half"}), "whole number"),
        (json!({"kind": "x"}), "\"x\" is unknown"),
        (json!({"QTY": "1.000"}), "decimal_mark"),
        (json!({"day": "2001-01-01"}), "clock reset"),
        (json!({"time": null}), "occurredAt"),
    ] {
        assert!(map(changes.clone()).as_str().unwrap().contains(part), "{changes}");
    }
    let error =
        mapping().check_columns(&["Day", "Time", "EAN", "Kind", "Branch"].map(Into::into)).unwrap_err();
    assert!(error.contains("qty or counted"), "{error}");
}
