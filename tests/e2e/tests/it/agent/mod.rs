//! The store agent's sources, its write-back and its disk.

mod connections;
mod databases;
mod disk;
mod exports;
mod folders;
mod lots;
mod migration;
mod misspelt_store;
mod off_sale;
mod presets;
mod reconciliation;
mod seeded_till;
mod trial;
mod unused_columns;
mod write_back;
