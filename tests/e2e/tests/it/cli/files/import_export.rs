//! `holdfast import` and `holdfast export` against a running node: nightly syncs, round trips and formula escaping.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use holdfast_api::time::rfc3339;
use holdfast_kit::compat::current_bin;
use holdfast_kit::{Cli, Cluster, Http, WAIT_LIMIT};
use holdfast_model::UtcMillis;
use serde_json::{Value, json};
use tempfile::TempDir;

const HEADER: &str = "storeId,itemId,available\n";

/// A one-node cluster, and a client with its own working directory.
pub struct Fixture {
    _cluster: Cluster,
    pub http: Http,
    pub cli: Cli,
    pub dir: TempDir,
}

impl Fixture {
    pub async fn start() -> Self {
        Self::start_with(&[]).await
    }

    pub async fn start_with(node_flags: &[&str]) -> Self {
        let mut cluster = Cluster::start_with_auth(1, node_flags).await;
        let http = cluster.leader_http().await;
        let dir = tempfile::tempdir().unwrap();
        let cli = Cli::new(&current_bin(), &cluster, dir.path());
        Self { _cluster: cluster, http, cli, dir }
    }

    pub fn write(&self, name: &str, text: &str) {
        std::fs::write(self.dir.path().join(name), text).unwrap();
    }

    pub fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.dir.path().join(name)).unwrap()
    }

    /// Runs a command line whose arguments contain no spaces, checks its exit code, and returns standard output and error.
    pub async fn run(&self, line: &str, code: i32) -> (String, String) {
        let args: Vec<&str> = line.split(' ').collect();
        let output =
            tokio::time::timeout(WAIT_LIMIT, self.cli.command(&args).output()).await.unwrap().unwrap();
        let [stdout, stderr] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
        assert_eq!(output.status.code(), Some(code), "{line}\n{stdout}\n{stderr}");
        (stdout, stderr)
    }

    pub async fn json(&self, line: &str, code: i32) -> Value {
        serde_json::from_str(&self.run(&format!("-o json {line}"), code).await.0).unwrap()
    }

    /// Writes `file.csv`, and imports it with `flags`, each of which follows a space.
    pub async fn import(&self, text: &str, flags: &str, code: i32) -> Value {
        self.write("file.csv", text);
        self.json(&format!("import file.csv{flags}"), code).await
    }

    /// The catalog's export up to the baseline, which names the cluster.
    pub async fn catalog_csv(&self) -> String {
        let (text, _) = self.run("export catalog", 0).await;
        text.lines().flat_map(|line| [line.rsplitn(3, ',').last().unwrap(), "\n"]).collect()
    }

    pub async fn get(&self, path: &str) -> Value {
        self.http.get(path).await.expect(200).body
    }

    pub async fn on_hand(&self, item: &str) -> i64 {
        self.http.get(&format!("/inventory/S1/items/{item}")).await.expect(200).body["onHand"]
            .as_i64()
            .unwrap()
    }

    /// Returns the fields of every row that an export and an import must carry over.
    pub async fn rows(&self) -> Vec<[Value; 6]> {
        let fields = ["storeId", "itemId", "onHand", "safetyStock", "backorderLimit", "retired"];
        let (text, _) = self.run("export rows --form jsonl", 0).await;
        let rows = text.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
        rows.map(|row| fields.map(|field| row[field].clone())).collect()
    }

    async fn idempotency_keys(&self) -> String {
        let metrics = self.http.get("/metrics").await.expect(200).text;
        metrics.lines().find(|line| line.starts_with("holdfast_keys ")).unwrap().to_owned()
    }
}

/// The codes in one of a report's lists of messages.
pub fn codes(messages: &Value) -> Vec<&str> {
    messages.as_array().unwrap().iter().map(|message| message["code"].as_str().unwrap()).collect()
}

pub fn minutes_ago(minutes: i64) -> String {
    let now = i64::try_from(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis()).unwrap();
    rfc3339(UtcMillis(now - minutes * 60_000))
}

pub fn totals<const N: usize>(report: &Value, names: [&str; N]) -> [u64; N] {
    names.map(|name| report[name].as_u64().unwrap_or_else(|| panic!("{name}: {report}")))
}

#[tokio::test]
async fn the_default_mode_reports_differences_duplicates_and_unusable_files() {
    let shop = Fixture::start().await;
    shop.write("one.csv", &format!("{HEADER}S1,A,12\nS1,B,7\n"));
    shop.write("two.csv", &format!("{HEADER}S1,A,3\nS1,B,7\nS1,C,1\n"));
    let (_, stderr) = shop.run("import one.csv", 0).await;
    assert!(stderr.contains("CSV"), "{stderr}");
    assert_eq!(totals(&shop.json("import one.csv", 0).await, ["existed", "differ"]), [2, 0]);
    for line in ["import two.csv --dry-run", "import two.csv"] {
        let report = shop.json(line, 0).await;
        assert_eq!(totals(&report, ["created", "existed", "differ", "changed"]), [1, 2, 1, 0]);
        assert_eq!(report["differences"][0]["itemId"], "A");
    }
    assert_eq!(shop.on_hand("A").await, 12);

    shop.write("lots.csv", &format!("{HEADER}S1,L,5\nS1,M,1\nS1,L,4\n"));
    assert_eq!(shop.json("import lots.csv --dry-run", 1).await["rejections"][0]["line"], 4);
    assert!(!shop.dir.path().join("lots.rejects.csv").exists());
    assert_eq!(shop.json("import lots.csv --sum-duplicates", 0).await["summed"], 1);
    assert_eq!(shop.on_hand("L").await, 9);

    shop.write("empty.csv", HEADER);
    assert!(shop.run("import empty.csv", 1).await.1.contains("no usable row"));

    let before = shop.read("one.csv");
    std::fs::hard_link(shop.dir.path().join("one.csv"), shop.dir.path().join("link.csv")).unwrap();
    for name in ["./one.csv", "link.csv"] {
        shop.run(&format!("import one.csv --reject-file {name}"), 2).await;
    }
    assert_eq!(shop.read("one.csv"), before);
}

#[tokio::test]
async fn every_run_names_the_stores_that_it_creates() {
    let shop = Fixture::start().await;
    shop.run("sku create S1 OTHER 1", 0).await;
    shop.write("bins.csv", "SKU,Location,Qty\nA,Shelf 2,5\nA,Back room,7\nB,S1,1\n");
    for mode in ["create", "set"] {
        let report = shop.json(&format!("import bins.csv --dry-run --mode {mode}"), 0).await;
        assert_eq!(report["newStores"], json!(["Back room", "Shelf 2"]));
    }
    let (_, stderr) = shop.run("import bins.csv --dry-run", 0).await;
    assert!(stderr.contains("would create 2 new stores: \"Back room\", \"Shelf 2\""), "{stderr}");

    let (_, advice) = stderr.trim().split_once("avoid this with ").expect(&stderr);
    let report = shop.json(&format!("import bins.csv {}", advice.replace("STORE", "S1")), 0).await;
    assert_eq!((&report["newStores"], &report["newStoresHint"]), (&json!([]), &Value::Null));
    assert_eq!(shop.on_hand("A").await, 12);

    let (_, stderr) = shop.run("import bins.csv", 0).await;
    assert!(stderr.contains("will create 2 new stores"), "{stderr}");
    let (_, stderr) = shop.run("import bins.csv", 0).await;
    assert!(!stderr.contains("new store"), "{stderr}");

    // With this many stores, the import reads one snapshot of all rows.
    let lines: String = (1..=20).map(|number| format!("S{number},C,1\n")).collect();
    shop.write("chain.csv", &format!("{HEADER}{lines}"));
    let report = shop.json("import chain.csv --max-listed 1", 0).await;
    let stores = report["newStores"].as_array().unwrap();
    assert!(stores.len() == 19 && !stores.contains(&json!("S1")), "{stores:?}");
}

#[tokio::test]
async fn a_doubtful_column_is_read_only_if_it_is_named_or_its_store_exists() {
    let shop = Fixture::start().await;
    shop.write(
        "wide.csv",
        "Handle,Title,Option1 Name,Option1 Value,SKU,Leeds,Cost,York\ncap,Cap,Size,S,A,3,5,7\n",
    );
    let (_, stderr) = shop.run("import wide.csv", 2).await;
    assert!(stderr.contains("\"York\". Name each location"), "{stderr}");
    assert!(shop.rows().await.is_empty());
    assert_eq!(shop.json("import wide.csv --location York", 0).await["newStores"], json!(["York"]));
    assert_eq!(shop.json("import wide.csv", 0).await["newStores"], json!(["Leeds"]));
}

#[tokio::test]
async fn a_new_store_that_resembles_an_existing_one_gives_a_warning() {
    let shop = Fixture::start().await;
    shop.run("sku create S1 A 1", 0).await;
    shop.write("typo.csv", &format!("{HEADER}S-1,B,2\nS2,B,2\n"));
    let warning = "the new store \"S-1\" and the existing store \"S1\" differ only in punctuation";
    assert_eq!(shop.json("import typo.csv --dry-run", 0).await["warnings"], json!([warning]));
}

#[tokio::test]
async fn a_sync_keeps_later_sales_and_is_predicted_by_its_dry_run() {
    let shop = Fixture::start().await;
    shop.write("opening.csv", &format!("{HEADER}S1,A,12\nS1,B,7\nS1,C,5\nS1,D,9\n"));
    shop.run("import opening.csv", 0).await;
    shop.run("sku sale S1 A 2", 0).await;
    shop.run(&format!("sku sale S1 B 1 --occurred-at {}", minutes_ago(90)), 0).await;
    shop.run("sku count S1 C 4", 0).await;
    // The file lists 10 units of A, which equals the current balance. But 2 units were sold after the file's `--as-of` time, so the
    // import must still subtract them.
    shop.write("night.csv", &format!("{HEADER}S1,A,10\nS1,B,40\nS1,C,50\nS1,D,9\nS1,NEW,1\n"));
    let sync = format!("import night.csv --mode set --as-of {}", minutes_ago(60));

    let (ledger, keys) = (shop.run("export movements", 0).await, shop.idempotency_keys().await);
    let preview = shop.json(&format!("{sync} --dry-run"), 0).await;
    assert!(shop.run(&format!("{sync} --dry-run"), 0).await.0.contains("3 rows would change"));
    assert_eq!(shop.run("export movements", 0).await, ledger);
    assert!(!shop.dir.path().join("night.rejects.csv").exists());

    let report = shop.json(&sync, 0).await;
    for result in [&preview, &report] {
        assert_eq!(totals(result, ["created", "existed", "changed", "differ"]), [1, 4, 2, 2]);
    }
    assert_eq!(preview["differences"], report["differences"]);
    assert_eq!(totals(&shop.json(&sync, 0).await, ["created", "changed"]), [0, 0]);
    for (item, on_hand) in [("A", 8), ("B", 40), ("C", 4), ("D", 9), ("NEW", 1)] {
        assert_eq!(shop.on_hand(item).await, on_hand, "{item}");
    }
    assert_eq!(shop.json("sku get S1 NEW", 0).await["opening"], 0);
    assert_eq!(shop.idempotency_keys().await, keys);
    assert!(!shop.run("export movements --form jsonl", 0).await.0.contains("eventId"));
}

#[tokio::test]
async fn a_negative_quantity_is_booked_once_and_can_be_corrected() {
    let shop = Fixture::start().await;
    shop.run("sku create S1 A 10", 0).await;
    shop.run("sku sale S1 A 1", 0).await;
    let sync = format!("import night.csv --mode set --as-of {} --yes", minutes_ago(60));
    for quantity in [-2, -2, -5, -3, 6] {
        shop.write("night.csv", &format!("{HEADER}S1,A,{quantity}\nS1,NEW,{quantity}\n"));
        let preview = shop.json(&format!("{sync} --dry-run"), 0).await;
        assert_eq!(preview["differences"][0]["after"]["onHand"], quantity - 1);
        shop.run(&sync, 0).await;
        assert_eq!((shop.on_hand("A").await, shop.on_hand("NEW").await), (quantity - 1, quantity));
    }
}

#[tokio::test]
async fn a_missing_future_or_unreachable_time_is_handled_safely() {
    let shop = Fixture::start().await;
    shop.run("sku create S1 A 10", 0).await;
    shop.run("sku sale S1 A 1", 0).await;
    shop.write("night.csv", "storeId,itemId,available,note\nS1,NEW,1,\nS1,A,20,aisle 4\n");
    let (_, stderr) = shop.run(&format!("import night.csv --mode set --as-of {}", minutes_ago(-60)), 2).await;
    assert!(stderr.contains("in the future"), "{stderr}");
    shop.run("import night.csv --mode set --as-of 2026-01-01T02:00:00", 2).await;
    shop.run("import night.csv --as-of now", 2).await;

    let file = std::fs::File::options().write(true).open(shop.dir.path().join("night.csv")).unwrap();
    file.set_modified(SystemTime::now() - Duration::from_secs(3600)).unwrap();
    assert!(shop.run("import night.csv --mode set", 0).await.1.contains("modification time"));
    assert_eq!(shop.on_hand("A").await, 19);

    let last = shop.json("sku sale S1 A 1", 0).await["lastSeq"].clone();
    shop.run(&format!("ledger trim {last} --yes"), 0).await;
    shop.write("late.csv", "storeId,itemId,available,note\nS1,OTHER,1,\nS1,A,-30,aisle 4\n");
    let sync = format!("import late.csv --mode set --as-of {}", minutes_ago(30));
    for line in [format!("{sync} --dry-run"), sync] {
        assert_eq!(totals(&shop.json(&line, 1).await, ["created", "rejected"]), [1, 1]);
    }
    let rejects = shop.read("late.rejects.csv");
    assert!(rejects.contains("cursor_compacted") && rejects.contains("S1,A,-30,aisle 4"), "{rejects}");
    assert_eq!(shop.on_hand("A").await, 18);
}

#[tokio::test]
async fn every_export_format_carries_rows_into_an_empty_cluster() {
    let source = Fixture::start().await;
    for item in [
        "HELD", "SAFE", "RETIRED", "SHORT", "=1+1", "'=1+1", "'tis", "@x", "a\"b,c", "007", "Köln/3%",
        "_x0041_",
    ] {
        source.run(&format!("sku create S1 {item} 10"), 0).await;
    }
    source
        .http
        .post("/admin/newSKU", json!({"storeId": "+S", "itemId": "-2", "available": 0}))
        .await
        .expect(201);
    for line in [
        "reserve S1/HELD=4",
        "sku policy S1 SAFE --safety-stock 3 --backorder-limit 5",
        "sku retire S1 RETIRED",
        "sku sale S1 SHORT 12",
        "sku retire S1 SHORT",
    ] {
        source.run(line, 0).await;
    }
    let expected = source.rows().await;
    for (name, start, mode) in [
        ("rows.csv", "\u{feff}storeId,", "create"),
        ("rows.xlsx", "PK", "set"),
        ("rows.jsonl", "{", "set"),
        ("rows.parquet", "PAR1", "create"),
    ] {
        source.run(&format!("export rows --to {name}"), 0).await;
        let bytes = std::fs::read(source.dir.path().join(name)).unwrap();
        assert!(bytes.starts_with(start.as_bytes()), "{name}");
        let target = Fixture::start().await;
        std::fs::write(target.dir.path().join(name), bytes).unwrap();
        for _ in 0..2 {
            assert_eq!(target.json(&format!("import {name} --mode {mode}"), 0).await["differ"], 0);
            assert_eq!(target.rows().await, expected, "{name}");
        }
    }

    let csv = source.read("rows.csv");
    for line in ["\nS1,'=1+1,", "\nS1,''=1+1,", "\nS1,'tis,", "\nS1,'@x,", "\n'+S,'-2,", "\nS1,SHORT,-2,"] {
        assert!(csv.contains(line), "{line}: {csv}");
    }
    source.run("export rows --to raw.parquet --format csv --raw", 0).await;
    let raw = source.read("raw.parquet");
    assert!(raw.starts_with("storeId,") && raw.contains("\n+S,-2,"), "{raw}");
    for line in ["export rows", "export rows --to /dev/stdout"] {
        assert!(source.run(line, 0).await.0.starts_with("storeId,"), "{line}");
    }
}

#[tokio::test]
async fn an_interrupted_import_is_completed_by_a_rerun() {
    const ROWS: usize = 5000;
    let shop = Fixture::start().await;
    let lines: String = (0..ROWS).map(|number| format!("S1,I{number},-2,3,true\n")).collect();
    shop.write("rows.csv", &format!("storeId,itemId,onHand,safetyStock,retired\n{lines}"));
    let mut child = shop.cli.command(&["-o", "json", "import", "rows.csv"]).spawn().unwrap();
    holdfast_kit::eventually("the first row exists", || async {
        (shop.http.get("/inventory/S1/items/I0").await.status == 200).then_some(())
    })
    .await;
    child.kill().await.unwrap();
    shop.run("import rows.csv", 0).await;
    let rows = shop.rows().await;
    assert_eq!(rows.len(), ROWS);
    assert!(rows.iter().all(|row| row[2] == -2 && row[3] == 3 && row[5] == true));

    for line in ["sku count S1 I0 0", "sku retire S1 I0 --remove", "import rows.csv"] {
        shop.run(line, 0).await;
    }
    assert_eq!(shop.on_hand("I0").await, -2, "a removed row is imported like a new one");
}

#[tokio::test]
async fn reject_files_and_messages_contain_no_formulas_or_control_bytes() {
    let shop = Fixture::start().await;
    shop.write("bad.csv", &format!("{HEADER}S1,A,1\n=SUM(1;2),A,x\nS1,\u{1b}[31mred,1\nS1,B,\u{1b}[2J\n"));
    shop.write("header.csv", "\u{1b}[2Jone,two\u{9b},three\n1,2,3\n");
    let mut printed = String::new();
    for (line, code) in [("import bad.csv", 1), ("import bad.csv --dry-run", 1), ("import header.csv", 2)] {
        let (stdout, stderr) = shop.run(line, code).await;
        printed.extend([stdout, stderr]);
    }
    let rejects = shop.read("bad.rejects.csv");
    assert!(rejects.contains("\"'=SUM(1;2),A,x\""), "{rejects}");
    for text in [printed, rejects] {
        assert!(!text.contains(|c: char| c.is_control() && c != '\n'), "{text:?}");
    }
    shop.run("import bad.csv --raw", 1).await;
    let raw = shop.read("bad.rejects.csv");
    assert!(raw.contains("\"=SUM(1;2),A,x\"") && raw.contains('\u{1b}'), "{raw:?}");
}
