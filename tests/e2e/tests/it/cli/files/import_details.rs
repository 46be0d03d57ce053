//! Files with costs and stop-sales, lists of stores and of transfers, and imports beside requests and unknown stores.

use serde_json::json;

use crate::cli::files::import_export::{Fixture, codes, totals};

#[tokio::test]
async fn a_cost_keeps_its_currency_and_a_foreign_zero_replaces_none() {
    let shop = Fixture::start().await;
    assert!(shop.run("catalog put A --cost 1", 2).await.1.contains("--currency"));
    assert!(shop.run("catalog put A --cost 1 --currency MXN", 0).await.1.contains("created a new item"));
    shop.run("catalog put A --cost 23", 0).await;
    for (file, code, item, cost) in [
        ("SKU,Existencia,Costo\nA,5,0\n", 0, "A", 2300),
        ("SKU,Qty,Cost\nB,10,$35.50\n", 0, "B", 3550),
        ("SKU,Existencia,Último costo\nA,5,24\n", 0, "A", 2400),
        ("SKU,Qty,Cost\nA,5,¥9\n", 0, "A", 2400),
    ] {
        shop.import(file, " --store P --mode set --as-of now", code).await;
        let expected = json!({"amountMinor": cost, "currency": "MXN"});
        assert_eq!(shop.get(&format!("/catalog/{item}")).await["cost"], expected, "{file}");
    }
    shop.write("two.csv", "SKU,Nombre,Costo promedio,Último costo\nA,Leche,1,2\n");
    assert!(shop.run("import two.csv", 2).await.1.contains("--column cost="));
}

#[tokio::test]
async fn another_spelling_of_an_item_and_the_name_of_a_store_create_nothing() {
    let shop = Fixture::start().await;
    for line in ["sku create S1/LECHE1 9", "catalog put CAFÉ --name Café", "store put S1 --name Mérida"] {
        shop.run(line, 0).await;
    }
    let file = "Store,SKU,Qty\nS1,leche1,5\nS2,ca fe,1\nMERIDA,B,4\nS1,C,1\n";
    let report = shop.import(file, " --mode set --as-of now --zero-absent --yes", 1).await;
    assert_eq!(codes(&report["rejections"]), ["look_alike_item", "look_alike_item", "store_name_as_id"]);
    assert_eq!(shop.on_hand("LECHE1").await, 9);
    let names = "SKU,Name\nleche1,Leche\n";
    assert_eq!(codes(&shop.import(names, "", 1).await["rejections"]), ["look_alike_item"]);
    assert!(shop.run("catalog put leche1 --category Dairy", 1).await.1.contains("LECHE1"));
    shop.import("Store,SKU,Qty\nS1,leche1,5\n", " --raw", 0).await;
    shop.import(names, "", 0).await;
}

#[tokio::test]
async fn an_undo_takes_back_a_files_dated_costs_although_a_later_one_was_set() {
    let shop = Fixture::start().await;
    let put = "catalog put OIL --currency EUR --cost";
    shop.run(&format!("{put} 6.35 --cost-from 2020-01-01"), 0).await;
    shop.run(&format!("{put} 7.90 --cost-from 2020-03-01T00:00:00Z"), 0).await;
    let mut history = shop.json("catalog get OIL", 0).await["costHistory"].take();
    assert!(shop.run(&format!("{put} 8 --cost-from 2999-01-01"), 2).await.1.contains("in the future"));

    shop.write("costs.csv", "SKU,Cost,Currency\nOIL,70,EUR\nNEW,1,EUR\n");
    let import = "import costs.csv --cost-from 2020-02-01T00:00:00Z --replace-later-costs";
    let run = shop.json(import, 0).await["runId"].take();
    let (shown, _) = shop.run("catalog get OIL", 0).await;
    assert!(shown.contains("6.35") && shown.contains("2020-02-01") && !shown.contains("7.90"), "{shown}");
    assert_eq!(shop.json(import, 0).await["catalog"]["unchanged"], 2);
    shop.run("export catalog --to catalog.csv", 0).await;
    assert_eq!(shop.json("import catalog.csv --ignore-column baseline", 0).await["catalog"]["unchanged"], 2);

    let later = shop.json(&format!("{put} 8.10"), 0).await["costHistory"][2].take();
    let (shown, _) = shop.run(&format!("undo {}", run.as_str().unwrap()), 0).await;
    assert!(shown.contains("70.00 EUR from 2020-02-01") && !shown.contains("amountMinor"), "{shown}");
    history.as_array_mut().unwrap().push(later);
    assert_eq!(shop.json("catalog get OIL", 0).await["costHistory"], history);
    shop.run("catalog get NEW", 1).await;
    assert_eq!(shop.json("catalog put NEW", 0).await.get("costHistory"), None);
}

#[tokio::test]
async fn a_repaired_cost_keeps_the_later_one_and_an_undo_restores_it() {
    let shop = Fixture::start().await;
    let put = "catalog put OIL --currency EUR --cost";
    shop.run(&format!("{put} 7.90 --cost-from 2020-01-01T00:00:00Z"), 0).await;
    let (_, note) = shop.run(&format!("{put} 65 --cost-from 2019-12-01T00:00:00Z"), 0).await;
    assert!(note.contains("until 2020-01-01") && note.contains("--replace-later-costs"), "{note}");
    let history = shop.get("/catalog/OIL").await["costHistory"].take();

    let report = shop.import("SKU,Cost\nOIL,6.50\n", " --cost-from 2019-12-01T00:00:00Z", 0).await;
    assert_eq!(report["catalog"]["laterCostsKept"], 1);
    let entry = shop.get("/catalog/OIL").await;
    assert_eq!(entry["costHistory"][0]["cost"]["amountMinor"], 650);
    assert_eq!(entry["cost"]["amountMinor"], 790);
    shop.run(&format!("undo {}", report["runId"].as_str().unwrap()), 0).await;
    assert_eq!(shop.get("/catalog/OIL").await["costHistory"], history);
}

#[tokio::test]
async fn an_exact_cost_survives_an_export_an_import_and_an_undo() {
    let shop = Fixture::start().await;
    shop.import("SKU,Qty,Cost\nwasher,10000,0.004\n", " --store S1 --currency EUR", 0).await;
    assert!(shop.run("report stock-value", 0).await.0.contains("40.00"));
    assert!(shop.run("catalog get washer", 0).await.0.contains("0.004 EUR"));
    shop.run("catalog put TEA --name Tea --cost 10.00 --cost-per 3", 0).await;
    shop.run("export catalog --to catalog.csv", 0).await;
    for flags in ["", " --ignore-column baseline"] {
        shop.run(&format!("import catalog.csv{flags}"), 0).await;
        assert_eq!(shop.get("/catalog/TEA").await.get("costHistory"), None, "{flags}");
    }
    let report = shop.import("SKU,Cost\nTEA,3.33\n", "", 0).await;
    assert_eq!(report["catalog"]["changed"], 1);
    shop.run(&format!("undo {}", report["runId"].as_str().unwrap()), 0).await;
    let exact = json!({"amountMinor": 1000, "currency": "EUR", "per": 3});
    assert_eq!(shop.get("/catalog/TEA").await["exactCost"], exact);
}

#[tokio::test]
async fn a_delivery_has_the_invoice_cost_of_its_file_or_its_command() {
    let shop = Fixture::start().await;
    for line in [
        "sku create S1/MUG 0",
        "catalog put MUG --pack 15449000000993=3 --cost 2 --currency EUR",
        "catalog put HAM --name Ham --unit kg --decimals 3",
    ] {
        shop.run(line, 0).await;
    }
    let import = "transfer import order.csv --as deliveries --to S1 --supplier Acme --reference";
    let cost = |minor: u64| json!({"amountMinor": minor, "currency": "EUR"});
    let case = json!({"amountMinor": 1000, "currency": "EUR", "per": 3});
    for (reference, file, expected) in [
        ("A", "SKU,Qty,Cost,Unit cost,Price\nMUG,10,20.80,2.08,5\n", cost(208)),
        ("B", "Código de barras;Cantidad;Precio de compra\n15449000000993;2;10,00\n", case),
        ("C", "SKU,Qty,Unit,Costo\nHAM,500,g,0.02\n", cost(2000)),
        ("D", "SKU,Qty,Lot,Cost\nMUG,1,L1,1.00\nMUG,3,L2,2.00\n", cost(175)),
        ("E", "SKU,Qty,Price,Total\nMUG,10,5,50\n", json!(null)),
    ] {
        shop.write("order.csv", file);
        shop.run(&format!("{import} {reference}"), 0).await;
        let listed = shop.json(&format!("transfer list --reference {reference}"), 0).await;
        let get = format!("transfer get {}", listed[0]["transferId"].as_str().unwrap());
        assert_eq!(shop.json(&get, 0).await["cost"], expected, "{file}");
    }
    for (reference, file, code) in [
        ("A", "SKU,Qty,Cost\nMUG,10,2.10\n", "booked_at_other_cost"),
        ("F", "SKU,Qty,Unit price,Cost\nMUG,10,2.08,20.80\n", "cost_is_line_total"),
    ] {
        shop.write("order.csv", file);
        assert_eq!(codes(&shop.json(&format!("{import} {reference}"), 1).await["rejections"]), [code]);
    }
    let order = shop.json("transfer expect S1/MUG 24 --supplier Acme --cost 3", 0).await;
    let id = order["transferId"].as_str().unwrap();
    shop.run(&format!("transfer change {id} --cost 60 --cost-per 24"), 0).await;
    assert!(shop.run(&format!("transfer get {id}"), 0).await.0.contains("2.50 EUR"));
}

#[tokio::test]
async fn details_and_stores_survive_an_export_and_an_import_and_an_older_file_keeps_them() {
    let (source, target) = tokio::join!(Fixture::start(), Fixture::start());
    source.write(
        "items.csv",
        "Código;Nombre;Categoría;Proveedor;Atributos;Costo;Moneda;stopSale\n\
         A;Taza;Hogar;=Acme;talla=M, color=rojo;1.234,50;EUR;\nB;Queso;Lácteos;;;1,250;KWD;Retirada 7\n",
    );
    source.write(
        "stores.csv",
        "Sucursal;Nombre;Estado;pausedFrom\nS1;Centro;abierta;2999-12-24\nS2;Norte;cerrada;\n",
    );
    assert_eq!(source.json("import items.csv --dry-run", 0).await["catalog"]["stopped"], 1);
    source.run("import items.csv", 0).await;
    source.run("store import stores.csv --time-zone Europe/Madrid", 0).await;
    let mug = source.json("catalog get A", 0).await;
    assert_eq!(mug["cost"], json!({"amountMinor": 123_450, "currency": "EUR"}));
    assert_eq!(mug["attributes"], json!({"color": "rojo", "talla": "M"}));
    let stores = source.json("store list", 0).await;
    assert_eq!(
        (&stores[0]["pausedFrom"], &stores[1]["tradingState"]),
        (&json!("2999-12-23T23:00:00.000Z"), &json!("CLOSED"))
    );

    let exported = source.catalog_csv().await;
    assert!(
        exported.contains(",Lácteos,,,1.250,KWD,Retirada 7\n") && exported.contains(",'=Acme,"),
        "{exported}"
    );
    for form in ["csv", "jsonl", "parquet"] {
        source.run(&format!("export catalog --to catalog.{form}"), 0).await;
        source.run(&format!("export stores --to list.{form}"), 0).await;
        let catalog =
            source.json(&format!("import catalog.{form} --ignore-column baseline"), 0).await["catalog"]
                .take();
        assert_eq!(totals(&catalog, ["changed", "unchanged", "leftOut"]), [0, 2, 0], "{form}");
        assert_eq!(
            totals(&source.json(&format!("store import list.{form}"), 0).await, ["applied", "unchanged"]),
            [0, 2]
        );
    }
    target.write("catalog.csv", &exported);
    target.write("list.csv", &source.read("list.csv"));
    target.run("import catalog.csv", 0).await;
    target.run("store import list.csv", 0).await;
    assert_eq!(target.catalog_csv().await, exported);
    assert_eq!(target.json("store list", 0).await, stores);

    source.write("old.csv", "itemId,name,codes,components\nA,Mug,[],[]\nB,Cheese,[],[]\n");
    assert_eq!(source.json("import old.csv", 0).await["catalog"]["changed"], 2);
    let renamed = exported.replace("Taza", "Mug").replace("Queso", "Cheese");
    assert_eq!(source.catalog_csv().await, renamed);

    source.write("recall.csv", "SKU,Stop sale\nB,no\nTYPO,recall\n");
    let (_, warnings) = source.run("import recall.csv", 1).await;
    assert!(warnings.contains("stays stopped") && warnings.contains("no entry and no row"), "{warnings}");
    assert_eq!(source.catalog_csv().await, renamed);
}

#[tokio::test]
async fn imports_and_undos_respect_unknown_stores_stop_sales_and_requests() {
    let shop = Fixture::start().await;
    for line in [
        "store put West",
        "cluster config set requireKnownStores=true",
        "store put S1",
        "catalog put CHEESE --unit kg --decimals 3",
        "catalog put MUG --name Mug",
        "catalog stop-sale MUG --reason recall",
        "sku create S1/CHEESE 5000",
    ] {
        shop.run(line, 0).await;
    }
    shop.write("stock.csv", "Store,SKU,Qty\nWest,MUG,4\nWest,CHEESE,1\nwest,POT,1\n");
    for flag in [" --dry-run", ""] {
        let report = shop.json(&format!("import stock.csv{flag}"), 1).await;
        assert_eq!((totals(&report, ["created", "rejected"]), &report["newStores"]), ([2, 1], &json!([])));
        assert!(
            report["rejections"][0]["reason"].as_str().unwrap().contains("did you mean \"West\"?"),
            "{report}"
        );
    }
    let run = shop.json("movements West/CHEESE", 0).await[0]["runId"].take();

    shop.write(
        "moves.csv",
        "Origen;Destino;Código;Cantidad;Documento\nS1;West;CHEESE;1,5;TR-1\nS1;west;CHEESE;1;TR-1\n",
    );
    for flag in [" --dry-run", ""] {
        let report = shop.json(&format!("transfer import moves.csv --as requests{flag}"), 1).await;
        assert_eq!(totals(&report, ["applied", "rejected"]), [1, 1]);
    }
    shop.write("delivery.csv", "SKU,Qty,ETA\nMUG,24,2999-01-02\n");
    let delivery = "transfer import delivery.csv --as deliveries --to S1 --supplier Acme --reference PO-1";
    shop.run(delivery, 0).await;
    assert_eq!(totals(&shop.json("sku get S1/MUG", 0).await, ["incoming", "sellable"]), [24, 0]);
    assert!(shop.run(&delivery.replace("Acme", "Bimbo"), 1).await.1.contains("another supplier's document"));
    assert_eq!(shop.json(&delivery.replace("PO-1", "po-1"), 0).await["applied"], 0);
    shop.write("delivery.csv", "SKU,Qty,ETA\nMUG,24,2999-01-20\n");
    assert!(shop.run(delivery, 1).await.1.contains("for another date"));
    shop.write("delivery.csv", "SKU,Qty\nMUG,30\n");
    assert!(shop.run(delivery, 1).await.1.contains("already booked, with 24"));

    shop.run("export transfers --to open.csv", 0).await;
    let open = shop.read("open.csv");
    assert!(
        open.contains(",REQUESTED,TR-1,S1,West,CHEESE,1500,0,0,")
            && open.contains(",SHIPPED,PO-1,,S1,MUG,24,"),
        "{open}"
    );
    assert_eq!(
        totals(&shop.json("transfer import open.csv --as requests", 0).await, ["unchanged", "skipped"]),
        [1, 1]
    );
    let request = open.lines().nth(1).unwrap().split(',').next().unwrap();
    assert!(shop.run("export holds", 0).await.0.ends_with(&format!(
        ",{request}
"
    )));

    // The stop-sale is no use of West's mugs, but the request needs its row of cheese.
    let undo = format!("undo {}", run.as_str().unwrap());
    let (preview, undone) = (shop.json(&format!("{undo} --dry-run"), 0).await, shop.json(&undo, 0).await);
    assert_eq!([&preview["createdRemoved"], &undone["createdRemoved"]], [1, 1]);
    let rows = shop.json("sku list --store West", 0).await;
    assert_eq!(
        (rows.as_array().unwrap().len(), &rows[0]["itemId"], &rows[0]["onHand"]),
        (1, &json!("CHEESE"), &json!(0))
    );
}
