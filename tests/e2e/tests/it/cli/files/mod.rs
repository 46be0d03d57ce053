//! Importing and exporting files, and undoing an import.

mod edited_exports;
pub mod export_columns;
pub mod import_absent;
pub mod import_catalog;
pub mod import_details;
pub mod import_export;
pub mod import_items;
mod import_units;
mod lots;
mod meaning;
mod off_sale;
mod renamed_items;
mod round_trip;
mod stores;
pub mod undo;
mod undo_fields;
