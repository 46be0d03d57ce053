//! Backup and restore.

mod backup;
