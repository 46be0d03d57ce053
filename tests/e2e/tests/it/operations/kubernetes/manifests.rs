//! Checks the properties of the manifests that make them safe to apply again, without an API server.

use std::fs;

use super::pods::{manifest_dir, object};

#[test]
fn a_policy_refuses_manifests_with_fewer_replicas() {
    let policy = object("admission", "ValidatingAdmissionPolicy");
    for expected in [
        "operations: [UPDATE], resources: [statefulsets, deployments]",
        "in ['node', 'order']",
        "- expression: object.spec.replicas >= oldObject.spec.replicas\n",
        "reason: Forbidden\n",
    ] {
        assert!(policy.contains(expected), "the policy lacks {expected}");
    }
    let binding = object("admission", "ValidatingAdmissionPolicyBinding");
    assert!(policy.contains("\n  name: holdfast-replicas\n"));
    assert!(binding.contains("policyName: holdfast-replicas\n  validationActions: [Deny]"));

    for (manifest, kind, replicas) in [("holdfast", "StatefulSet", 3), ("order", "Deployment", 2)] {
        let workload = object(manifest, kind);
        assert!(workload.contains("\n  labels: { app.kubernetes.io/name: holdfast }\n"), "{manifest}");
        // Releases set the field, so removing it would scale their installations to one pod.
        assert!(workload.contains(&format!("\n  replicas: {replicas}\n")), "{manifest}");
    }
}

#[test]
fn no_applied_manifest_has_a_job_because_its_image_is_immutable() {
    let paths = fs::read_dir(manifest_dir()).unwrap().map(|entry| entry.unwrap().path());
    let files: Vec<_> = paths.filter(|path| path.is_file()).collect();
    assert!(!files.is_empty());
    for file in files {
        assert!(!fs::read_to_string(&file).unwrap().contains("\nkind: Job\n"), "{}", file.display());
    }
}

#[test]
fn other_namespaces_reach_the_metrics_port_but_not_the_peer_port() {
    let policy = object("holdfast", "NetworkPolicy");
    let rules: Vec<_> =
        policy.split("\n    - from:").filter(|rule| rule.contains("namespaceSelector")).collect();
    let prometheus =
        "{ namespaceSelector: {}, podSelector: { matchLabels: { app.kubernetes.io/name: prometheus } } }";
    assert!(rules.iter().any(|rule| rule.contains(prometheus)), "{policy}");
    for rule in rules {
        assert!(rule.contains("ports: [{ port: 8082, protocol: TCP }]"), "{rule}");
    }
}

#[test]
fn the_back_office_has_session_affinity_and_is_not_scraped() {
    assert!(object("office", "Service").contains("\n  sessionAffinity: ClientIP\n"));
    // The documented Prometheus configuration scrapes every container port named `http`.
    assert!(!object("office", "Deployment").contains("name: http,"));
}
