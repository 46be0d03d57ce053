//! The data that earlier releases have stored in a browser.

mod cached_page;
mod devices;
mod released_page;
