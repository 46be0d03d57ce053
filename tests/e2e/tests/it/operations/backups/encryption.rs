//! Backups that are encrypted with `--encrypt-to`.

use holdfast_kit::WAIT_LIMIT;
use holdfast_kit::scenario::backup::{Shop, assert_consistent, run_offline};

use super::history::{back_up_a_day, first_history_files, flip_a_bit, is_repair};
use super::schedule::Schedule;

/// The output of `age-keygen`, for these tests only.
const IDENTITIES: [&str; 2] = [
    "# created: 2027-01-04T15:07:37Z\n\
     # public key: age1glthjqj3ayt0u9ta7xwryvkpzl8udey6rf76dtarzh9fhssdyqfqkxpx9e\n\
     AGE-SECRET-KEY-15CZX8QR5PR9TNL2KNXY60FA3RKKRKZJ6EP3WU9FKSLFZ8LSZYP8QJ9GL96\n",
    "# created: 2027-01-04T15:07:37Z\n\
     # public key: age1ap2va8eflxxa00hh4cchy7fdvk54xv90jzyrfnd6vf8nc4cfj3fsrnjftr\n\
     AGE-SECRET-KEY-1WLQY5SF5CK32D5TP4L0RGJ9GFZGE55G3SM9ELVLN5XWQK3G95YDSJD7KMX\n",
];
const RECIPIENTS: [&str; 2] = [
    "age1glthjqj3ayt0u9ta7xwryvkpzl8udey6rf76dtarzh9fhssdyqfqkxpx9e",
    "age1ap2va8eflxxa00hh4cchy7fdvk54xv90jzyrfnd6vf8nc4cfj3fsrnjftr",
];

fn write_identities(shop: &Shop) -> [String; 2] {
    [0, 1].map(|index| {
        let path = shop.path(&format!("identity-{index}"));
        std::fs::write(&path, IDENTITIES[index]).unwrap();
        path
    })
}

#[tokio::test]
async fn an_encrypted_chain_needs_one_of_its_identities() {
    let mut shop = Shop::with_one_node().await;
    let [first, second] = write_identities(&shop);
    let (full, more) = (shop.path("full"), shop.path("more"));
    shop.trade("a", 20).await;
    shop.back_up("full", &["--no-compress", "--encrypt-to", &RECIPIENTS.join(",")]).await;
    shop.trade("b", 5).await;
    shop.back_up("more", &["--since", &full, "--encrypt-to", RECIPIENTS[0]]).await;
    assert!(!String::from_utf8_lossy(&std::fs::read(&full).unwrap()).contains("a-19"));
    let checked = run_offline(&["backup", "verify", &full, &more, "--identity", &first]).await;
    assert_eq!(checked["seq"], shop.seq().await);
    run_offline(&["backup", "verify", &full, "--identity", &second]).await;
    for (args, expected) in [
        (&["verify", &full][..], "is encrypted; pass --identity"),
        (&["verify", &full, &more, "--identity", &second], "more: it is encrypted to another key"),
        (&["verify", &full, "--identity", &more], "line 1 is neither a comment nor a key"),
        (&[&shop.path("other"), "--encrypt-to", "age1typo"], "is not an age"),
    ] {
        let (code, text) = shop.run(&[&["backup"], args].concat()).await;
        assert!(code == 2 && text.contains(expected), "{args:?}: {text}");
    }
}

#[tokio::test]
async fn a_schedule_starts_afresh_for_each_recipient_and_repairs_and_prunes_without_the_identity() {
    let mut shop = Shop::with_one_node().await;
    let [_, identity] = write_identities(&shop);
    let (plain, _) = back_up_a_day(&mut shop, "a", &[]).await;
    assert_eq!(back_up_a_day(&mut shop, "b", &["--encrypt-to", RECIPIENTS[0]]).await.1, "");
    let flags = ["--encrypt-to", RECIPIENTS[1]];
    for day in ["c", "d"] {
        assert_eq!(back_up_a_day(&mut shop, day, &flags).await.1, "");
    }
    assert_eq!(first_history_files(&shop.path("")).len(), 3);
    let pruning = [&flags[..], &["--full-every", "1ms", "--keep", "1ms", "--accept-data-loss"]].concat();
    let mut schedule = Schedule::start(&shop, &shop.path(""), &pruning);
    schedule.until("the plain backup is deleted", |event| event["removed"] == plain.as_str()).await;
    schedule.until("its history is deleted", |event| event["reason"] == "unused").await;
    schedule.reaches(shop.seq().await).await;
    assert_eq!(schedule.stop().await, "");
    let [first] = &first_history_files(&shop.path(""))[..] else { panic!("one series remains") };

    flip_a_bit(first);
    let mut schedule =
        Schedule::start(&shop, &shop.path(""), &[&flags[..], &["--check-within", "1s"]].concat());
    schedule.until("a repair", is_repair).await;
    assert!(schedule.stop().await.contains("the checksum of the encrypted file is wrong"));
    let seq = shop.seq().await;
    let (mut restored, _) = shop.restore("again", &[""], &["--identity", &identity]).await;
    assert_consistent(&mut restored, seq).await;
}

const VARIABLE: &str = "HOLDFAST_BACKUP_ENCRYPT_TO";

fn listing(shop: &Shop) -> Vec<(std::ffi::OsString, std::time::SystemTime)> {
    let entries = std::fs::read_dir(shop.path("")).unwrap().map(Result::unwrap);
    entries.map(|entry| (entry.file_name(), entry.metadata().unwrap().modified().unwrap())).collect()
}

/// Asserts that `holdfast backup` refuses `args`, and writes nothing.
async fn assert_refused(shop: &Shop, args: &[&str], expected: &str) {
    let (before, args) = (listing(shop), [&["backup"], args].concat());
    let (code, text) = tokio::time::timeout(WAIT_LIMIT, shop.run(&args)).await.expect("the command exits");
    assert!(code == 2 && text.contains(expected), "{args:?}: {text}");
    assert_eq!(listing(shop), before, "{args:?}");
}

#[tokio::test]
async fn an_empty_recipient_or_other_value_is_refused_before_anything_is_written() {
    let mut shop = Shop::with_one_node().await;
    let (file, place) = (shop.path("file"), shop.path(""));
    for value in [String::new(), " ".to_owned(), format!("{},", RECIPIENTS[0])] {
        for command in [&[file.as_str()][..], &["schedule", "--to", &place]] {
            shop.variables = Vec::new();
            assert_refused(&shop, &[command, &["--encrypt-to", &value]].concat(), "a recipient is empty")
                .await;
            shop.variables = vec![(VARIABLE, value.clone())];
            assert_refused(&shop, command, "a recipient is empty").await;
        }
    }
    shop.variables = Vec::new();
    assert_refused(&shop, &["schedule", "--to", ""], "the destination is empty").await;
    assert_refused(&shop, &["verify", &place, "--identity", ""], "--identity").await;
    assert_refused(&shop, &[&file, "--since", ""], "--since").await;
    assert_refused(&shop, &[&file, "--node", ""], "--node").await;
}

#[tokio::test]
async fn a_plain_backup_follows_an_encrypted_one_only_with_no_encrypt() {
    let mut shop = Shop::with_one_node().await;
    let (newest, _) = back_up_a_day(&mut shop, "a", &["--encrypt-to", RECIPIENTS[0]]).await;
    let [place, newest, file] = ["", &newest, "file"].map(|name| shop.path(name));
    for args in [&["schedule", "--to", &place][..], &[&file, "--since", &place], &[&file, "--since", &newest]]
    {
        assert_refused(&shop, args, "is encrypted, but no recipient is given").await;
        let both = [args, &["--no-encrypt", "--encrypt-to", RECIPIENTS[0]]].concat();
        assert_refused(&shop, &both, "cannot be used with").await;
    }
    shop.variables = vec![(VARIABLE, RECIPIENTS[0].to_owned())];
    assert_eq!(shop.run(&["backup", &file, "--since", &place, "--no-encrypt"]).await.0, 0);
    back_up_a_day(&mut shop, "b", &["--no-encrypt"]).await;
    shop.variables = Vec::new();
    let (plain, _) = back_up_a_day(&mut shop, "c", &[]).await;
    run_offline(&["backup", "verify", &shop.path(&plain)]).await;
}

#[tokio::test]
async fn a_standby_without_a_recipient_exits_instead_of_taking_over() {
    let mut shop = Shop::with_one_node().await;
    let (place, elsewhere) = (shop.path("place"), shop.path(""));
    std::fs::create_dir(&place).unwrap();
    let lock = std::fs::File::create(format!("{place}/in-use")).unwrap();
    lock.lock().unwrap();
    let mut standby = Schedule::start(&shop, &place, &[]);
    standby.until_error("another process is writing").await;
    let (name, _) = back_up_a_day(&mut shop, "a", &["--encrypt-to", RECIPIENTS[0]]).await;
    std::fs::rename(format!("{elsewhere}/{name}"), format!("{place}/{name}")).unwrap();
    drop(lock);
    standby.until_error("is encrypted, but no recipient is given").await;
    assert_eq!(std::fs::read_dir(&place).unwrap().count(), 2);
}
