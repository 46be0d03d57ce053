//! A crate without code, whose dependencies make every build of this workspace resolve the same features.
//!
//! Cargo resolves features for the selected packages only, and compiles a library again for each set of features. `cargo install`
//! selects one program at a time, so all five depend on this crate. `scripts/test` selects it beside the packages of each suite,
//! except in the quick build, which leaves out the default features.
//!
//! `scripts/lib/check-features` names any library that would still be compiled twice. Find the dependency that enables its extra
//! feature with `cargo tree --workspace --edges features --invert LIBRARY`, and add that to this crate's manifest.
