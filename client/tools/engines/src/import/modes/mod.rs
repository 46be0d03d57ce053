//! The ways to apply a file's rows: create the missing ones, count them, or change only their settings.

pub mod agreeing;
pub mod as_of;
pub mod create_mode;
pub mod history;
pub mod set_mode;
pub mod settings_only;
pub mod vacant;
