//! Takes a store, a group, a scale label, a device and a key from creation to removal. It changes no stock of the five stores.

use serde_json::json;

use super::Chain;
use crate::office::desk::ENTER;

pub async fn run(chain: &Chain) {
    chain.desk.section("Inicio").await;
    chain.desk.click("[data-list=health] summary", "Estado del sistema").await;
    chain.desk.sees("[data-list=health]", "copia de seguridad").await;
    chain.desk.inspect("chain-health").await;
    refuse_unknown_stores(chain).await;
    open_a_stall(chain).await;
    read_a_scale_label(chain).await;
    enrol_a_device(chain).await;
    rotate_a_key(chain).await;
    group_and_remove_the_stall(chain).await;
}

async fn refuse_unknown_stores(Chain { desk, cluster }: &Chain) {
    desk.section("Configuración").await;
    desk.act("edit-chain").await;
    desk.click("[name=known-stores]", "").await;
    desk.fill("[name=defaultHoldTtlMs]", "40").await;
    desk.save("Se guardó la configuración").await;
    desk.sees("main", "Plazo para confirmar un carrito40 min").await;
    desk.inspect("chain-settings").await;
    let config = cluster.get("/config").await;
    let settings = ["requireKnownStores", "defaultHoldTtlMs", "defaultOrderTtlMs"].map(|name| &config[name]);
    assert_eq!(settings, [1, 2_400_000, 900_000]);
}

async fn open_a_stall(Chain { desk, .. }: &Chain) {
    desk.section("Tiendas").await;
    desk.act("add-store").await;
    desk.fill("[name=id]", "FERIA").await;
    desk.save("Se agregó la tienda").await;
    desk.inspect("chain-new-store").await;
    desk.section("Artículos").await;
    desk.act("add-item").await;
    for (field, text) in [("id", "MANCHEGO"), ("name", "Manchego"), ("code", "123"), ("store", "FERIA")] {
        desk.fill(&format!("dialog [name={field}]"), text).await;
    }
    desk.choose("unit", "kg").await;
    desk.save("Se agregó el artículo").await;
}

async fn read_a_scale_label(Chain { desk, cluster }: &Chain) {
    desk.section("Configuración").await;
    desk.follow("Etiquetas de balanza").await;
    desk.act("add-rule").await;
    desk.fill("[name=pattern]", "21iiiiiwwwww").await;
    desk.save("Se guardó el formato").await;
    desk.fill("[name=label]", &format!("2100123003501{ENTER}")).await;
    desk.sees("[role=status]", "Manchego: 0,350").await;
    desk.inspect("chain-scale-labels").await;
    desk.act("remove-rule").await;
    desk.save("Se eliminó el formato").await;
    assert_eq!(cluster.get("/scale-labels").await["rules"], json!([]));
}

async fn enrol_a_device(Chain { desk, cluster }: &Chain) {
    desk.follow("Dispositivos").await;
    desk.act("enrol").await;
    desk.click("dialog option", "FERIA").await;
    desk.fill("[name=name]", "feria-tel-1").await;
    desk.save("Se creó el código").await;
    desk.inspect("chain-enrolment").await;
    let link = desk.browser.text(".o-copyable code").await;
    let secret = format!("hfk_{}", "5a".repeat(32));
    let redemption = json!({"code": link.split_once("#enrol=").unwrap().1, "secret": secret});
    cluster.api.with_key(None).post("/enrolments/redeem", redemption).await.expect(200);
    desk.sees(".o-banner", "feria-tel-1 quedó registrado").await;
    let phone = cluster.api.with_key(Some(&secret));
    let identity = phone.get("/whoami").await.expect(200).body;
    assert_eq!(identity["limitedRoles"], json!(["floor"]));
    assert_eq!(identity["stores"], json!(["FERIA"]));
    desk.click("[data-record=feria-tel-1] [data-action=revoke]", "").await;
    desk.save("Se revocó feria-tel-1").await;
    phone.get("/whoami").await.expect(401);
}

async fn rotate_a_key(Chain { desk, cluster }: &Chain) {
    let shown_key = async || cluster.api.with_key(Some(&desk.browser.text(".o-copyable code").await));
    desk.follow("Claves").await;
    desk.act("add-key").await;
    desk.fill("[name=name]", "encargada").await;
    desk.click("[name=role-sell]", "").await;
    desk.choose("store", "FERIA").await;
    desk.inspect("chain-new-key").await;
    desk.save("Se creó la clave").await;
    let first = shown_key().await;

    desk.act("rotate").await;
    desk.save("Se renovó el secreto").await;
    desk.inspect("chain-key").await;
    let second = shown_key().await;
    first.get("/whoami").await.expect(200);
    desk.act("expire").await;
    desk.save("Se anuló el secreto").await;
    assert_eq!(desk.count(".o-copyable").await, 0, "a secret is shown once");
    first.get("/whoami").await.expect(401);
    second.get("/whoami").await.expect(200);

    desk.act("change-rights").await;
    desk.click("[name=role-stock]", "").await;
    desk.save("Se creó la clave").await;
    let third = shown_key().await;
    second.get("/whoami").await.expect(401);
    let identity = third.get("/whoami").await.expect(200).body;
    assert_eq!(identity["roles"], json!(["sell", "stock"]));
    assert_eq!(identity["stores"], json!(["FERIA"]));
    desk.act("revoke").await;
    desk.save("Se revocó encargada").await;
    desk.inspect("chain-keys").await;
    third.get("/whoami").await.expect(401);
}

async fn group_and_remove_the_stall(Chain { desk, cluster }: &Chain) {
    desk.follow("Grupos de tiendas").await;
    desk.act("add-group").await;
    desk.fill("[name=id]", "ferias").await;
    for store in ["Sevilla", "FERIA"] {
        desk.choose("store", store).await;
        desk.act("pick-store").await;
    }
    desk.act("move-up").await;
    desk.inspect("chain-new-group").await;
    desk.save("Se guardó el grupo").await;
    desk.inspect("chain-groups").await;
    assert_eq!(cluster.get("/groups/ferias").await["storeIds"], json!(["FERIA", "SEV"]));
    desk.click("[data-record=ferias] [data-action=remove-group]", "").await;
    desk.save("Se eliminó el grupo").await;
    cluster.api.get("/groups/ferias").await.expect(404);

    desk.open("/stores/BIO").await;
    desk.act("remove-store").await;
    desk.click(".o-form [type=submit]", "").await;
    desk.sees("[role=alert]", "saldos aún tienen stock").await;
    desk.open("/stores/FERIA").await;
    desk.act("remove-store").await;
    desk.save("Se eliminó la tienda").await;
    assert_eq!(cluster.get("/inventory").await["stores"].as_array().unwrap().len(), super::STORES.len());
}
