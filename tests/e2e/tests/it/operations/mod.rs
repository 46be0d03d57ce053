//! Installation, deployment, backups and monitoring.

pub mod backups;
pub mod cluster_script;
pub mod diagnostics;
pub mod kubernetes;
pub mod losing_a_site;
pub mod metrics;
pub mod ownership;
pub mod packaging;
pub mod setting_files;
pub mod setup_directory;
pub mod setup_page;
pub mod systemd;
pub mod test_report;
pub mod traces;
