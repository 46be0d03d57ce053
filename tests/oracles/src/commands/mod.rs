//! One seeded generator of every command, action and option, and the checks that must hold after any entry.
//!
//! There is no reference model here. [`Generator`] draws requests from the current state,
//! [`Checker`] examines an applied entry, [`Run`] plays the leader between the two, and [`search`] runs many seeds.

mod archive;
mod checks;
mod draw;
mod generator;
mod kind;
mod recording;
mod run;
mod search;

pub use archive::Archive;
pub use checks::{Checker, Failure, check_encodings, check_replayed, is_stored, variant_of};
pub use draw::{ITEMS, parsed};
pub use generator::{Generator, attach_lookups, keyless};
pub use kind::Kind;
pub use recording::Recording;
pub use run::{Rules, Run};
pub use search::{Summary, search};
