//! The Rust SDK's conformance driver, which `scripts/conformance` runs.
//!
//! It also contains the SDK's examples, so that a test can run them without building and linking each one.

mod driver;
#[path = "../../../../../client/sdk/examples/first_sale.rs"]
mod first_sale;
#[path = "../../../../../client/sdk/examples/follow_feed.rs"]
mod follow_feed;
#[path = "../../../../../client/sdk/examples/fulfillment.rs"]
mod fulfillment;

use std::process::ExitCode;

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let result = match arguments.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        [] => driver::run(),
        ["example", "first_sale"] => first_sale::main(),
        ["example", "follow_feed"] => follow_feed::main(),
        ["example", "fulfillment"] => fulfillment::main(),
        _ => {
            eprintln!("usage: holdfast-conformance [example first_sale|follow_feed|fulfillment]");
            return ExitCode::from(2);
        }
    };
    if let Err(error) = result {
        eprintln!("holdfast-conformance: {error}");
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}
