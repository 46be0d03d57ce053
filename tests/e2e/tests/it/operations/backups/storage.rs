//! How backups are stored and counted: compression, file modes, buckets with a private CA, and the time of the last full backup.

use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use holdfast_e2e::Bucket;
use holdfast_kit::scenario::backup::{Shop, run_offline};
use holdfast_kit::{Certificates, Http};
use serde_json::json;

use super::schedule::Schedule;

#[tokio::test]
async fn backups_are_compressed_and_a_chain_may_mix_both_forms() {
    let mut shop = Shop::with_one_node().await;
    shop.trade("a", 500).await;
    let size = |name: &str| std::fs::metadata(name).unwrap().len();
    let [full, plain, second, third] = ["full", "plain", "second", "third"].map(|name| shop.path(name));
    assert_eq!(shop.back_up("full", &[]).await["sizeBytes"], size(&full));
    shop.back_up("plain", &["--no-compress"]).await;
    assert!(size(&full) * 2 < size(&plain), "{} of {} bytes", size(&full), size(&plain));

    shop.trade("b", 5).await;
    shop.back_up("second", &["--since", &plain]).await;
    shop.trade("c", 5).await;
    shop.back_up("third", &["--since", &second, "--no-compress"]).await;
    let seq = shop.seq().await;
    let checked = run_offline(&["backup", "verify", &plain, &second, &third]).await;
    assert_eq!((&checked["seq"], &checked["violations"]), (&json!(seq), &json!([])));
    let (mut cluster, restored) = shop.restore("again", &["plain", "second", "third"], &[]).await;
    assert_eq!(restored["seq"], seq);
    cluster.audit().await;
}

#[tokio::test]
async fn a_bucket_with_a_private_ca_names_the_cause_and_is_trusted_through_aws_ca_bundle() {
    let certificates = Certificates::make(&["127.0.0.1".to_owned()]);
    let Some(bucket) = Bucket::start_with_tls(&certificates).await else { return };
    let (mut shop, target) = (Shop::with_one_node().await, "s3://backups/shop");
    let with_bundle = |path: String| [bucket.variables(), vec![("AWS_CA_BUNDLE", path)]].concat();
    std::fs::write(shop.path("empty"), "").unwrap();
    for (bundle, expected) in [
        (String::new(), "invalid peer certificate: UnknownIssuer"),
        (shop.path("absent"), "No such file"),
        (shop.path("empty"), "no PEM certificate"),
    ] {
        shop.variables = with_bundle(bundle);
        let (code, text) = shop.run(&["backup", "verify", target]).await;
        assert!(code == 2 && text.contains(expected) && text.contains("AWS_CA_BUNDLE"), "{text}");
    }
    shop.variables = with_bundle(certificates.ca().display().to_string());
    shop.trade("a", 5).await;
    let mut schedule = Schedule::start(&shop, target, &[]);
    schedule.reaches(shop.seq().await).await;
    assert_eq!(schedule.stop().await, "");
    assert_eq!(shop.run(&["backup", "verify", target]).await.0, 0);
}

fn assert_private(path: &Path) {
    assert_eq!(path.metadata().unwrap().permissions().mode() & 0o077, 0, "{}", path.display());
    for entry in std::fs::read_dir(path).into_iter().flatten() {
        assert_private(&entry.unwrap().path());
    }
}

#[tokio::test]
async fn backups_identities_and_restored_directories_are_for_their_owner_under_any_umask() {
    let mut shop = Shop::with_one_node().await;
    shop.wrapper = ["sh", "-c", "umask 0; exec \"$@\"", "sh"].map(str::to_owned).into();
    shop.trade("a", 5).await;
    let [place, file, identity, new] = ["place", "file", "identity", "new"].map(|name| shop.path(name));
    std::fs::create_dir(&place).unwrap();
    for path in [format!("{place}/checks.json"), format!("{file}.partial")] {
        std::fs::write(&path, "{}").unwrap();
        std::fs::set_permissions(path, PermissionsExt::from_mode(0o644)).unwrap();
    }
    let mut schedule = Schedule::start(&shop, &place, &["--check-within", "1s"]);
    for _ in 0..2 {
        schedule.until("a backup", |event| event["made"].is_string()).await;
    }
    schedule.stop().await;
    let restore = ["restore", &place, "--into", &new, "--cluster", "1=n1:1/n1:2"];
    for args in [&["backup", &file][..], &["backup", "keygen", &identity], &restore] {
        let (code, text) = shop.run(args).await;
        assert_eq!(code, 0, "{text}");
    }
    for path in [place, file, identity, new] {
        assert_private(path.as_ref());
    }
}

/// Returns whether the node reports a completed backup, and whether it reports a full one.
async fn reported(node: &Http) -> [bool; 2] {
    let text = node.get("/metrics").await.expect(200).text;
    ["last", "last_full"].map(|kind| {
        let name = format!("holdfast_backup_{kind}_success_timestamp_seconds ");
        text.lines().find_map(|line| line.strip_prefix(&name)).expect("the metric") != "0"
    })
}

#[tokio::test]
async fn an_incremental_backup_does_not_reset_the_age_of_the_last_full_one() {
    let mut shop = Shop::open().await;
    let [first, second] = [0, 1].map(|index| shop.cluster.nodes[index].http_address.clone());
    shop.trade("a", 5).await;
    shop.back_up("full", &["--node", &first]).await;
    let full = shop.path("full");
    shop.back_up("more", &["--node", &second, "--since", &full]).await;
    assert_eq!(reported(&shop.cluster.http(0)).await, [true, true]);
    assert_eq!(reported(&shop.cluster.http(1)).await, [true, false]);
    shop.cluster.http(2).get("/cluster/backup").await.expect(200);
    assert_eq!(reported(&shop.cluster.http(2)).await, [true, true]);
}
