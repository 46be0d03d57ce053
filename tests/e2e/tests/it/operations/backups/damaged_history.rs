//! `restore --skip-damaged-history`, and buckets that cut downloads or require checksums.

use std::fs;

use holdfast_e2e::{Bucket, Quirks};
use holdfast_kit::scenario::backup::{Shop, run_offline, run_offline_with};
use holdfast_kit::scenario::requests::{assert_fields, create, put, row};
use serde_json::{Value, json};

use super::archive::{new_order, retry_and_return, sell_and_archive};
use super::history::flip_a_bit;
use super::retention::is_full;
use super::schedule::Schedule;

const SKIP: &str = "--skip-damaged-history";

/// An age key pair, for this test only.
const IDENTITY: &str = "AGE-SECRET-KEY-15CZX8QR5PR9TNL2KNXY60FA3RKKRKZJ6EP3WU9FKSLFZ8LSZYP8QJ9GL96";
const RECIPIENT: &str = "age1glthjqj3ayt0u9ta7xwryvkpzl8udey6rf76dtarzh9fhssdyqfqkxpx9e";

/// Runs the scheduler until it has a full backup of the current state, and returns that state's last record.
async fn back_up(shop: &mut Shop, place: &str) -> u64 {
    let seq = shop.seq().await;
    let mut schedule = Schedule::start(shop, place, &["--full-every", "1ms"]);
    schedule.until("a full backup", |event| is_full(event) && event["seq"] == seq).await;
    assert_eq!(schedule.stop().await, "");
    seq
}

/// Returns the path of the oldest history file that ends at record `seq`.
fn history_file(dir: &str, seq: u64) -> String {
    let paths = fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path().display().to_string());
    let mut found = paths.filter(|path| path.contains("/history_")).filter(|path| {
        let bytes = fs::read(path).unwrap();
        let header = String::from_utf8_lossy(bytes.split(|byte| *byte == b'\n').next().unwrap());
        header.contains(&format!(" seq={seq} ")) && !header.contains(&format!(" after-seq={seq} "))
    });
    found.next().expect("a history file")
}

#[tokio::test]
async fn the_stock_is_restored_without_a_damaged_history_file_and_the_loss_is_named() {
    let mut shop = Shop::with_one_node().await;
    let (leader, place) = (shop.cluster.leader_http().await, shop.path("place"));
    fs::create_dir(&place).unwrap();
    put(&leader, "/config", json!({"recentHistoryBytes": 0})).await.expect(200);
    create(&leader, "S1", "lamp", 10).await;
    let (orders, mut paths, mut ends) = ([new_order(), new_order(), new_order()], Vec::new(), Vec::new());
    for order in &orders {
        paths.push(sell_and_archive(&leader, order).await);
        ends.push(back_up(&mut shop, &place).await);
    }
    let middle = history_file(&place, ends[1]);
    let intact = fs::read(&middle).unwrap();
    let header_bytes = intact.iter().position(|byte| *byte == b'\n').unwrap() + 1;
    let flipped = |offset: usize| {
        let mut bytes = intact.clone();
        bytes[offset] ^= 1;
        Some(bytes)
    };
    let damages = [flipped(header_bytes + 1), flipped(30), Some(intact[..header_bytes + 9].to_vec()), None];
    for (number, damaged) in damages.into_iter().enumerate() {
        damaged.map_or_else(|| fs::remove_file(&middle), |bytes| fs::write(&middle, bytes)).unwrap();
        let into = shop.path(&format!("try-{number}"));
        let restore = ["restore", &place, "--into", &into, "--cluster", "1=n1:1/n1:2"];
        let (code, text) = shop.run(&restore).await;
        let name = middle.rsplit_once('/').unwrap().1.rsplit_once('_').unwrap().0;
        assert!(code == 2 && text.contains(name) && text.contains(SKIP), "{text}");
        let restored = run_offline(&[&restore[..], &[SKIP]].concat()).await;
        assert_fields(&restored, json!({"seq": ends[2], "missingLedger": {"from": 1, "upto": ends[1]}}));
        assert_eq!(restored["missingArchive"].as_array().unwrap().len(), 1, "{restored}");
    }

    let (mut cluster, _) = shop.restore("gap", &["place"], &[SKIP]).await;
    let restored = cluster.leader_http().await;
    assert_eq!(row(&restored, "S1", "lamp").await, row(&leader, "S1", "lamp").await);
    let kept = restored.get(&format!("/movements?after={}&limit=1", ends[1])).await.expect(200);
    assert_eq!(kept.body["movements"].as_array().unwrap().len(), 1);
    restored.get(&paths[1]).await.expect(404);
    retry_and_return(&mut cluster, &orders[0], &paths[0]).await;
    retry_and_return(&mut cluster, &orders[2], &paths[2]).await;
    assert_works(Shop::of(cluster)).await;

    for entry in fs::read_dir(&place).unwrap().map(Result::unwrap) {
        if entry.file_name().to_string_lossy().starts_with("history_") {
            fs::remove_file(entry.path()).unwrap();
        }
    }
    let (cluster, restored) = shop.restore("bare", &["place"], &[SKIP]).await;
    assert_eq!(restored["missingLedger"], json!({"from": 1, "upto": ends[2]}));
    assert_eq!(restored["missingArchive"][0]["from"], 1);
    assert_works(Shop::of(cluster)).await;

    let (place, identity, into) = (shop.path("encrypted"), shop.path("identity"), shop.path("decrypted"));
    fs::create_dir(&place).unwrap();
    fs::write(&identity, IDENTITY).unwrap();
    shop.variables = vec![("HOLDFAST_BACKUP_ENCRYPT_TO", RECIPIENT.to_owned())];
    let seq = back_up(&mut shop, &place).await;
    flip_a_bit(history_file(&place, seq).as_ref());
    let restore = ["restore", &place, "--identity", &identity, "--into", &into, "--cluster", "1=n1:1/n1:2"];
    let (code, text) = shop.run(&restore).await;
    assert!(code == 2 && text.contains("history_") && text.contains(SKIP), "{text}");
    let restored = run_offline(&[&restore[..], &[SKIP]].concat()).await;
    assert_eq!(restored["missingLedger"], json!({"from": 1, "upto": seq}));
}

/// Asserts that a restored cluster sells, passes the audit, and takes backups that verify.
async fn assert_works(mut shop: Shop) {
    shop.trade("later", 3).await;
    shop.cluster.audit().await;
    let place = shop.path("");
    let seq = back_up(&mut shop, &place).await;
    shop.trade("fresh", 1).await;
    let fresh = shop.path("fresh");
    shop.back_up("fresh", &["--since", &place]).await;
    let checked = run_offline(&["backup", "verify", &place, &fresh]).await;
    assert!(checked["violations"] == json!([]) && checked["seq"].as_u64() > Some(seq), "{checked}");
}

#[tokio::test]
async fn a_bucket_that_requires_checksums_cuts_downloads_and_archives_a_file_is_restored_from() {
    let quirks = Quirks { requires_checksums: true, cuts_downloads: true, ..Quirks::default() };
    let Some(bucket) = Bucket::start(quirks).await else { return };
    let (mut shop, place) = (Shop::with_one_node().await, "s3://backups/shop");
    shop.variables = bucket.variables();
    shop.trade("a", 20).await;
    let seq = shop.seq().await;
    let mut schedule = Schedule::start(&shop, place, &[]);
    schedule.reaches(seq).await;
    assert_eq!(schedule.stop().await, "", "the backup is uploaded and read back");

    bucket.change(|quirks| quirks.archived.push("_start".to_owned()));
    let into = shop.path("new");
    let restore = ["restore", place, "--into", &into, "--cluster", "1=n1:1/n1:2"];
    let (code, text) = shop.run(&restore).await;
    assert!(code == 2 && text.contains("history_") && text.contains(SKIP), "{text}");
    let restored: Value = run_offline_with(&shop.variables, &[&restore[..], &[SKIP]].concat()).await;
    assert_fields(&restored, json!({"seq": seq, "missingLedger": {"from": 1, "upto": seq}}));
}
