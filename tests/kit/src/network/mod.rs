//! Loopback addresses and the TCP proxy. `link` and `faults` decide when the proxy delivers what it reads.

pub mod faults;
pub mod link;
pub mod proxy;

/// A random address in 127.0.0.0/8. There are 16 million, so tests that run concurrently can all use the default ports.
pub fn own_address() -> String {
    format!("127.{}.{}.{}", fastrand::u8(1..255), fastrand::u8(..), fastrand::u8(1..255))
}
