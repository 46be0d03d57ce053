//! The dashboard, in a real browser.

mod device;
mod operator;
mod screens;
mod store_day;
mod store_page;
mod store_phone;
mod tasks;
