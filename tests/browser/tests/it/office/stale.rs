//! Stale and hidden state: a colleague changes a record while a form shows it, and one upload follows another.

use holdfast_kit::scenario::requests::{assert_fields, create, put};
use holdfast_kit::{ADMIN_KEY, Cluster, Http, Office};
use reqwest::Method;
use serde_json::json;

use super::desk::Desk;

const START: &str = "2999-03-01T09:00:00.000Z";

#[tokio::test]
async fn a_stale_form_tells_what_has_changed_and_keeps_its_typing() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let (admin, office) = (cluster.leader_http().await, Office::start(&cluster, &[]).await);
    for store in ["S1", "S2", "S3"] {
        create(&admin, store, "MUG", 10).await;
    }
    put(&admin, "/catalog/MUG", json!({"name": "Mug"})).await.expect(200);
    let Some(desk) = Desk::start(&office.url("")).await else { return };
    desk.open("/").await;
    desk.sign_in(ADMIN_KEY).await;
    change_a_launch(&desk, &admin).await;
    resume_a_sale(&desk, &admin).await;
    edit_lists(&desk, &admin).await;
    change_settings(&desk, &admin).await;
    amend_a_delivery(&desk, &admin).await;
}

async fn conflicts(desk: &Desk, change: &str) {
    desk.click(".o-form [type=submit]", "").await;
    desk.sees("[role=alert]", "has changed since").await;
    desk.sees("[role=alert] small", change).await;
}

async fn change_a_launch(desk: &Desk, admin: &Http) {
    let path = "/catalog/MUG/launch";
    desk.open("/items/MUG").await;
    desk.act("set-launch").await;
    desk.fill("[name=qty]", "2").await;
    put(admin, path, json!({"startsAt": START})).await.expect(200);
    conflicts(desk, "2999").await;
    let changes =
        desk.browser.run("return document.querySelector('.o-form [role=alert]').textContent;").await;
    assert!(!changes.as_str().expect("a text").contains("time zone"), "{changes}");
    desk.inspect("conflict").await;
    desk.save("saved").await;
    assert_fields(&admin.get(path).await.body, json!({"launch": {"startsAt": START, "limitPerOwner": 2}}));

    desk.act("set-launch").await;
    desk.fill("[name=qty]", "3").await;
    admin.send(Method::DELETE, path, &[], None).await.expect(200);
    conflicts(desk, "Before:").await;
    assert!(admin.get(path).await.body["launch"].is_null());
}

async fn resume_a_sale(desk: &Desk, admin: &Http) {
    let stop =
        async |reason| put(admin, "/catalog/MUG/stop-sale", json!({"reason": reason})).await.expect(200);
    desk.open("/items/MUG").await;
    desk.act("stop-sale").await;
    desk.fill("[name=reason]", "Mine").await;
    stop("Wrong label").await;
    conflicts(desk, "Wrong label").await;
    desk.act("reload").await;
    desk.act("resume-sale").await;
    stop("Lead in the glaze").await;
    conflicts(desk, "Lead in the glaze").await;
    assert_eq!(admin.get("/catalog/MUG").await.body["stopSale"]["reason"], "Lead in the glaze");
    desk.save("").await;
}

async fn edit_lists(desk: &Desk, admin: &Http) {
    desk.open("/items/MUG").await;
    desk.act("edit").await;
    desk.fill("[name=code]", "MINE").await;
    desk.fill("[name=supplier]", "Acme").await;
    put(admin, "/catalog/MUG", json!({"name": "Beaker", "codes": [{"code": "THEIRS"}]})).await.expect(200);
    conflicts(desk, "Beaker").await;
    desk.save("was saved").await;
    let both = json!({"name": "Beaker", "supplier": "Acme", "codes": [{"code": "THEIRS"}, {"code": "MINE"}]});
    assert_fields(&admin.get("/catalog/MUG").await.body, both);

    for group in ["north", "south"] {
        put(admin, &format!("/groups/{group}"), json!({"storeIds": ["S1", "S2"]})).await.expect(200);
    }
    desk.open("/settings/groups").await;
    desk.click("[data-record=south] [data-action=edit-group]", "").await;
    desk.act("drop-store").await;
    put(admin, "/groups/south", json!({"storeIds": ["S1", "S2", "S3"]})).await.expect(200);
    conflicts(desk, "S3").await;
    desk.save("saved").await;
    assert_eq!(admin.get("/groups/south").await.body["storeIds"], json!(["S2", "S3"]));
}

async fn change_settings(desk: &Desk, admin: &Http) {
    desk.open("/settings/scale-labels").await;
    desk.act("add-rule").await;
    desk.fill("[name=pattern]", "21IIIIIWWWWW").await;
    put(admin, "/scale-labels", json!({"rules": [{"pattern": "22IIIIIPPPPP"}]})).await.expect(200);
    conflicts(desk, "22IIIIIPPPPP").await;
    desk.save("saved").await;
    assert_eq!(admin.get("/scale-labels").await.body["rules"][1]["pattern"], "21IIIIIWWWWW");

    desk.open("/settings").await;
    desk.act("edit-chain").await;
    desk.fill("[name=defaultOrderTtlMs]", "30").await;
    put(admin, "/config", json!({"defaultOrderTtlMs": 2_700_000})).await.expect(200);
    conflicts(desk, "45").await;

    desk.open("/stores/S1").await;
    desk.act("rename-store").await;
    desk.fill("[name=name]", "Mine").await;
    put(admin, "/stores/S1", json!({"name": "Theirs"})).await.expect(200);
    conflicts(desk, "Theirs").await;
    desk.save("").await;
    desk.sees("h1", "Mine").await;
}

async fn amend_a_delivery(desk: &Desk, admin: &Http) {
    let delivery =
        json!({"itemId": "MUG", "toStoreId": "S2", "qty": 5, "supplier": "Acme", "reference": "DN-1"});
    let id = admin.post("/transfers", delivery).await.expect(201).body["transferId"].take();
    let path = format!("/transfers/{}", id.as_str().unwrap());
    desk.open(&format!("{path}/amend")).await;
    desk.fill("[name=qty]", "8").await;
    let key = [("idempotency-key", "part")];
    admin.send(Method::POST, &format!("{path}/receive"), &key, Some(json!({"qty": 2}))).await.expect(200);
    desk.click(".o-form [type=submit]", "").await;
    desk.act("reload").await;
    desk.sees("[role=alert] small", "Received: 2").await;
    desk.save("").await;
    desk.sees("h1", "DN-1").await;
    holdfast_kit::eventually("the delivery is amended", async || {
        (admin.get(&path).await.body["qty"] == 8).then_some(())
    })
    .await;
}

#[tokio::test]
async fn a_preview_shows_a_cost_date_and_the_next_upload_does_not_inherit_it() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let (admin, office) = (cluster.leader_http().await, Office::start(&cluster, &[]).await);
    for item in ["MUG", "PAN"] {
        for (cost, from) in [(100, "2020-01-01T00:00:00Z"), (200, "2022-06-01T00:00:00Z")] {
            let entry = json!({"cost": {"amountMinor": cost, "currency": "EUR"}, "costFrom": from});
            put(&admin, &format!("/catalog/{item}"), entry).await.expect(200);
        }
    }
    let Some(desk) = Desk::start(&office.url("")).await else { return };
    desk.open("/upload").await;
    desk.sign_in(ADMIN_KEY).await;
    let dir = tempfile::tempdir().unwrap();
    let choose = async |item: &str| {
        let file = dir.path().join(format!("{item}.csv"));
        std::fs::write(&file, format!("item,cost,currency\n{item},3.00,EUR\n")).unwrap();
        desk.fill("[name=file]", file.to_str().unwrap()).await;
        desk.sees("[data-list=catalog]", item).await;
    };
    let set_date = "const date = document.querySelector('[name=cost-from]');
        date.value = '2021-12-01';
        document.querySelector('[name=catalog-only]').checked = true;
        document.querySelector('[name=replace-later-costs]').checked = true;
        date.dispatchEvent(new Event('change', {bubbles: true}));";
    for is_applied in [false, true] {
        desk.open("/upload").await;
        desk.browser.run(set_date).await;
        choose("MUG").await;
        desk.sees("#upload-result .o-facts", "2021").await;
        desk.sees("#upload-result .o-banner", "replaces 1 cost that has a later date").await;
        desk.sees("[data-list=catalog] td:last-child", "2.00 EUR").await;
        if is_applied {
            desk.act("apply").await;
            desk.sees(".o-banner", "The file was applied").await;
        }
        choose("PAN").await;
        assert!(!desk.browser.text("#upload-result").await.contains("2021"));
    }
    desk.act("apply").await;
    desk.sees(".o-banner", "The file was applied").await;
    for (item, costs) in [("MUG", 2), ("PAN", 3)] {
        let entry = admin.get(&format!("/catalog/{item}")).await.body;
        assert_eq!(entry["costHistory"].as_array().unwrap().len(), costs, "{entry}");
    }
}
