//! Running programs follow their key files, and SIGHUP ends no daemon.

use std::fs::{self, File};
use std::io::Write;
use std::os::unix::process::ExitStatusExt;
use std::path::Path;
use std::process::Command;

use holdfast_kit::scenario::store::{FAST, OPENING, delivered, sale, sales, stock, until};
use holdfast_kit::{
    ADMIN_KEY, Agent, Cluster, Http, OrderService, Process, Service, Signal, Sync, WAIT_LIMIT, binary,
    eventually, own_address,
};
use reqwest::Method;
use serde_json::json;
use tempfile::TempDir;
use tokio::time::timeout;

const TILL_KEYS: [&str; 2] = ["the-first-till-key", "the-second-till-key"];

async fn create_key(centre: &Http, name: &str) -> String {
    let created = centre.post("/keys", json!({"name": name, "roles": ["admin"]})).await.expect(201);
    created.body["secret"].as_str().unwrap().to_owned()
}

async fn revoke(centre: &Http, name: &str) {
    centre.send(Method::DELETE, &format!("/keys/{name}"), &[], None).await.expect(200);
}

/// Starts a command line in `dir`, with its output in the files `NAME.out` and `NAME.err`.
fn spawn(dir: &Path, name: &str, cluster: &Cluster, line: &str) -> Process {
    let mut words = line.split(' ');
    let mut command = Command::new(binary(words.next().unwrap()));
    command.args(words).current_dir(dir).env_clear().env("HOLDFAST_ENDPOINTS", cluster.endpoints().join(","));
    command.env("TMPDIR", dir).stdout(File::create(dir.join(format!("{name}.out"))).unwrap());
    Process::spawn(command, &dir.join(format!("{name}.err")), Signal::KILL).unwrap()
}

async fn until_written(file: &Path, text: &str) {
    let what = format!("{} has {text:?}", file.display());
    eventually(&what, || async { fs::read_to_string(file).ok()?.contains(text).then_some(()) }).await;
}

async fn reload(services: [&Service; 3], message: &str) {
    for service in services {
        service.signal("HUP").await;
        eventually(message, || async { service.output().contains(message).then_some(()) }).await;
    }
}

#[tokio::test]
async fn services_keep_their_working_key_and_a_refused_agent_resumes_with_the_next() {
    let cluster = Cluster::start_with_auth(1, &[]).await;
    let centre = cluster.http(0);
    stock(&centre).await;
    let dir = TempDir::new().unwrap();
    let [key_file, till_file] = ["key", "tills"].map(|name| dir.path().join(name).display().to_string());
    let first = create_key(&centre, "first").await;
    fs::write(&key_file, &first).unwrap();
    fs::write(&till_file, TILL_KEYS[0]).unwrap();
    let flags = ["--api-key-file", &key_file];
    let agent = Agent::start(&cluster, "S1", &[flags, FAST, ["--till-key-file", &till_file]].concat()).await;
    let (order, sync) = tokio::join!(OrderService::start(&cluster, &flags), Sync::start(&cluster, &flags));
    let till = agent.http().with_key(Some(TILL_KEYS[0]));

    fs::write(&key_file, "").unwrap();
    fs::write(&till_file, "# none").unwrap();
    reload([&agent, &order, &sync], "the file is empty").await;
    agent.http().get("/status").await.expect(401);
    till.post("/stores/S1/events", sale("kept", 1)).await.expect(200);
    delivered(&till).await;

    revoke(&centre, "first").await;
    till.post("/stores/S1/events", sales("refused", 5)).await.expect(200);
    until(&till, "/status", |status| status["online"] == false && status["backlog"] == 5).await;
    let second = create_key(&centre, "second").await;
    fs::write(&key_file, &second).unwrap();
    fs::write(&till_file, TILL_KEYS[1]).unwrap();
    delivered(&agent.http().with_key(Some(TILL_KEYS[1]))).await;
    reload([&agent, &order, &sync], "new API keys are in use").await;
    till.get("/status").await.expect(401);
    agent.http().with_key(Some(&first)).get("/status").await.expect(401);
    sync.http().with_key(Some(&second)).post("/stores/S1/events", sale("direct", 1)).await.expect(200);
    for copy in [agent.http(), sync.http()] {
        until(&copy.with_key(Some(&second)), "/state/S1/A", |row| row["onHand"] == OPENING - 7).await;
    }
    assert_eq!(centre.get("/dead-letters").await.body["deadLetters"], json!([]));
}

#[tokio::test]
async fn long_running_commands_follow_their_key_file() {
    let cluster = Cluster::start_with_auth(1, &[]).await;
    let centre = cluster.http(0);
    let temporary = TempDir::new().unwrap();
    let dir = temporary.path();
    fs::create_dir(dir.join("backups")).unwrap();
    fs::write(dir.join("key"), create_key(&centre, "first").await).unwrap();
    let start = |name, line| spawn(dir, name, &cluster, &format!("holdfast -o json {line}"));
    let watch = start("watch", "--api-key-file key watch");
    let backups = start("backups", "--api-key-file key backup schedule --to backups --every 1s");
    until_written(&dir.join("watch.out"), "cursor").await;
    until_written(&dir.join("backups.out"), "made").await;
    fs::remove_file(dir.join("key")).unwrap();
    for (process, log) in [(&watch, "watch.err"), (&backups, "backups.err")] {
        process.signal(Signal::HUP).unwrap();
        until_written(&dir.join(log), "the old one stays").await;
    }
    fs::write(dir.join("key"), create_key(&centre, "second").await).unwrap();
    revoke(&centre, "first").await;
    stock(&centre).await;
    until_written(&dir.join("watch.out"), r#""itemId":"B""#).await;
    until_written(&dir.join("backups.out"), r#""seq":2"#).await;
}

#[tokio::test]
async fn a_hangup_during_the_start_ends_an_ordinary_command_but_no_daemon() {
    let cluster = Cluster::prepare(1, &[]);
    let host = own_address();
    for (line, is_daemon) in [
        ("holdfast-node --id 1 --http HOST:8082 --peer HOST:8087 --admin-key-file pipe", true),
        ("holdfast-order --http HOST:8081 --api-key-file pipe", true),
        ("holdfast-sync --http HOST:8083 --api-key-file pipe", true),
        ("holdfast-agent --store S1 --http HOST:8084 --api-key-file pipe", true),
        ("holdfast office --http HOST:8086 --ca pipe", true),
        ("holdfast backup schedule --to backups --api-key-file pipe", true),
        ("holdfast top --api-key-file pipe", false),
        (&format!("holdfast watch --api-key {ADMIN_KEY} --ca pipe"), false),
    ] {
        let dir = TempDir::new().unwrap();
        let pipe = dir.path().join("pipe");
        assert!(Command::new("mkfifo").arg(&pipe).status().unwrap().success());
        // Unlike an ignored signal, as under nohup, a handled one gets its default action back in a child.
        let _handler = tokio::signal::unix::signal(tokio::signal::unix::SignalKind::hangup()).unwrap();
        let mut process = spawn(dir.path(), "program", &cluster, &line.replace("HOST", &host));
        // The pipe opens once the program is reading its settings.
        let open = || async { tokio::net::unix::pipe::OpenOptions::new().open_sender(&pipe).ok() };
        let mut writer = File::from(eventually(line, open).await.into_blocking_fd().unwrap());
        process.signal(Signal::HUP).unwrap();
        if is_daemon {
            // The program refuses UTF-32 with exit code 2, which shows that it was still alive.
            writer.write_all(b"\xff\xfe\0\0").expect(line);
            drop(writer);
        }
        let status = timeout(WAIT_LIMIT, process.wait()).await.expect(line);
        let expected = if is_daemon { (Some(2), None) } else { (None, Some(Signal::HUP.as_raw())) };
        assert_eq!((status.code(), status.signal()), expected, "{line}");
    }
}
