//! The data that earlier releases have stored in a browser.

mod devices;
