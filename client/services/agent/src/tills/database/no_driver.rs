//! Stands for the drivers of PostgreSQL and MySQL in a build without them. Its settings are always refused, so its types have no values.

use std::path::PathBuf;

use super::password::Password;
use crate::tills::mapping::Fields;

pub(super) const PERMISSION_WARNINGS: &str = "";

#[derive(Debug, Clone)]
pub enum Settings {}

impl Settings {
    pub fn new(_: &str, _: Option<Password>, _: Option<PathBuf>) -> Result<Self, String> {
        Err("a PostgreSQL or MySQL source needs the Cargo feature `till-databases`, which this build lacks; install Holdfast with its default features".to_owned())
    }

    pub(super) async fn connect(&self) -> Result<Connection, String> {
        match *self {}
    }
}

pub(super) enum Connection {}

impl Connection {
    pub async fn select(&self, _: &str) -> Result<Vec<Fields>, String> {
        match *self {}
    }

    pub async fn write(&self, _: &str, _: &Fields) -> Result<bool, String> {
        match *self {}
    }

    pub async fn write_changes(&self, _: &str, _: &Fields, _: &str) -> Result<Option<Vec<Fields>>, String> {
        match *self {}
    }

    pub async fn explain(&self, _: &str) -> Result<Vec<String>, String> {
        match *self {}
    }
}

pub(super) const fn is_full_scan(_: &str) -> bool {
    false
}
