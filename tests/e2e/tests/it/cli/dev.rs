//! `holdfast dev`, installed in a prefix of its own and run from an empty directory.

use std::ffi::OsStr;
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::ExitStatusExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

use holdfast_kit::{Http, binary, eventually, free_base_port};
use serde_json::{Value, json};
use tempfile::TempDir;

const PROGRAMS: [&str; 4] = ["holdfast", "holdfast-node", "holdfast-order", "holdfast-sync"];

pub fn is_open(port: u16) -> bool {
    TcpStream::connect(("127.0.0.1", port)).is_ok()
}

struct Install {
    prefix: TempDir,
    home: TempDir,
    port: u16,
}

impl Install {
    fn new(programs: &[&str]) -> Self {
        // The programs are hard-linked, so this directory must be on the same file system as the build output. A symbolic link would
        // resolve to the build directory, where the CLI would also find the programs that the test leaves out.
        let prefix = TempDir::with_prefix_in("dev prefix ", env!("CARGO_TARGET_TMPDIR")).unwrap();
        for program in programs {
            fs::hard_link(binary(program), prefix.path().join(program)).unwrap();
        }
        Self { prefix, home: TempDir::with_prefix("holdfast's \"$dev\" ").unwrap(), port: free_base_port() }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.home.path().join(name)
    }

    /// Builds a command whose environment has stale settings from a cluster that no longer exists.
    fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = Command::new(program);
        command.current_dir(self.home.path()).env_clear().env("PATH", self.prefix.path());
        command.env("HOLDFAST_ENDPOINTS", "not an address").env("HOLDFAST_CA", self.path("deleted.crt"));
        command.env("HOLDFAST_API_KEY", "stale").env("HOLDFAST_API_KEY_FILE", self.path("deleted-key"));
        command
    }

    /// `PORT` in `arguments` stands for the base port.
    fn dev(&self, arguments: &str) -> Command {
        let mut command = self.command(self.prefix.path().join("holdfast"));
        command.arg("dev").args(arguments.replace("PORT", &self.port.to_string()).split(' '));
        command
    }

    fn run(&self, arguments: &str) -> String {
        succeeds(&mut self.dev(arguments))
    }

    fn json(&self, arguments: &str) -> Value {
        serde_json::from_str(&succeeds(self.dev(arguments).args(["-o", "json"]))).unwrap()
    }

    fn shell(&self, script: &str) -> Command {
        let mut command = self.command("/bin/sh");
        command.args(["-e", "-c", script]).current_dir("/");
        command
    }

    fn files(&self) -> Vec<String> {
        let entries = fs::read_dir(self.home.path()).unwrap();
        let mut names: Vec<_> = entries.map(|it| it.unwrap().file_name().into_string().unwrap()).collect();
        names.sort();
        names
    }
}

impl Drop for Install {
    fn drop(&mut self) {
        for arguments in ["down", "down --dir ."] {
            let _ = self.dev(arguments).output();
        }
    }
}

struct KillOnDrop(Child);

impl Drop for KillOnDrop {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[track_caller]
fn succeeds(command: &mut Command) -> String {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{command:?}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

#[track_caller]
fn fails(command: &mut Command, code: i32, cause: &str) -> Output {
    let output = command.output().unwrap();
    assert_eq!(output.status.code(), Some(code), "{command:?}: {output:?}");
    assert!(String::from_utf8_lossy(&output.stderr).contains(cause), "{command:?}: {output:?}");
    output
}

/// Extracts the example commands that `dev up` prints at the end of its output.
fn first_sale(printed: &str) -> &str {
    printed.split_once("make a first sale").unwrap().1.split_once('\n').unwrap().1
}

/// The available quantity in the last row that was printed.
fn available(printed: &str) -> &str {
    printed.lines().rfind(|line| line.contains("DEMO")).unwrap().split_whitespace().nth(2).unwrap()
}

fn states(report: &Value) -> Vec<&str> {
    report["processes"].as_array().unwrap().iter().map(|it| it["state"].as_str().unwrap()).collect()
}

#[test]
fn a_dev_cluster_starts_sells_restarts_a_killed_node_and_is_wiped() {
    let install = Install::new(&PROGRAMS);
    let printed = install.run("up --base-port PORT");
    let dashboard = format!("https://localhost:{}/; sign in with the key in", install.port);
    assert!(printed.contains(&dashboard), "{printed}");
    assert!(first_sale(&printed).contains("\n  holdfast sku create "), "{printed}");
    assert_eq!(available(&succeeds(&mut install.shell(first_sale(&printed)))), "11");
    let curl = printed.lines().find_map(|line| line.strip_prefix("  curl:")).unwrap();
    succeeds(install.shell(&format!("{curl} --fail")).env("PATH", std::env::var_os("PATH").unwrap()));

    let status = install.json("status");
    assert_eq!(states(&status), ["running"; 5]);
    assert!(status["cluster"]["leader"]["id"].is_u64(), "{status}");
    let pid = &status["processes"][1]["pid"];
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).unwrap();
    assert_eq!(stat.split(' ').nth(4).unwrap(), pid.to_string(), "the node has its own process group");

    assert_eq!(install.run("kill 2"), format!("node 2 killed (process {pid})\n"));
    fails(&mut install.dev("kill 2"), 1, "node 2 does not run");
    let degraded = fails(&mut install.dev("status"), 1, "does not respond");
    assert!(String::from_utf8_lossy(&degraded.stdout).contains("node 2 does not run\nnode 3 runs"));
    let started = succeeds(install.dev("start 2 --dir").arg(install.path(".holdfast")).current_dir("/"));
    assert!(started.starts_with(&format!("node 2 started: https://127.0.0.1:{}", install.port + 100)));
    assert_eq!(states(&install.json("kill order")), ["killed"]);
    assert_eq!(states(&install.json("up")), ["running", "running", "running", "started", "running"]);
    fails(&mut install.dev("up --insecure"), 1, "requires API keys");

    let stopped = "order stopped\nsync stopped\nnode 1 stopped\nnode 2 stopped\nnode 3 stopped\n";
    assert_eq!(install.run("down"), stopped);
    fails(&mut install.dev("status"), 3, "no node is running");
    fails(&mut install.dev("up --nodes 5"), 1, "has --nodes 3");
    fails(install.dev("up --base-port").arg((install.port + 1).to_string()), 1, "keep those values");

    // Without holdfast in PATH, the printed commands name it by its path.
    let printed = succeeds(install.dev("up").env("PATH", "/nonexistent"));
    let sale = succeeds(install.shell(first_sale(&printed)).env("PATH", "/nonexistent"));
    assert_eq!(available(&sale), "22");

    assert!(install.run("wipe --nodes 1").ends_with("node 3 stopped\nthe data in .holdfast is gone\n"));
    assert_eq!(install.files(), [""; 0]);
    assert!(!is_open(install.port + 200));
}

#[tokio::test]
async fn the_sync_service_has_its_own_role_and_up_revokes_its_admin_key() {
    let install = Install::new(&PROGRAMS);
    let dir = install.path(".holdfast");
    let run = |script: &str| succeeds(install.shell(&format!(". ./env; {script}")).current_dir(&dir));
    let assert_own_roles = || {
        let list: Value = serde_json::from_str(&run("holdfast key list -o json")).unwrap();
        let keys = list["keys"].as_array().unwrap().iter().map(|key| json!([key["name"], key["roles"]]));
        assert_eq!(Value::from_iter(keys), json!([["holdfast~sync", ["stock"]], ["order", ["sell"]]]));
        assert!(run("holdfast key whoami --api-key-file credentials/sync-key").contains("holdfast~sync"));
    };
    install.run("up --nodes 1 --base-port PORT");
    assert_own_roles();

    // The directory becomes one of release 0.6. The last case is a replacement that was interrupted.
    for (file, is_stopped) in [("sync-key", true), ("sync-key", false), ("sync-key.retired", true)] {
        fs::remove_file(dir.join("credentials/sync-key")).unwrap();
        run(&format!(
            "holdfast key revoke holdfast~sync; holdfast key create sync --role admin >credentials/{file}"
        ));
        let old = fs::read_to_string(dir.join("credentials").join(file)).unwrap();
        if is_stopped {
            install.run("down");
            fs::set_permissions(dir.join("order"), fs::Permissions::from_mode(0o755)).unwrap();
        }
        install.run("up");
        assert_own_roles();
        let http = |port| Http::secure(&format!("127.0.0.1:{port}"), &dir.join("credentials/server/ca.crt"));
        http(install.port).with_key(Some(old.trim())).get("/whoami").await.expect(401);
        let item = format!("{file}-{is_stopped}");
        run(&format!("holdfast sku create S1 {item} 3"));
        let admin = fs::read_to_string(dir.join("credentials/admin-key")).unwrap();
        let sync = http(install.port + 1).with_key(Some(admin.trim()));
        eventually("the sync service follows the cluster", || async {
            (sync.get(&format!("/state/S1/{item}")).await.body["available"] == 3).then_some(())
        })
        .await;
    }
    for name in ["node-1", "order", "sync", "credentials"] {
        assert_eq!(dir.join(name).metadata().unwrap().permissions().mode() & 0o777, 0o700, "{name}");
    }
}

/// Sends a request with curl, as the printed instructions do. With a `body` it is a POST.
fn curl(install: &Install, url: &str, body: Option<Value>) -> Value {
    let mut command = Command::new("curl");
    command.args(["--silent", "--show-error", "--fail-with-body", url]);
    if url.starts_with("https:") {
        command.arg("-K").arg(install.path(".holdfast/curl"));
    }
    if let Some(body) = body {
        command.args(["-H", "content-type: application/json", "-d", &body.to_string()]);
    }
    serde_json::from_str(&succeeds(&mut command)).unwrap()
}

/// Sells at the agent of store S1 while its link is cut, and checks that the sale reaches the cluster only once the link is back.
async fn sell_offline(install: &Install, scheme: &str) {
    let [node, agent] = [0, 2].map(|offset| format!("{scheme}://127.0.0.1:{}", install.port + offset));
    let get = |base: &str, path: &str| curl(install, &format!("{base}{path}"), None);
    let until = async |base: &str, path: &str, field: &str, value: Value| {
        eventually(&format!("{field} of {path} is {value}"), || async {
            (get(base, path)[field] == value).then_some(())
        })
        .await;
    };
    curl(
        install,
        &format!("{node}/admin/newSKU"),
        Some(json!({"storeId": "S1", "itemId": "A", "available": 5})),
    );
    until(&node, "/stores/S1", "monitored", json!(true)).await;
    eventually("the agent has the row", || async {
        (get(&agent, "/state/S1").to_string().contains("\"A\"")).then_some(())
    })
    .await;

    assert_eq!(states(&install.json("kill link")), ["killed"]);
    let now = get(&node, "/stores/S1")["cluster"]["now"].clone();
    let sale = json!([{"eventId": "e1", "type": "SALE", "itemId": "A", "qty": 2, "occurredAt": now}]);
    curl(install, &format!("{agent}/stores/S1/events"), Some(sale));
    // The agent knows the nodes' own addresses by now. If it could use them, the store would not become silent.
    until(&node, "/stores/S1", "silent", json!(true)).await;
    assert_eq!(get(&node, "/inventory/S1/items/A")["onHand"], 5);

    assert_eq!(states(&install.json("kill agent")), ["killed"]);
    assert_eq!(states(&install.json("start agent")), ["started"]);
    assert_eq!(get(&agent, "/state/S1/A")["onHand"], 3);
    assert_eq!(states(&install.json("start link")), ["started"]);
    until(&node, "/inventory/S1/items/A", "onHand", json!(3)).await;
}

const SILENCE_LIMIT: (&str, &str) = ("HOLDFAST_AGENT_SILENT_AFTER_SECONDS", "3");

#[tokio::test]
async fn an_agent_is_added_to_a_cluster_cut_off_restarted_and_wiped() {
    let install = Install::new(&[&PROGRAMS[..], &["holdfast-agent"]].concat());
    assert_eq!(install.json("up --base-port PORT")["agent"], Value::Null);
    fails(&mut install.dev("start agent"), 1, "has no agent; create one with: holdfast dev up --agent STORE");

    let printed = succeeds(install.dev("up --agent S1").env(SILENCE_LIMIT.0, SILENCE_LIMIT.1));
    let status = printed.lines().find_map(|line| line.strip_prefix("  agent:")).unwrap();
    let status = succeeds(install.shell(status).env("PATH", std::env::var_os("PATH").unwrap()));
    assert!(status.contains(r#""online":true"#), "{status}");
    let whoami = ". ./env; holdfast key whoami --api-key-file credentials/agent-key -o json";
    let whoami = succeeds(install.shell(whoami).current_dir(install.path(".holdfast")));
    let whoami: Value = serde_json::from_str(&whoami).unwrap();
    assert_eq!(whoami["stores"], json!(["S1"]), "{whoami}");
    assert!(!whoami["roles"].as_array().unwrap().contains(&json!("admin")), "{whoami}");
    assert_eq!(states(&install.json("status")), ["running"; 7]);
    assert!(install.run("logs agent --no-follow").contains("started"));
    assert!(install.run("logs link --no-follow").contains("relaying"));
    sell_offline(&install, "https").await;
    fails(&mut install.dev("up --agent S2"), 1, "serves store S1");

    assert_eq!(states(&install.json("down")), ["stopped"; 7]);
    assert_eq!(states(&install.json("up --nodes-only")), ["started"; 3]);
    let up = install.json("up");
    assert_eq!(states(&up)[3..], ["started"; 4]);
    assert_eq!(up["agent"]["url"], format!("https://127.0.0.1:{}", install.port + 2));
    install.run("wipe");
    assert_eq!(install.files(), [""; 0]);
    assert!(!is_open(install.port + 2) && !is_open(install.port + 3));
}

#[tokio::test]
async fn an_agent_is_cut_off_from_a_cluster_without_security_too() {
    let install = Install::new(&["holdfast", "holdfast-node", "holdfast-agent"]);
    let mut up = install.dev("up --insecure --nodes 1 --nodes-only --agent S1 --base-port PORT");
    fs::create_dir_all(install.path(".holdfast/agent")).unwrap();
    fs::write(install.path(".holdfast/agent/notes"), "mine").unwrap();
    fails(&mut up, 1, "agent exists and was not created by holdfast dev");
    fs::remove_file(install.path(".holdfast/agent/notes")).unwrap();

    succeeds(up.env(SILENCE_LIMIT.0, SILENCE_LIMIT.1));
    sell_offline(&install, "http").await;
}

#[tokio::test]
async fn concurrent_ups_start_one_cluster_whose_log_can_be_followed() {
    let install = Install::new(&PROGRAMS[..2]);
    let up = || install.json("--nodes 1 --insecure up --nodes-only --base-port PORT");
    let (first, second) = std::thread::scope(|scope| {
        let first = scope.spawn(up);
        let second = up();
        (first.join().unwrap(), second)
    });
    let mut seen = [states(&first), states(&second)].concat();
    seen.sort_unstable();
    assert_eq!(seen, ["running", "started"]);
    assert_eq!(first["processes"][0]["pid"], second["processes"][0]["pid"]);
    assert_eq!(first["dashboard"], format!("http://localhost:{}/", install.port));
    assert_eq!(first["apiKeyFile"], Value::Null);
    fails(&mut install.dev("up --nodes-only"), 1, "node 1 runs without security");
    fails(&mut install.dev("logs sync"), 1, "sync has no log");
    install.run("down");

    let log_file = install.path(".holdfast/node-1/output.log");
    assert_eq!(install.run("logs 1 --no-follow"), fs::read_to_string(&log_file).unwrap());
    fs::write(&log_file, (0..=100).map(|number| number.to_string() + "\n").collect::<String>()).unwrap();
    let mut logs = KillOnDrop(install.dev("logs 1").stdout(Stdio::piped()).spawn().unwrap());
    let mut lines = BufReader::new(logs.0.stdout.take().unwrap()).lines();
    for number in 1..=100 {
        assert_eq!(lines.next().unwrap().unwrap(), number.to_string());
    }
    fs::File::options().append(true).open(&log_file).unwrap().write_all(b"appended\n").unwrap();
    assert_eq!(lines.next().unwrap().unwrap(), "appended");
    fs::remove_file(&log_file).unwrap();
    fs::write(&log_file, "recreated\n").unwrap();
    assert_eq!(lines.next().unwrap().unwrap(), "recreated");
    drop(lines);
    let exit = eventually("logs notices the closed pipe", || std::future::ready(logs.0.try_wait().unwrap()));
    assert!(exit.await.success());
}

#[tokio::test]
async fn the_sample_trades_until_down_and_its_link_signs_in_once() {
    let install = Install::new(&PROGRAMS);
    let up = install.json("up --sample --nodes 1 --base-port PORT");
    let (origin, code) = up["office"].as_str().unwrap().split_once("/#sign-in=").unwrap();
    assert_eq!(origin, format!("http://localhost:{}", install.port + 4));
    let office = || Http::new(&format!("127.0.0.1:{}", install.port + 4));
    let redeem = async || office().post("/office/sign-in/link", json!({"code": code})).await;
    let key = redeem().await.expect(200).body["key"].take();
    let admin = office().with_key(key.as_str());
    redeem().await.expect_problem(401, "unauthenticated");

    let newest =
        async || admin.get("/api/movements?before=99999999&limit=1").await.body["movements"][0].take();
    let loaded = newest().await;
    eventually("a till sells", || async { (newest().await != loaded).then_some(()) }).await;
    let stores = admin.get("/api/inventory").await.expect(200).body;
    let settings = office().get("/office/settings").await.expect(200).body;
    assert_eq!(settings["nodeUrl"], format!("http://localhost:{}/", install.port + 6));
    let pages = Http::new(&format!("127.0.0.1:{}", install.port + 6));
    pages.get("/inventory").await.expect_problem(401, "unauthenticated");
    assert_eq!(pages.with_key(key.as_str()).get("/inventory").await.body, stores);
    install.run("down");
    assert!(!is_open(install.port + 4));
    assert!(!is_open(install.port + 6));

    assert_eq!(install.json("up --sample")["sample"], true);
    let admin = office().with_key(key.as_str());
    assert_eq!(admin.get("/api/inventory").await.body, stores, "a second up adds nothing");
    assert_eq!(admin.get("/api/orders?reference=WEB-1001").await.body["orders"].as_array().unwrap().len(), 1);
    assert_eq!(admin.get("/api/orders?status=REFUND_HELD").await.body["orders"][0]["reference"], "WEB-1003");
    assert_sample_shows_head_office_work(&admin).await;
    succeeds(&mut install.shell(&format!(". {} && holdfast audit", quoted_env(&install))));
    install.run("wipe");
    assert_eq!(install.files(), [""; 0]);
}

/// Checks the table of the sample in the getting-started guide.
async fn assert_sample_shows_head_office_work(admin: &Http) {
    let requests = ["TR-119", "TR-119", "TR-121", "TR-121"].map(|reference| json!({"reference": reference}));
    let stores = json!([{"storeId": "Exeter", "tradingState": "CLOSED"}, {"storeId": "Valencia", "tradingState": "PAUSED"}]);
    for (path, expected) in [
        ("off-sale", json!({"itemIds": ["K-4001"], "stores": stores})),
        ("catalog/K-4001/orders?stage=OPEN", json!({"orders": [{"qty": 1}, {"qty": 1}]})),
        ("catalog/K-4001/orders?stage=SHIPPED", json!({"orders": [{"qty": 1}, {"qty": 1}, {"qty": 1}]})),
        (
            "stores/Exeter/open-orders",
            json!({"orders": [{"reference": "WEB-1030", "reason": "NOT_REROUTABLE"}]}),
        ),
        ("transfers?status=REQUESTED", json!({"transfers": requests})),
        ("transfers?reference=TR-120", json!({"transfers": [{"requestedQty": 6, "inTransit": 4}]})),
        ("stocktakes?status=POSTED", json!({"stocktakes": [{"storeId": "Leeds", "category": "Deli"}]})),
        ("inventory/Leeds/items/K-3010", json!({"counted": -300})),
        ("inventory/Madrid/items/K-3011", json!({"onHand": 9250})),
        ("inventory/York/items/K-4003", json!({"onHand": 1})),
    ] {
        let body = admin.get(&format!("/api/{path}")).await.expect(200).body;
        holdfast_kit::scenario::requests::assert_fields(&body, expected);
    }
}

fn quoted_env(install: &Install) -> String {
    format!("'{}'", install.path(".holdfast/env").display().to_string().replace('\'', r"'\''"))
}

/// Stops a process until it is dropped.
struct Paused(String);

impl Paused {
    fn new(pid: &Value) -> Self {
        succeeds(Command::new("kill").args(["-STOP", &pid.to_string()]));
        Self(pid.to_string())
    }
}

impl Drop for Paused {
    fn drop(&mut self) {
        _ = Command::new("kill").args(["-CONT", &self.0]).status();
    }
}

#[test]
fn up_gives_a_new_chain_this_machines_time_zone_and_changes_it_only_on_request() {
    let install = Install::new(&PROGRAMS);
    for (machine, option, expected) in [
        ("Europe/Madrid", "", "Europe/Madrid"),
        ("Asia/Tokyo", "", "Europe/Madrid"),
        ("Asia/Tokyo", " --time-zone America/Mexico_City", "America/Mexico_City"),
    ] {
        let up = format!("up --insecure --nodes-only --nodes 1 --base-port PORT{option}");
        succeeds(install.dev(&up).env("TZ", machine));
        let mut show = install.shell(r#". "$0"; holdfast time-zone"#);
        assert_eq!(succeeds(show.arg(install.path(".holdfast/env"))).trim(), expected);
    }
}

#[tokio::test]
async fn the_sample_resumes_its_load_after_the_cluster_stalls() {
    let install = Install::new(&PROGRAMS);
    install.run("up --insecure --nodes 1 --base-port PORT");
    let status = install.json("status");
    let mut up = install.dev("up --insecure --sample");
    let mut up = KillOnDrop(up.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap());
    let mut notes = BufReader::new(up.0.stderr.take().unwrap()).lines().map(Result::unwrap);
    assert!(notes.any(|note| note.contains("loading the sample chain")));

    let node = Paused::new(&status["processes"][0]["pid"]);
    assert!(notes.any(|note| note.contains("loading was interrupted")));
    drop(node);
    let rest = Vec::from_iter(notes);
    assert!(up.0.wait().unwrap().success(), "{rest:?}");
    let office = Http::new(&format!("127.0.0.1:{}", install.port + 4));
    assert_sample_shows_head_office_work(&office).await;
}

#[tokio::test]
async fn the_sample_is_never_added_to_other_data() {
    let install = Install::new(&PROGRAMS);
    install.run("up --office --insecure --nodes 1 --nodes-only --base-port PORT");
    let node = Http::new(&format!("127.0.0.1:{}", install.port));
    holdfast_kit::scenario::requests::put(&node, "/catalog/MINE", json!({"name": "Mine"})).await.expect(200);

    fails(&mut install.dev("up --sample --insecure --nodes-only"), 1, "has other data");
    assert_eq!(install.json("up --insecure --nodes-only")["sample"], false);
    assert_eq!(node.get("/catalog").await.body["items"].as_array().unwrap().len(), 1);
    assert_eq!(node.get("/movements").await.body["movements"], json!([]));
}

#[test]
fn a_failed_up_names_the_cause() {
    let install = Install::new(&PROGRAMS[..2]);
    let missing = fails(&mut install.dev("up --base-port PORT"), 1, "cannot find holdfast-order");
    assert!(String::from_utf8_lossy(&missing.stderr).contains("cargo install"));
    let up = || install.dev("up --nodes-only --base-port PORT");
    fails(up().env("HOLDFAST_BIN", install.home.path()), 1, "cannot find holdfast-node in HOLDFAST_BIN");
    let taken = TcpListener::bind(("127.0.0.1", install.port + 205)).unwrap();
    fails(&mut up(), 1, &format!("port {} of node 3 is taken", install.port + 205));
    drop(taken);
    assert_eq!(install.files(), [""; 0], "nothing is written or started before the checks pass");

    // The order and sync programs are installed only in PATH. `dev up` checks for them before it starts a node, so the node's
    // deliberate crash proves that both were found.
    let mut up = install.dev("up --nodes 1 --base-port PORT");
    up.env("PATH", binary("holdfast").with_file_name("")).env("HOLDFAST_HEARTBEAT_MS", "never");
    let crashed = fails(&mut up, 1, "node 1 has stopped");
    assert!(String::from_utf8_lossy(&crashed.stderr).contains("never"), "{crashed:?}");
    fails(install.dev("start 1").env("HOLDFAST_HEARTBEAT_MS", "never"), 1, "node 1 has stopped");
}

#[test]
fn files_that_dev_did_not_create_are_neither_overwritten_nor_wiped() {
    let install = Install::new(&PROGRAMS);
    fs::create_dir(install.path("order")).unwrap();
    for file in ["env", "order/notes"] {
        fs::write(install.path(file), "mine").unwrap();
    }
    let up = "up --dir . --nodes 1 --base-port PORT";
    fails(&mut install.dev(up), 1, "env exists and was not created by holdfast dev");
    assert!(install.run("wipe --dir .").contains("nothing was deleted"));
    assert_eq!(fs::read_to_string(install.path("env")).unwrap(), "mine");

    fs::rename(install.path("env"), install.path("other")).unwrap();
    fails(&mut install.dev(up), 1, "order exists and was not created by holdfast dev");
    install.run(&format!("{up} --nodes-only"));
    install.run("wipe --dir .");
    assert_eq!(install.files(), ["order", "other"]);
    assert!(install.path("order/notes").exists());
}

/// Starts a node with a relative data directory, as `scripts/cluster` in release 42a3f96 does by default.
fn start_as_released_script(install: &Install, cwd: &Path, port: u16) -> KillOnDrop {
    let dir = cwd.join(".holdfast");
    fs::create_dir_all(dir.join("node-1")).unwrap();
    let env = format!(
        "# For clients of the local cluster: . .holdfast/env\nunset HOLDFAST_CA HOLDFAST_API_KEY HOLDFAST_API_KEY_FILE\n\
         export HOLDFAST_ENDPOINTS=127.0.0.1:{port}\n"
    );
    fs::write(dir.join("env"), env).unwrap();
    let (http, peer) = (format!("127.0.0.1:{port}"), format!("127.0.0.1:{}", port + 5));
    let log = fs::File::create(dir.join("node-1/output.log")).unwrap();
    let mut node = Command::new(install.prefix.path().join("holdfast-node"));
    node.args(["--id", "1", "--dir", ".holdfast/node-1", "--http", &http, "--peer", &peer]);
    node.args(["--cluster", &format!("1={peer}/{http}")]).current_dir(cwd).env_clear();
    let node = KillOnDrop(node.stdout(log.try_clone().unwrap()).stderr(log).spawn().unwrap());
    fs::write(dir.join("node-1/pid"), format!("{}\n", node.0.id())).unwrap();
    node
}

#[tokio::test]
async fn a_process_is_signalled_only_if_it_runs_in_this_directory() {
    let install = Install::new(&PROGRAMS[..2]);
    let mut node = start_as_released_script(&install, &install.path("checkout"), install.port);
    eventually("the node listens", || async { is_open(install.port).then_some(()) }).await;

    // Simulate stale PID files. One PID now belongs to a node with the same relative `--dir` but another working directory, and the
    // other to an unrelated program.
    let mut unrelated = KillOnDrop(Command::new("sleep").arg("300").spawn().unwrap());
    let stale = [("node-1", node.0.id().to_string()), ("order", unrelated.0.id().to_string())];
    for (name, pid) in stale.into_iter().chain([("sync", "0".to_owned()), ("node-2", "-1".to_owned())]) {
        let dir = install.path(".holdfast").join(name);
        fs::create_dir_all(&dir).unwrap();
        fs::write(dir.join("pid"), pid).unwrap();
    }
    fails(&mut install.dev("kill 1"), 1, "node 1 does not run");
    fails(&mut install.dev("kill order"), 1, "order does not run");
    assert_eq!(states(&install.json("down")), ["notRunning"; 5]);
    assert!(node.0.try_wait().unwrap().is_none() && unrelated.0.try_wait().unwrap().is_none());

    let up = install.json("up --dir checkout/.holdfast --insecure --nodes-only");
    assert_eq!(up["endpoints"], json!([format!("127.0.0.1:{}", install.port)]));
    assert_eq!(up["processes"][0]["pid"], node.0.id());
    install.run("kill 1 --dir checkout/.holdfast");
    assert_eq!(node.0.wait().unwrap().signal(), Some(9));
    install.run("wipe --dir checkout/.holdfast");
    assert!(!install.path("checkout/.holdfast").exists());
}

#[test]
fn bad_arguments_are_refused() {
    let install = Install::new(&PROGRAMS[..1]);
    fs::write(install.path("file"), "").unwrap();
    for (arguments, code, cause) in [
        ("up --nodes 0", 2, "--nodes"),
        ("up --nodes 10", 2, "--nodes"),
        ("up --base-port 80", 2, "--base-port"),
        ("up --base-port 64001", 2, "--base-port"),
        ("up --dir file", 2, "not a directory"),
        ("up --dir a\nb", 2, "control characters"),
        ("restart", 2, "restart"),
        ("kill", 2, "<PROCESS>"),
        ("kill 0", 2, "order or sync"),
        ("logs leader", 2, "order or sync"),
        ("start 4", 2, "from 1 to 3"),
        ("up --agent=", 2, "--agent"),
        ("up --agent S1 --nodes-only", 1, "cannot find holdfast-node"),
        ("kill link", 1, "has no agent"),
        ("start 1", 1, "there is no cluster"),
        ("status", 1, "there is no cluster"),
        ("logs 1", 1, "there is no cluster"),
    ] {
        fails(&mut install.dev(arguments), code, cause);
    }
    let error = fails(&mut install.dev("status -o json"), 1, "there is no cluster");
    assert_eq!(serde_json::from_slice::<Value>(&error.stderr).unwrap()["exitCode"], 1);
    assert_eq!(install.files(), ["file"]);
}
