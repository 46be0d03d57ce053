//! The sample chain's lists on a small laptop and on a phone, in the language with the longest texts.

use super::desk::{Desk, ENTER};

const ROWS_ON_A_LAPTOP: u64 = 8;
const LONG_LISTS: [&str; 8] = [
    "/items",
    "/stores",
    "/stores/Leeds",
    "/orders?status=ALL",
    "/stocktakes/count-list",
    "/reports/items",
    "/movements",
    "/settings/keys",
];

async fn shows_rows(desk: &Desk, path: &str) {
    let script = "return [...document.querySelectorAll('.o-list tbody tr')].filter((row) => row.getBoundingClientRect().bottom <= innerHeight).length;";
    let rows = desk.browser.run(script).await.as_u64().unwrap();
    assert!(rows >= ROWS_ON_A_LAPTOP, "{path} shows {rows} rows without scrolling");
    desk.fits_a_phone(path).await;
}

pub async fn lists_fit_a_laptop_and_a_phone(desk: &Desk) {
    desk.browser.prefer("es-ES").await;
    desk.browser.resize(1280, 640, false).await;
    for path in LONG_LISTS {
        desk.open(path).await;
        shows_rows(desk, path).await;
    }
    for path in ["/plan/replenishment", "/plan/safety-stock", "/plan/counts"] {
        desk.open(path).await;
        desk.sees("[name=line]", "").await;
        shows_rows(desk, path).await;
    }

    desk.browser.resize(390, 780, true).await;
    desk.click(".o-nav-opener", "Menú").await;
    desk.sees(".o-nav a", "Configuración").await;
    desk.section("Artículos").await;
    desk.act("more-filters").await;
    desk.fill("[name=supplier]", &format!("Ridgeway Ceramics{ENTER}")).await;
    desk.sees("[data-action=more-filters][aria-expanded=true] .tag", "1").await;
    desk.click(".o-sort", "Artículo").await;
    desk.sees("[aria-sort=ascending]", "Artículo").await;
    desk.inspect("phone-list").await;

    desk.browser.prefer("en-GB").await;
    desk.browser.resize(1280, 800, false).await;
    desk.open("/").await;
}
