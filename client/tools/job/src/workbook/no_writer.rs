//! Takes the place of `writer` in a build without the feature `xlsx`.

use std::path::Path;

use holdfast_api::Problem;

use super::{Cell, malformed};

/// A workbook, of which this build has none.
pub enum Workbook {}

impl Workbook {
    /// # Errors
    /// Always.
    pub fn new(_: &[String], _: &Path) -> Result<Self, Problem> {
        let detail = "a workbook needs the Cargo feature `xlsx`, which this build lacks; install Holdfast with its default features";
        Err(malformed(detail.to_owned()))
    }

    /// Cannot be called.
    pub const fn push(&mut self, _: &[Option<Cell>]) -> Result<(), Problem> {
        match *self {}
    }

    /// Cannot be called.
    pub const fn finish(self) -> Result<Vec<u8>, Problem> {
        match self {}
    }
}
