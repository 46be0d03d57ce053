//! Signs in, adds the stores and uploads their opening stock.

use std::fmt::Write;
use std::ops::RangeInclusive;

use holdfast_kit::by_length;
use serde_json::json;

use super::{Chain, ITEMS, OPENING_UNITS, STORES, SUPPLIER, cost_cents, item_id, item_name};

pub async fn run(Chain { desk, cluster }: &Chain) {
    assert_eq!(cluster.get("/inventory").await["stores"], json!([]));
    desk.open("/").await;
    desk.act("provider").await;
    desk.sees(".o-viewer", "Oficina central").await;
    desk.inspect("chain-empty").await;

    for (id, name) in STORES {
        desk.section("Tiendas").await;
        desk.act("add-store").await;
        desk.fill("[name=id]", id).await;
        desk.fill("[name=name]", name).await;
        desk.click(".o-form [type=submit]", "").await;
        desk.sees("h1", name).await;
    }

    let file = cluster.dir.path().join("existencias.csv");
    std::fs::write(&file, stock_file()).unwrap();
    desk.click(".o-nav a[href='/upload']", "").await;
    desk.fill("[name=file]", file.to_str().unwrap()).await;
    desk.sees("[data-action=apply]", "").await;
    desk.inspect("chain-upload").await;
    desk.act("apply").await;
    desk.sees("a[href^='/runs/']", "").await;
    desk.sees(".o-banner[data-state=good]", "").await;

    let stores = cluster.get("/inventory").await;
    let stores = stores["stores"].as_array().unwrap();
    assert_eq!(stores.len(), STORES.len());
    for store in stores {
        assert_eq!(store["rows"], items_of(store["storeId"].as_str().unwrap()).count(), "{store}");
    }
    assert_eq!(cluster.on_hand("BIO", &item_id(ITEMS)).await, OPENING_UNITS);
    assert_eq!(cluster.get("/catalog/K-0007").await["cost"]["amountMinor"], cost_cents(7));
}

/// The numbers of the items that a store opens with. Only Madrid's stocktake and Bilbao's lists need more than a page of them.
fn items_of(store: &str) -> RangeInclusive<u32> {
    let used = match store {
        "BCN" | "VLC" => 501..=510,
        "SEV" => 1201..=1210,
        _ => 1..=ITEMS,
    };
    by_length(used, 1..=ITEMS)
}

fn stock_file() -> String {
    let mut file = "Tienda;SKU;Nombre;Cantidad;Categoría;Proveedor;Coste;Moneda\n".to_owned();
    for (store, _) in STORES {
        for number in items_of(store) {
            let item = format!("{};{}", item_id(number), item_name(number));
            let category = if number % 3 == 1 { "Mesa" } else { "Cocina" };
            let cost = format!("{},{}", cost_cents(number) / 100, cost_cents(number) % 100);
            writeln!(file, "{store};{item};{OPENING_UNITS};{category};{SUPPLIER};{cost};EUR").unwrap();
        }
    }
    file
}
