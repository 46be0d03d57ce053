//! The logs of opensourcepos and Stoq, with the rows that their source code writes.

use holdfast_kit::scenario::store::{OPENING, Store, now_ms, time, until};
use holdfast_kit::{Engine, TillDatabase};
use serde_json::Value;

use super::exports::preview;
use super::folders::Sources;
use super::write_back::paid_order;

const OSPOS: &str = "
    CREATE TABLE ospos_items (item_id int PRIMARY KEY, item_number varchar(255), stock_type int, deleted int) CHARSET utf8mb3;
    CREATE TABLE ospos_item_quantities (item_id int, location_id int, quantity decimal(15, 3));
    CREATE TABLE ospos_sales (sale_id int PRIMARY KEY, comment text) CHARSET utf8mb3;
    CREATE TABLE ospos_sales_items (sale_id int, item_id int);
    CREATE TABLE ospos_inventory (trans_id int PRIMARY KEY AUTO_INCREMENT, trans_items int, trans_date timestamp DEFAULT now(),
        trans_comment text, trans_location int DEFAULT 1, trans_inventory decimal(15, 3), KEY (trans_items)) CHARSET utf8mb3;
    INSERT INTO ospos_items VALUES (1, NULL, 0, 0), (2, NULL, 0, 0), (3, '4006381333931', 0, 0)";
const PRESET: &str = "preset = 'opensourcepos'\ntime_zone = 'UTC'\nreconcile_seconds = 1";
const SPANISH: &str = "Catidad Importada desde CSV";

async fn log(till: &TillDatabase, rows: &[(u32, &str, i64)]) {
    let rows =
        Vec::from_iter(rows.iter().map(|(item, comment, qty)| format!("({item}, \"{comment}\", {qty})")));
    till.execute(&format!(
        "INSERT INTO ospos_inventory (trans_items, trans_comment, trans_inventory) VALUES {}",
        rows.join(", ")
    ))
    .await;
}

#[tokio::test]
async fn opensourcepos_rows_mean_the_same_in_every_language() {
    let Some(till) = TillDatabase::start(Engine::Mariadb).await else { return };
    till.execute(OSPOS).await;
    let sources = Sources::new();
    let file = sources.write(&format!("{}{PRESET}\nstart_after = 0", till.settings()));
    for (import, deleted) in [
        ("Quantity Imported from CSV", "Verwijderd"),
        (SPANISH, "Eliminado"),
        ("Quantité importée à partir d'un CSV", "Supprimé"),
        ("مقدار وارد شده از سی\u{200c}اس\u{200c}وی", "已刪除"),
    ] {
        till.execute("TRUNCATE ospos_inventory").await;
        // A new item with a blank quantity, two imports, a typed comment, a deletion, and a 0 for the item that now exists.
        log(
            &till,
            &[
                (1, import, 0),
                (1, import, 50),
                (1, import, 48),
                (1, deleted, -2),
                (1, deleted, -96),
                (1, import, 0),
            ],
        )
        .await;
        // Two equal lines are cancelled, and so is a sale from before the log.
        let cancelled = (2, "Deleting sale 7", 1);
        log(&till, &[(2, "POS 7", -1), (2, "POS 7", -1), cancelled, cancelled, (2, "Deleting sale 6", 1)])
            .await;
        let (_, text) = preview(file.as_ref(), &[]).await;
        let events = text.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok()).map(|event| {
            let detail =
                ["counted", "delta", "qty", "voidsEventId"].into_iter().find_map(|name| event.get(name));
            format!("{} {}", event["type"], detail.unwrap()).replace('"', "")
        });
        assert_eq!(
            Vec::from_iter(events).join(", "),
            "COUNT 50, COUNT 48, ADJUSTMENT -2, COUNT 0, SALE 1, SALE 1, VOID till-7, VOID till-8, RETURN 1",
            "{text}"
        );
        assert!(!text.contains("negative"), "{text}");
    }
}

#[tokio::test]
async fn a_newer_preset_books_nothing_again_and_voids_a_cancelled_hand_over() {
    let Some(till) = TillDatabase::start(Engine::Mariadb).await else { return };
    till.execute(OSPOS).await;
    log(
        &till,
        &[
            (3, "POS 1", -7),
            (3, SPANISH, 48),
            (3, "POS 2", -1),
            (3, "Deleting sale 2", 1),
            (3, "Eliminado", -41),
        ],
    )
    .await;
    // Without the translations and `reverses_id`, the preset reads these rows as that of release 0.5 does.
    let sources = Sources::new();
    let older = include_str!("../../../../../client/services/agent/presets/opensourcepos.toml")
        .replace("AS reverses_id", "AS unused");
    std::fs::write(sources.path("older.toml"), older).unwrap();
    let settings = format!("{}{PRESET}\nstart_after = 0", till.settings());
    let parameters = "parameters = { import_comments = [], deleted_comments = [] }";
    let file =
        sources.write(&format!("{}\n{parameters}", settings.replace("'opensourcepos'", "'older.toml'")));
    let mut store = Store::open(&["--sources", &file]).await;
    until(&store.agent.http(), "/status", |status| status["sources"]["till"]["events"] == 5).await;
    store.delivered().await;
    sources.write(&settings);
    store.crash_and_restart().await;

    let order = paid_order(&store.centre, "WEB-1", "DEFERRED", "A", 2).await;
    till.execute("INSERT INTO ospos_sales VALUES (3, 'WEB-1'); INSERT INTO ospos_sales_items VALUES (3, 3)")
        .await;
    log(&till, &[(3, "POS 3", -2)]).await;
    until(&store.centre, &order, |order| order["status"] == "FULFILLED").await;
    log(&till, &[(3, "Deleting sale 3", 2)]).await;
    until(&store.centre, &order, |order| order["status"] == "PAID").await;
    // An edit of the cancelled sale must not sell it again.
    till.execute("UPDATE ospos_inventory SET trans_date = trans_date - INTERVAL 1 MINUTE WHERE trans_comment = 'POS 3'").await;
    until(&store.centre, "/dead-letters", |page| page["deadLetters"][0]["cause"] == "row_changed").await;
    store.delivered().await;
    let events = store.agent.http().get("/status").await.body["sources"]["till"]["events"].clone();
    assert_eq!((store.gone("A").await, store.letters().await.len(), events.as_u64()), (0, 1, Some(3)));
    log(&till, &[(3, SPANISH, 48)]).await;
    store.until_gone("A", OPENING - 48).await;
}

#[tokio::test]
async fn the_recipe_for_reversing_rows_reopens_a_paid_order() {
    let Some(till) = TillDatabase::start(Engine::Postgres).await else { return };
    till.execute(
        "CREATE TABLE sellable AS SELECT 1 AS id, 'A' AS code;
         CREATE TABLE sale_item AS SELECT id, id AS sale_id FROM generate_series(1, 4) id;
         CREATE TABLE sale_comment AS SELECT 1 AS sale_id, 'Pickup of WEB-1' AS comment;
         CREATE TABLE stock_transaction_history (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), date timestamp, type text, object_id int,
             quantity numeric(20, 3), storable_id int DEFAULT 1, branch_id text DEFAULT 'BRANCH')",
    )
    .await;
    let add = async |hours: u32, kind: &str, line: u32, qty: i64| {
        let date = format!("now() AT TIME ZONE 'America/Sao_Paulo' - interval '{hours} hours'");
        till.execute(&format!("INSERT INTO stock_transaction_history (date, type, object_id, quantity) VALUES ({date}, '{kind}', {line}, {qty})"))
            .await;
    };
    let guide = crate::docs::read("reference/store-agent.md");
    let recipe = guide
        .split_once("### Reversing rows")
        .unwrap()
        .1
        .split("```")
        .nth(1)
        .unwrap()
        .trim_start_matches("toml");
    let sources = Sources::new();
    let settings = format!("{}since = {}{recipe}", till.settings(), time(now_ms() - 3_600_000));
    let store = Store::open(&["--sources", &sources.write(&settings)]).await;
    let order = paid_order(&store.centre, "WEB-1", "DEFERRED", "A", 2).await;
    add(0, "sell", 1, -2).await;
    until(&store.centre, &order, |order| order["status"] == "FULFILLED").await;
    let (code, text) =
        preview(sources.write(&settings.replace("-h.quantity", "h.quantity")).as_ref(), &[]).await;
    assert!(code == 0 && text.contains("1 of 1 SALE rows have a negative quantity"), "{text}");
    add(0, "cancelled-sale", 1, 2).await;
    until(&store.centre, &order, |order| order["status"] == "PAID").await;
    assert_eq!(store.gone("A").await, 0);

    // A sale from before `since` and a part of a sale come back as returns.
    add(2, "sell", 2, -10).await;
    add(0, "cancelled-sale", 2, 10).await;
    add(0, "sell", 3, -300).await;
    add(0, "cancelled-sale", 3, 100).await;
    store.until_gone("A", 190).await;
    assert_eq!(store.letters().await, Vec::<Value>::new());
}
