//! Checks properties of the systemd units that `systemd-analyze verify` does not.

use std::path::Path;

#[test]
fn every_unit_can_read_its_secrets_and_retries_a_failed_start() {
    for name in ["node@", "order", "sync", "backup"] {
        let path = format!("../../node/packaging/systemd/holdfast-{name}.service");
        let unit = std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap();
        for setting in ["SupplementaryGroups=holdfast", "Restart=on-failure", "StartLimitIntervalSec=0"] {
            assert!(unit.lines().any(|line| line == setting), "{name} lacks {setting}");
        }
        // A process exits with code 2 if its listen address is not assigned yet, so systemd must restart it after that exit code too.
        assert!(!unit.contains("RestartPreventExitStatus"), "{name} gives up on a failed start");
    }
}
