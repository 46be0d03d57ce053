//! The store view's languages, its formats of numbers, and its history.

use std::time::Duration;

use holdfast_kit::{Cluster, Http};
use serde_json::{Value, json};

use crate::dashboard::store_phone::{Item, Phone, STORE, apply, stock};

const COLA: Item = Item(0);

async fn start() -> Option<(Cluster, Http, Phone)> {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    stock(&admin, &[12_500]).await;
    let phone = Phone::start(&cluster.endpoints(), Duration::ZERO, &[]).await?;
    Some((cluster, admin, phone))
}

/// Evaluates an expression that can `load` the page's modules, in a browser that prefers `languages`.
async fn evaluate(phone: &Phone, languages: &str, expression: &str) -> Value {
    phone.prefer(languages).await;
    phone.browser.open(&phone.url("dashboard/style.css")).await;
    let script = format!(
        "const load = (name) => import(`/dashboard/${{name}}`);
        (async () => {expression})().catch(String).then(arguments[0]);"
    );
    phone.browser.run_async(&script).await
}

#[tokio::test]
async fn every_message_has_the_same_placeholders_in_every_language() {
    let Some((_cluster, _, phone)) = start().await else { return };
    let placeholders = r"{
        const worker = await (await fetch('/dashboard/store-worker.js')).text();
        const found = {};
        for (const file of worker.match(/messages-[\w-]+\.js/g)) {
            for (const [part, messages] of Object.entries(await load(file))) {
                for (const [key, message] of Object.entries(messages)) {
                    found[`${file} ${part}.${key}`] = [1, 2].map((count) => {
                        const names = new Set();
                        const text = message(new Proxy({}, {get: (_, name) => names.add(name) && count}));
                        if (!text.trim() || /[{}]/.test(text)) throw new Error(`${file} ${key}: ${text}`);
                        return [...names].sort();
                    });
                }
            }
        }
        return found;
    }";
    let english = evaluate(&phone, "en", placeholders).await;
    let english = english.as_object().unwrap_or_else(|| panic!("{english}"));
    assert!(english.len() > 300);
    for language in ["es", "pt"] {
        let translated = evaluate(&phone, language, placeholders).await;
        assert!(translated.is_object(), "{translated}");
        for (key, names) in english {
            assert_eq!(&translated[key], names, "{key} in {language}");
        }
    }
}

#[tokio::test]
async fn numbers_follow_the_region_and_ambiguous_ones_are_refused() {
    let Some((_cluster, _, phone)) = start().await else { return };
    let script = "load('locale.js').then(({language, number, parseNumber}) => [
        language,
        number(12500250, 3),
        ['1.000', '1,000', '1000'].map((text) => parseNumber(text)),
        ['1.250', '1,250', '0.350', ',35', number(12500250, 3)].map((text) => parseNumber(text, 3)),
        ['', '.', '1.', '1.0', '1,00', '0.100', '1.00.0', '1.000,000', '-1', '1e3', '1 2'].filter((text) => parseNumber(text) !== null),
    ])";
    let comma = (json!([1000, null, 1000]), json!([null, 1250, 350, 350, 12_500_250]));
    let point = (json!([null, 1000, 1000]), json!([1250, null, 350, 350, 12_500_250]));
    let space = (json!([null, null, 1000]), point.1.clone());
    for (preferred, language, shown, (pieces, grams)) in [
        ("en-GB", "en", "12,500.250", &point),
        ("es-AR,en", "es", "12.500,250", &comma),
        ("es,es-MX", "es", "12,500.250", &point),
        ("es-419", "es", "12\u{202f}500.250", &space),
        ("pt-BR", "pt", "12.500,250", &comma),
        ("de-DE,en-US", "en", "12.500,250", &comma),
    ] {
        let expected = json!([language, shown, pieces, grams, []]);
        assert_eq!(evaluate(&phone, preferred, script).await, expected, "{preferred}");
    }
}

#[tokio::test]
async fn the_api_reports_the_code_of_each_of_the_pages_reasons() {
    let Some((_cluster, admin, phone)) = start().await else { return };
    let reasons = evaluate(&phone, "es", "(await load('store-reasons.js')).REASONS").await;
    for (code, reason) in reasons.as_object().expect("the reasons") {
        admin
            .post(&format!("{}/adjust", COLA.row()), json!({"delta": -1, "reason": reason}))
            .await
            .expect(200);
        assert_eq!(last_movement(&admin).await["reasonCode"], *code);
    }
}

async fn last_movement(admin: &Http) -> Value {
    admin.get(&format!("{}/movements", COLA.row())).await.expect(200).body["movements"][0].clone()
}

#[tokio::test]
async fn waste_entered_in_spanish_is_read_in_portuguese() {
    let Some((_cluster, admin, phone)) = start().await else { return };
    phone.prefer("es-AR").await;
    phone.enrol_as(&admin, "phone-1", "floor").await;
    phone.open(COLA).await;
    phone.shows(".s-headline", "12.500 para vender").await;
    phone.act("waste").await;
    phone.enter("#sheet-qty", "1.000").await;
    phone.submit().await;
    phone.save("1.000").await;
    phone.in_sync().await;
    let waste = last_movement(&admin).await;
    assert_eq!(
        json!([waste["qty"], waste["reasonCode"], waste["reason"]]),
        json!([-1000, "WASTE", "waste: Damaged"])
    );
    phone.shows(".s-movements", "por phone-1 · Dañado").await;
    phone.audit("spanish-item").await;

    phone.tap("[popovertarget=store-menu]").await;
    phone.browser.screenshot_of_viewport("phone-spanish-menu").await;
    let switch = "const select = document.querySelector('#store-language');
        select.value = 'pt';
        select.dispatchEvent(new Event('change'));";
    phone.browser.run(switch).await;
    phone.shows("[lang=pt] .s-movements", "por phone-1 · Avariado").await;

    // A sale that is reported late shows when it occurred, and only a supervisor can undo it.
    let yesterday = phone.browser.run("return new Date(Date.now() - 86400000).toISOString();").await;
    apply(
        &admin,
        [json!({"op": "sale", "storeId": STORE, "itemId": COLA.id(), "qty": 1, "occurredAt": yesterday})],
    )
    .await;
    phone.shows(&format!(".s-movements li:has(time[datetime={yesterday}])"), "registrado").await;
    let undoable = "return [...document.querySelectorAll('.s-movements li:has(.s-undo) .s-label')].map((label) => label.textContent);";
    assert_eq!(phone.browser.run(undoable).await, json!(["Perda"]));
    phone.browser.screenshot("phone-portuguese-item").await;
}
