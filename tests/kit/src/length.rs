//! Chooses between the short form of a test and its full length.

/// Returns `full` if `HOLDFAST_FULL=1` is set, as it is under `scripts/test --full`, and otherwise `short`.
///
/// A test that has no short form belongs in a module named `full_length`, which only `--full` runs.
#[must_use]
pub fn by_length<T>(short: T, full: T) -> T {
    if std::env::var_os("HOLDFAST_FULL").is_some_and(|value| value == "1") { full } else { short }
}
