//! Integration tests of the SDK against scripted nodes on real sockets.

mod absolute_writes;
mod batches_and_pages;
mod fast_path;
mod feed;
mod fulfillment;
mod key_file;
mod leader;
mod retries;
mod scoped_hold;
mod sites;
mod support;
