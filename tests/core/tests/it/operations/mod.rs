//! Backup, restore and the health checks.

mod backup;
mod health;
