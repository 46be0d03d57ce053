//! `holdfast doctor`, `holdfast status`, the metrics and the log report the same faults. The chaos tests cover disks and clocks.

use holdfast_kit::compat::current_bin;
use holdfast_kit::{Cli, Cluster, eventually};
use serde_json::{Value, json};
use tempfile::TempDir;

/// These checks measure the machine that runs the tests, whose disk may really be slow or full.
const OF_THE_MACHINE: [&str; 2] = ["slow_fsync", "disk_filling"];

/// The exit code of `doctor`, and the code and subject of each finding.
async fn doctor(cli: &Cli) -> (i32, Vec<String>) {
    let output = cli.command(&["-o", "json", "doctor"]).output().await.unwrap();
    let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
    let mut findings = Vec::new();
    for finding in report["findings"].as_array().unwrap() {
        let [code, subject, remedy] =
            ["code", "subject", "remedy"].map(|name| finding[name].as_str().unwrap());
        assert!(!remedy.is_empty());
        if !OF_THE_MACHINE.contains(&code) {
            findings.push(format!("{code} {subject}"));
        }
    }
    (output.status.code().unwrap(), findings)
}

async fn await_findings(cli: &Cli, exit_code: i32, expected: &[&str]) {
    let what = format!("doctor finds {expected:?}");
    let exited = eventually(&what, || async {
        let (code, findings) = doctor(cli).await;
        println!("{findings:?}");
        (findings == expected).then_some(code)
    });
    assert_eq!(exited.await, exit_code);
}

#[tokio::test]
async fn a_cluster_without_a_quorum_says_so_everywhere_until_its_links_return() {
    let mut cluster = Cluster::prepare(3, &[]);
    let links = cluster.start_behind_links().await;
    let dir = TempDir::new().unwrap();
    let cli = Cli::new(&current_bin(), &cluster, dir.path());
    await_findings(&cli, 0, &["backup_overdue cluster"]).await;
    cli.text(&["backup", "full"]).await;
    await_findings(&cli, 0, &[]).await;

    let logged = Vec::from_iter(cluster.nodes.iter().map(|node| node.output().len()));
    links.iter().for_each(|link| link.cut(true));
    let no_quorum = ["no_quorum node 1", "no_quorum node 2", "no_quorum node 3"];
    let cut = ["peer_unreachable link 1-2", "peer_unreachable link 1-3", "peer_unreachable link 2-3"];
    await_findings(&cli, 1, &[no_quorum, cut].concat()).await;
    let status = cli.text(&["status"]).await;
    assert_eq!(status.matches("no contact with a quorum").count(), 3, "{status}");
    let warnings = |index: usize| {
        cluster.nodes[index].output()[logged[index]..].matches("no contact with a quorum").count()
    };
    for index in 0..3 {
        eventually("the node logs the fault", || async { (warnings(index) > 0).then_some(()) }).await;
        let metrics = cluster.http(index).get("/metrics").await.text;
        let finding = r#"holdfast_health_findings{code="no_quorum",level="failure"} 1"#;
        for sample in ["holdfast_quorum 0", "holdfast_leader 0", finding] {
            assert!(metrics.lines().any(|line| line == sample), "{sample}: {metrics}");
        }
    }

    links.iter().for_each(|link| link.cut(false));
    await_findings(&cli, 0, &[]).await;
    assert_eq!([0, 1, 2].map(warnings), [1; 3]);
}

#[tokio::test]
async fn doctor_names_a_store_in_trouble_a_second_epoch_and_a_node_that_is_down() {
    let mut cluster = Cluster::start(1).await;
    let dir = TempDir::new().unwrap();
    let cli = Cli::new(&current_bin(), &cluster, dir.path());
    let heartbeat =
        json!({"completeThrough": "2020-01-01T00:00:00Z", "backlog": 7, "warning": "the till is unreadable"});
    cluster.http(0).post("/stores/S1/heartbeat", heartbeat).await.expect(200);
    let store = ["store_silent store S1", "store_backlog store S1", "store_warning store S1"];
    await_findings(&cli, 0, &[&store[..], &["backup_overdue cluster"]].concat()).await;
    let text = cli.text(&["doctor"]).await;
    assert!(
        text.contains("WARNING: store_warning\n  Store S1 reports: the till is unreadable.\n  Remedy: "),
        "{text}"
    );

    let mut other = Cluster::start(1).await;
    cluster.nodes.append(&mut other.nodes);
    let (code, findings) = doctor(&Cli::new(&current_bin(), &cluster, dir.path())).await;
    assert!(code == 1 && findings.contains(&"two_epochs cluster".to_owned()), "{findings:?}");

    for node in &mut cluster.nodes {
        node.kill().await;
    }
    assert_eq!(
        doctor(&cli).await,
        (1, vec![format!("node_unreachable node {}", cluster.nodes[0].http_address)])
    );
}
