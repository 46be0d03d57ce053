//! What `holdfast setup` writes, keeps and refuses, without a running cluster.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use holdfast_kit::binary;
use serde_json::Value;
use tempfile::TempDir;

fn setup(dir: &Path, line: &str) -> Output {
    Command::new(binary("holdfast"))
        .args(["-o", "json", "setup"])
        .args(line.split(' '))
        .arg("--dir")
        .arg(dir)
        .env_clear()
        .output()
        .unwrap()
}

fn succeeds(dir: &Path, line: &str) -> Value {
    let output = setup(dir, line);
    assert!(output.status.success(), "{line}: {output:?}");
    serde_json::from_slice(&output.stdout).unwrap()
}

fn is_refused(dir: &Path, line: &str, cause: &str) {
    let before = private_files(dir);
    let output = setup(dir, line);
    assert_eq!(output.status.code(), Some(2), "{line}: {output:?}");
    assert!(String::from_utf8_lossy(&output.stderr).contains(cause), "{line}: {output:?}");
    assert_eq!(private_files(dir), before, "{line}");
}

/// Reads all files below `dir`, and checks that only their owner has access.
fn private_files(dir: &Path) -> BTreeMap<PathBuf, String> {
    let mut files = BTreeMap::new();
    for entry in fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        assert_eq!(path.metadata().unwrap().permissions().mode() & 0o077, 0, "{path:?}");
        if path.is_dir() {
            files.extend(private_files(&path));
        } else {
            files.insert(path.clone(), fs::read_to_string(path).unwrap());
        }
    }
    files
}

#[test]
fn a_renewal_changes_only_the_certificates_of_the_named_hosts() {
    let temporary = TempDir::new().unwrap();
    let dir = temporary.path();
    succeeds(dir, "init a.test,[::1]:9000 --alias shop.test");
    fs::write(dir.join("hosts/a.test/node-1.env"), "edited").unwrap();
    let before = private_files(dir);
    succeeds(dir, "renew a.test --valid-for 90d");
    let mut changed = private_files(dir);
    changed.retain(|path, text| before[path] != *text);
    let expected = ["peer", "server"].map(|kind| dir.join(format!("hosts/a.test/secrets/{kind}/tls.crt")));
    assert_eq!(changed.into_keys().collect::<Vec<_>>(), expected);
}

#[test]
fn a_replaced_host_joins_with_a_new_id_and_one_without_a_node_cannot_act_as_one() {
    let temporary = TempDir::new().unwrap();
    let dir = temporary.path();
    succeeds(dir, "init a.test b.test");
    succeeds(dir, "remove-host b.test");
    assert_eq!(succeeds(dir, "add-host b.test")["hosts"][0]["nodeId"], 3);
    let settings = fs::read_to_string(dir.join("hosts/b.test/node-3.env")).unwrap();
    assert!(
        settings.ends_with("HOLDFAST_LISTEN_PEER=0.0.0.0:8087\nHOLDFAST_JOIN=a.test:8087\n"),
        "{settings}"
    );
    assert_eq!(succeeds(dir, "add-host c.test --no-node")["endpoints"].as_array().unwrap().len(), 2);
    let has = |name| dir.join("hosts/c.test/secrets").join(name).exists();
    assert_eq!(["backup-key", "server", "admin-key", "peer"].map(has), [true, true, false, false]);
}

#[test]
fn a_refused_command_names_the_cause_and_changes_nothing() {
    let temporary = TempDir::new().unwrap();
    let dir = temporary.path();
    is_refused(dir, "renew", "holdfast setup init");
    is_refused(dir, "init a.test A.test", "already one of the hosts");
    is_refused(dir, "init localhost:9000 127.0.0.1:9005", "already uses 127.0.0.1:9005");
    is_refused(dir, "init a.test --valid-for 12m", "between an hour and ten years");
    succeeds(dir, "init a.test");
    is_refused(dir, "init b.test", "not empty");
    is_refused(dir, "add-host a.test", "already one of the hosts");
    is_refused(dir, "renew a.test b.test", "not one of the hosts");
    is_refused(dir, "remove-host a.test", "the only node");
    fs::copy(dir.join("ca/server/ca.key"), dir.join("ca/peer/ca.key")).unwrap();
    is_refused(dir, "renew", "not this cluster's pair");
    fs::remove_file(dir.join("ca/peer/ca.key")).unwrap();
    is_refused(dir, "add-host b.test", "ca/peer/ca.key");
}
