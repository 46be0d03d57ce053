//! Integration tests of the HTTP listener on real sockets.

mod common;
mod connections;
mod fast_path;
