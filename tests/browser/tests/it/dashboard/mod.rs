//! The dashboard, in a real browser.

pub mod cluster_view;
pub mod heartbeats;
pub mod lookup;
pub mod operator_devices;
pub mod operator_lists;
pub mod operator_report;
pub mod pick_list;
pub mod session;
pub mod store_corrections;
pub mod store_day;
pub mod store_device;
pub mod store_facts;
pub mod store_goods;
pub mod store_languages;
pub mod store_mistakes;
mod store_orders;
pub mod store_page;
pub mod store_phone;
mod store_shelves;
pub mod store_stocktakes;
mod store_sync;
pub mod store_tabs;
pub mod store_tasks;
pub mod store_view;
pub mod store_weights;
pub mod unicode_ids;
