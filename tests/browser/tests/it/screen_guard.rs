//! Proves the guard of all browser tests by planting each kind of faulty text.

use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_kit::Browser;
use serde_json::json;

const PAGE: &str = "data:text/html,<html lang=es><title>Tienda</title><p>Hola</p><dialog>NaN kg</dialog>";
const CORRECT: &str =
    "<bdi>Bread of the day</bdi> <p hidden>undefined</p> <pre>null</pre> <p>No se ha anulado el pedido</p>
    <details><summary>Detalles</summary><p lang=en><bdi>It needs model version 8</bdi></p></details>";

#[tokio::test]
async fn a_faulty_text_fails_the_test_even_after_its_page_has_gone() {
    let Some(browser) = Browser::start().await else { return };
    if std::env::var_os("HOLDFAST_GECKODRIVER").is_some() {
        return;
    }
    browser.open(PAGE).await;
    let add = |html: &str| format!("document.body.insertAdjacentHTML('beforeend', {});", json!(html));
    browser.run(&add(CORRECT)).await;
    assert_eq!(browser.take_screen_faults(), [""; 0]);
    for (script, shown) in [
        ("document.body.append(undefined);", "undefined"),
        ("document.body.append({});", "[object Object]"),
        ("document.querySelector('p').firstChild.data = new Date('x');", "Invalid Date"),
        ("document.querySelector('dialog').showModal();", "NaN kg"),
        ("document.title = `${null} - Holdfast`;", "null - Holdfast"),
        ("document.querySelector('dialog').ariaLabel = 'Abrir {name}';", "Abrir {name}"),
        ("try { ({}).saved(); } catch (error) { document.body.append(error.message); }", "is not a function"),
        (&add("<p>Error: there is no such order</p>"), "no such order"),
        (&add("<p>Requiere model version 8</p>"), "model version 8"),
        (&add("<p lang=en><bdi>Refused</bdi></p>"), "Refused"),
    ] {
        browser.run(script).await;
        let faults = browser.take_screen_faults();
        assert!(matches!(&faults[..], [fault] if fault.contains(shown)), "{script}: {faults:?}");
    }

    browser.open_tab(PAGE).await;
    browser.run("document.body.append(0 / 0);").await;
    browser.open("about:blank").await;
    let failure = catch_unwind(AssertUnwindSafe(|| drop(browser))).expect_err("the test fails");
    assert!(failure.downcast_ref::<String>().is_some_and(|message| message.contains("NaN")));
}
