//! What `restore` says of the API keys that it brings back.

use holdfast_kit::scenario::backup::{Shop, run_offline};
use holdfast_kit::{ADMIN_KEY, Cluster, binary};
use serde_json::{Value, json};
use tokio::process::Command;

use super::history::{back_up_a_day, flip_a_bit};

const MEMBERS: &str = "1=n1:1/n1:2";

/// More keys than fit on a line.
const TILLS: usize = 22;

async fn run_all(shop: &Shop, commands: &[&str]) {
    for command in commands {
        let (code, text) = shop.run(&Vec::from_iter(command.split(' '))).await;
        assert_eq!(code, 0, "{command}: {text}");
    }
}

/// Returns the name, change and command of each key that changed after the restored point.
fn changes(report: &Value) -> Value {
    let changed = report["keys"].as_array().unwrap().iter().filter(|key| !key["later"].is_null());
    changed.map(|key| json!([key["name"], key["later"], key["command"]])).collect()
}

#[tokio::test]
async fn every_form_of_restore_names_the_keys_that_were_withdrawn_later() {
    let mut shop = Shop::of(Cluster::start_with_auth(1, &[]).await);
    let identity = shop.path("identity");
    let recipient =
        run_offline(&["backup", "keygen", &identity]).await["recipient"].as_str().unwrap().to_owned();
    shop.variables =
        vec![("HOLDFAST_API_KEY", ADMIN_KEY.to_owned()), ("HOLDFAST_BACKUP_ENCRYPT_TO", recipient)];
    let tills = Vec::from_iter((0..TILLS).map(|till| format!("till-{till:02}")));
    for name in tills.iter().map(String::as_str).chain(["ended", "leaked", "remade", "turned"]) {
        run_all(&shop, &[&format!("key create {name} --role read")]).await;
    }
    run_all(&shop, &["key rotate ended", "key rotate till-00"]).await;
    let enrolment = shop.post("/enrolments", json!({"name": "phone", "storeId": "S1"})).await;
    let (first, _) = back_up_a_day(&mut shop, "a", &[]).await;
    let [place, first, fresh, plain] = ["", &first, "fresh", "plain"].map(|name| shop.path(name));
    let seq = shop.seq().await.to_string();
    // Puts the changes into a later chain than the one that has the restored point.
    back_up_a_day(&mut shop, "b", &[]).await;
    shop.trade("c", 1).await;
    let withdrawals = [
        "key expire ended",
        "key revoke leaked",
        "key revoke remade",
        "key create remade --role read",
        "key rotate turned",
    ];
    run_all(&shop, &withdrawals).await;
    let redemption = json!({"code": enrolment["code"], "secret": format!("hfk_{:064x}", 1)});
    shop.cluster.http(0).post("/enrolments/redeem", redemption).await.expect(200);
    run_all(&shop, &[&format!("backup {fresh} --since {place}"), &format!("backup {plain} --no-encrypt")])
        .await;
    let expected = json!([
        ["ended", "expired", "holdfast key expire ended"],
        ["leaked", "revoked", "holdfast key revoke leaked"],
        ["phone", "redeemed", "holdfast key revoke phone"],
        ["remade", "revoked", "holdfast key revoke remade"],
        ["turned", "rotated", "holdfast key rotate --overlap 0 turned"],
    ]);
    let restore = async |shop: &Shop, into: &str, args: &[&str]| {
        let command = ["restore", "--identity", &identity, "--cluster", MEMBERS, "--into", &shop.path(into)];
        run_offline(&[&command, args].concat()).await
    };

    let unaware = restore(&shop, "unaware", &[&place]).await;
    assert_eq!(changes(&unaware), json!([]), "no scheduled backup has the changes yet");
    let warnings = unaware["warnings"].to_string();
    for name in tills.iter().map(String::as_str).chain([
        "leaked",
        "phone (an enrolment)",
        "till-00 (also its old secret 1)",
    ]) {
        assert!(warnings.contains(name), "{name}: {warnings}");
    }
    assert_eq!(changes(&restore(&shop, "continued", &[&place, &fresh, "--seq", &seq]).await), expected);
    let (newest, _) = back_up_a_day(&mut shop, "d", &[]).await;
    let at = unaware["at"].as_str().unwrap();
    for (into, args) in [
        ("seq", &[&place, "--seq", &seq][..]),
        ("time", &[&place, "--time", at]),
        ("named", &[&first]),
        ("file", &[&plain, "--seq", &seq]),
    ] {
        assert_eq!(changes(&restore(&shop, into, args).await), expected, "{into}");
    }

    let mut node = Command::new(binary("holdfast-node"));
    node.args(["restore", &plain, "--seq", &seq, "--cluster", MEMBERS, "--into", &shop.path("text")]);
    let text = String::from_utf8(node.output().await.unwrap().stderr).unwrap();
    assert!(
        text.contains(
            "the key leaked was revoked later, and is valid again: run `holdfast key revoke leaked`"
        ),
        "{text}"
    );

    flip_a_bit(shop.path(&newest).as_ref());
    let into = shop.path("older");
    let (code, text) =
        shop.run(&["restore", &first, "--identity", &identity, "--cluster", MEMBERS, "--into", &into]).await;
    assert!(
        code == 0 && text.contains("the newest backups cannot show which API keys were revoked"),
        "{text}"
    );

    let commands =
        expected.as_array().unwrap().iter().map(|key| key[2].as_str().unwrap().replace("holdfast ", ""));
    run_all(&shop, &["key create leaked --role read"]).await;
    for command in commands {
        run_all(&shop, &[&command]).await;
    }
}
