//! The operator's panels.

mod cluster_view;
mod devices;
mod heartbeats;
mod lists;
mod lookup;
mod redraw;
mod report;
mod session;
mod unicode_ids;
