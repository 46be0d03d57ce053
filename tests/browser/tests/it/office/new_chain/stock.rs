//! Madrid corrects one balance in every way, and posts a stocktake with 300 differences, a typo and 1,200 uncounted items.

use holdfast_kit::scenario::requests::put;
use serde_json::json;

use super::{Chain, OPENING_UNITS, SUPPLIER, cost_cents, item_id};
use crate::office::desk::ENTER;

const SUBMIT: &str = ".o-form [type=submit]";
const QUANTITY: &str = "[name=qty]";
const CONFIRMATION: &str = "[name=confirmation]";
/// A weighed item that has no cost.
const CHEESE: &str = "/inventory/MAD/items/QUESO";
/// The items from `K-0001` to this one are each counted one short.
const SHORT_ITEMS: u32 = 300;

pub async fn run(chain: &Chain) {
    stock_a_weighed_item(chain).await;
    count_while_the_store_sells(chain).await;
    write_off_and_block(chain).await;
    receive_and_adjust(chain).await;
    set_levels_and_retire(chain).await;
    let stocktake = enter_counts_with_a_typo(chain).await;
    zero_the_uncounted(chain, &stocktake).await;
}

async fn stock_a_weighed_item(Chain { desk, cluster }: &Chain) {
    let entry = json!({"name": "Queso curado", "unit": {"name": "kg", "decimals": 3}});
    put(&cluster.api, "/catalog/QUESO", entry).await.expect(200);
    desk.open("/stores/MAD").await;
    desk.act("stock-item").await;
    desk.fill("[name=item]", &format!("QUESO{ENTER}")).await;
    desk.sees(".o-quantity", "kg").await;
    desk.fill(QUANTITY, "20").await;
    desk.inspect("chain-new-balance").await;
    desk.save("Se incorporó").await;
}

async fn count_while_the_store_sells(Chain { desk, cluster }: &Chain) {
    desk.act("count").await;
    desk.fill(QUANTITY, "185").await;
    desk.click(SUBMIT, "").await;
    desk.sees("dialog .o-banner", "185,000 kg es mucho más").await;
    desk.inspect("chain-large-count").await;
    cluster.api.post(&format!("{CHEESE}/sale"), json!({"qty": 500})).await.expect(200);
    desk.fill(QUANTITY, "18,5").await;
    desk.save("En tienda: 18,000 kg").await;
    assert_eq!(cluster.on_hand("MAD", "QUESO").await, 18_000);
}

async fn write_off_and_block(Chain { desk, cluster }: &Chain) {
    desk.act("write-off").await;
    desk.fill(QUANTITY, "0,25").await;
    desk.choose("reason", "Vencido").await;
    desk.sees("[data-preview]", "18,000 kg → 17,750 kg").await;
    desk.save("En tienda: 17,750 kg").await;
    let history = cluster.get(&format!("{CHEESE}/movements?limit=1")).await;
    assert_eq!(history["movements"][0]["reason"], "waste: Out of date");

    for (action, qty, result) in [
        ("block", "3", "17,750 kg. Para vender: 14,750 kg"),
        ("release-block", "1", "17,750 kg. Para vender: 15,750 kg"),
        ("write-off-block", "2", "15,750 kg. Para vender: 15,750 kg"),
    ] {
        desk.act(action).await;
        desk.fill(QUANTITY, qty).await;
        desk.save(result).await;
    }
    assert_eq!(cluster.get(CHEESE).await["adjusted"], -2250);
}

async fn receive_and_adjust(Chain { desk, cluster }: &Chain) {
    let delivery = json!({"toStoreId": "MAD", "itemId": "QUESO", "qty": 4000, "supplier": SUPPLIER, "reference": "ALB-MAD"});
    cluster.api.post("/transfers", delivery).await.expect(201);
    desk.act("receive").await;
    desk.fill(QUANTITY, "4").await;
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "de qué entrega").await;
    desk.inspect("chain-expected-receipt").await;
    desk.click("label", "ALB-MAD").await;
    desk.save("En tienda: 19,750 kg").await;
    assert_eq!(cluster.get(CHEESE).await["incoming"], 0);

    desk.act("adjust").await;
    desk.fill(QUANTITY, "0,25").await;
    desk.inspect("chain-adjustment").await;
    desk.save("En tienda: 20,000 kg").await;
}

async fn set_levels_and_retire(Chain { desk, cluster }: &Chain) {
    desk.act("levels").await;
    desk.fill("[name=safetyStock]", "1,5").await;
    desk.fill("[name=lowStockAt]", "5").await;
    desk.inspect("chain-levels").await;
    desk.save("Para vender: 18,500 kg").await;
    assert_eq!(cluster.get(CHEESE).await["lowStockAt"], 5000);
    desk.act("retire").await;
    desk.save("Para vender: 0,000 kg").await;
    desk.act("reactivate").await;
    desk.save("Para vender: 18,500 kg").await;
}

/// Returns the stocktake's path.
async fn enter_counts_with_a_typo(Chain { desk, .. }: &Chain) -> String {
    desk.open("/stores/MAD").await;
    desk.act("new-stocktake").await;
    desk.save("Se abrió el inventario").await;
    desk.act("enter-counts").await;
    desk.fill("[name=item]", &format!("QUESO{ENTER}")).await;
    desk.fill(QUANTITY, "2000").await;
    let lines =
        Vec::from_iter((1..=SHORT_ITEMS).map(|number| format!("{}\t{}", item_id(number), OPENING_UNITS - 1)));
    desk.browser
        .run(&format!("document.querySelector('[name=pasted]').value = {};", json!(lines.join("\n"))))
        .await;
    desk.inspect("chain-count-entry").await;
    desk.save("301 conteos").await;

    desk.sees(".o-banner", "Queso curado: contado 2.000,000 kg, esperado 20,000 kg").await;
    desk.sees("tbody tr:nth-child(1)", "Posible error").await;
    desk.sees("tbody tr:nth-child(31)", "K-0299").await;
    desk.inspect("chain-stocktake").await;
    desk.act("post").await;
    desk.sees(".o-banner", "1 conteo puede estar mal escrito").await;
    desk.act("close").await;

    desk.act("correct-line").await;
    desk.fill(QUANTITY, "20").await;
    desk.inspect("chain-count-correction").await;
    desk.save("Se corrigió").await;
    desk.sees(".o-figures", "Diferencias300").await;
    desk.act("exclude-line").await;
    desk.sees("h2", "Cafetera 0009").await;
    desk.save("Se excluyó").await;
    desk.browser.run("return location.pathname;").await.as_str().unwrap().to_owned()
}

async fn zero_the_uncounted(Chain { desk, cluster }: &Chain, stocktake: &str) {
    let stock_value = async || {
        let report = cluster.get("/report/stock-value?storeId=MAD").await;
        report["stores"][0]["value"][0]["amountMinor"].as_i64().expect("a value")
    };
    let value_before = stock_value().await;
    desk.act("post").await;
    desk.sees("strong", "corrige 299 artículos").await;
    desk.fill(CONFIRMATION, "299").await;
    desk.click("label", "en cero").await;
    desk.sees("strong", "corrige 1.499 artículos").await;
    desk.sees(".o-facts", "Faltante24.299 unidadesFaltante, al costo145.789,50 EUR").await;
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "escriba 1499").await;
    desk.inspect("chain-zeroing").await;
    assert_eq!(cluster.get(&format!("{stocktake}?limit=1")).await["status"], "OPEN");

    cluster.api.post("/inventory/MAD/items/K-0001/sale", json!({"qty": 1})).await.expect(200);
    desk.fill(CONFIRMATION, "1499").await;
    desk.click(SUBMIT, "").await;
    desk.sees(".o-title .tag", "Aplicado").await;
    desk.sees(".o-figures", "Diferencias1.499").await;
    for (item, on_hand) in [("QUESO", 20_000), ("K-0001", 18), ("K-0009", 20), ("K-0300", 19), ("K-1500", 0)]
    {
        assert_eq!(cluster.on_hand("MAD", item).await, on_hand, "{item}");
    }
    assert_eq!(value_before - stock_value().await, 14_578_950 + cost_cents(1));
}
