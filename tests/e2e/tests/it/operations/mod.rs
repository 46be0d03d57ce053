//! Installation, deployment, backups and monitoring.

pub mod archive_backup;
pub mod backup;
pub mod cluster_script;
pub mod diagnostics;
pub mod kubernetes;
pub mod metrics;
pub mod packaging;
pub mod setting_files;
pub mod systemd;
pub mod test_report;
pub mod traces;
