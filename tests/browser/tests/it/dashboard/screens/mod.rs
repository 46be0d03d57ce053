//! What the store view shows.

mod languages;
mod navigation;
mod pick_list;
