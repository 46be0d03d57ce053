//! Elections with the default timing when DNS is slow or the members are far apart.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use holdfast_kit::{Cluster, Link, eventually};
use serde_json::json;
use tempfile::TempDir;

/// Writes through a follower, reads linearizably from it, and returns the leader.
async fn write_and_read(cluster: &mut Cluster, item: &str) -> usize {
    let follower = cluster.follower().await;
    let row = json!({"storeId": "S1", "itemId": item, "available": 5});
    cluster.write(follower, "/admin/newSKU", item, &row).await.expect_created();
    let (http, path) = (cluster.http(follower), format!("/inventory/S1/items/{item}"));
    eventually("a linearizable read", || async { (http.get(&path).await.status == 200).then_some(()) }).await;
    cluster.leader().await
}

/// Compiles the resolver that the nodes preload, and returns the library's path.
fn compile_resolver(dir: &Path) -> PathBuf {
    let library = dir.join("slow_dns.so");
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/it/failures/slow_dns.c");
    let compiled =
        Command::new("cc").args(["-shared", "-fPIC", "-o"]).arg(&library).arg(source).arg("-ldl").status();
    assert!(compiled.expect("a C compiler is installed").success());
    library
}

fn dns_threads(pid: u32) -> usize {
    let tasks = std::fs::read_dir(format!("/proc/{pid}/task")).unwrap().flatten();
    tasks
        .filter(|task| std::fs::read_to_string(task.path().join("comm")).is_ok_and(|name| name == "dns\n"))
        .count()
}

#[tokio::test]
async fn a_slow_or_hung_dns_resolver_blocks_neither_elections_nor_forwarding() {
    let dir = TempDir::with_prefix("holdfast-dns-").unwrap();
    let (library, silence) = (compile_resolver(dir.path()), dir.path().join("silent"));
    let mut cluster = Cluster::prepare(3, &[]);
    for node in &mut cluster.nodes {
        let name = format!("ip-{}.test", node.host().replace('.', "-"));
        node.advertise(format!("{name}:8082"), format!("{name}:8087"));
        node.use_default_election_timeouts();
        let (preload, file) = (library.display(), silence.display());
        node.run_inside(vec![
            "env".into(),
            format!("LD_PRELOAD={preload}"),
            format!("SILENT_DNS_FILE={file}"),
        ]);
    }
    (0..3).for_each(|index| cluster.start_node(index));
    let first = write_and_read(&mut cluster, "A").await;
    cluster.nodes[first].kill().await;
    write_and_read(&mut cluster, "B").await;
    cluster.start_node(first);
    let leader = write_and_read(&mut cluster, "C").await;

    // While DNS hangs, the leader keeps redialling a dead follower and reconnects at its last resolved address.
    std::fs::write(&silence, "").unwrap();
    let follower = (leader + 1) % 3;
    cluster.nodes[follower].kill().await;
    let pid = cluster.nodes[leader].pid().unwrap();
    eventually("a look-up hangs", || async { (dns_threads(pid) > 0).then_some(()) }).await;
    for _ in 0..20 {
        tokio::time::sleep(Duration::from_millis(100)).await;
        assert!(dns_threads(pid) <= 2, "one look-up for each of the two other members");
    }
    cluster.nodes[follower].run_inside(vec![
        "env".into(),
        format!("LD_PRELOAD={}", library.display()),
        format!("SILENT_DNS_FILE={}", dir.path().join("absent").display()),
    ]);
    cluster.start_node(follower);
    cluster.equal_digests().await;
}

#[tokio::test]
async fn a_node_restarted_during_a_dns_outage_does_not_recommend_recovery() {
    let dir = TempDir::with_prefix("holdfast-dns-").unwrap();
    let library = compile_resolver(dir.path());
    let mut cluster = Cluster::prepare(3, &[]);
    let mut seeds = Vec::new();
    for node in &mut cluster.nodes {
        let name = format!("ip-{}.test", node.host().replace('.', "-"));
        node.advertise(format!("{name}:8082"), format!("{name}:8087"));
        let silence = dir.path().join(format!("silent-{}", node.id));
        let preload = format!("LD_PRELOAD={}", library.display());
        node.run_inside(vec!["env".into(), preload, format!("SILENT_DNS_FILE={}", silence.display())]);
        seeds.push(format!("{name}:8087"));
    }
    let flags = ["--seeds", &seeds.join(",")];
    cluster.nodes.iter_mut().for_each(|node| node.start(&flags));
    let http = cluster.http(2);
    eventually("the third node has joined", || async {
        let is_voter = cluster.nodes[2].output().contains("confirmed this member as a voter");
        (is_voter && http.get("/config").await.status == 200).then_some(())
    })
    .await;

    cluster.nodes[2].kill().await;
    let earlier = cluster.nodes[2].output().len();
    std::fs::write(dir.path().join("silent-3"), "").unwrap();
    cluster.nodes[2].start(&flags);
    let log = eventually("the node says why it waits", || async {
        let log = cluster.nodes[2].output().split_off(earlier);
        log.contains("waiting to be confirmed as a voter").then_some(log)
    })
    .await;
    assert!(log.contains("check its DNS") && log.contains(&seeds[0]) && !log.contains("recover on"), "{log}");
}

#[tokio::test]
async fn members_60_ms_apart_elect_a_leader_over_tls() {
    let (mut cluster, certificates) = Cluster::prepare_secure(3);
    let (mut links, mut via) = (Vec::new(), Vec::new());
    for node in &mut cluster.nodes {
        node.use_default_election_timeouts();
        let link = Link::to(std::slice::from_ref(&node.peer_address), Duration::from_millis(60)).await;
        via.push(format!("{}={}", node.peer_address, link.address));
        links.push(link);
    }
    let (listing, via, tls) = (cluster.listing(), via.join(","), certificates.node_flags());
    let flags = [&["--cluster", &listing, "--via", &via][..], &tls.each_ref().map(String::as_str)].concat();
    for node in &mut cluster.nodes {
        node.start(&flags);
    }
    let first = write_and_read(&mut cluster, "A").await;
    cluster.nodes[first].kill().await;
    write_and_read(&mut cluster, "B").await;
    // An idle leader must keep its lease through heartbeats alone, although each round trip takes longer than the heartbeat interval.
    tokio::time::sleep(Duration::from_secs(1)).await;
    write_and_read(&mut cluster, "C").await;
}
