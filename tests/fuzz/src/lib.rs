//! Helpers for fuzzing decoders: strategies that corrupt valid bytes, and a measure of peak memory. Code that parses network or disk
//! input uses them to test that no input causes a panic or exceeds its memory budget.
//!
//! `PROPTEST_CASES` sets the number of cases per test. `scripts/soak fuzz` keeps generating new cases for a given time.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::{Config, FileFailurePersistence};

/// The memory that a decoder may use regardless of the size of its input. It covers buffers, an error message, and the mebibyte that
/// serde preallocates for a list's declared length.
pub const SLACK_BYTES: u64 = (1 << 20) + (64 << 10);

/// The maximum length of an inserted, replaced or removed range, in bytes.
const MAX_PIECE: usize = 40;

/// Boundary values that are likely to expose bugs in the handling of lengths and counts.
const EDGES: [u64; 12] =
    [0, 1, 0x7f, 0x80, 250, 251, 0xff, 0xffff, 0x7fff_ffff, 0xffff_ffff, u64::MAX >> 1, u64::MAX];

/// One mutation of a byte string. Each `Index` is a position in it.
#[derive(Debug, Clone)]
pub enum Edit {
    /// Flips one bit.
    Flip(Index, u8),
    /// Truncates the input.
    Cut(Index),
    /// Deletes a range of the given length.
    Remove(Index, usize),
    /// Inserts bytes.
    Insert(Index, Vec<u8>),
    /// Overwrites bytes.
    Replace(Index, Vec<u8>),
    /// Inserts a copy of a range at another position.
    Repeat(Index, usize, Index),
    /// Overwrites bytes with an integer. The fields are the position, the width in bytes, the value and whether it is big-endian.
    Number(Index, usize, u64, bool),
    /// Adds a small delta to one byte.
    Shift(Index, i8),
}

impl Edit {
    fn apply(&self, bytes: &mut Vec<u8>) {
        let place = |at: &Index, bytes: &Vec<u8>| at.index(bytes.len() + 1);
        match self {
            Self::Flip(at, bit) => change(bytes, at, |byte| byte ^ (1 << (bit % 8))),
            Self::Shift(at, by) => change(bytes, at, |byte| byte.wrapping_add_signed(*by)),
            Self::Cut(at) => bytes.truncate(place(at, bytes)),
            Self::Remove(at, length) => {
                let from = place(at, bytes);
                bytes.drain(from..bytes.len().min(from + length));
            }
            Self::Insert(at, piece) => put(bytes, place(at, bytes), 0, piece),
            Self::Replace(at, piece) => put(bytes, place(at, bytes), piece.len(), piece),
            Self::Repeat(at, length, to) => {
                let from = place(at, bytes);
                let piece = bytes[from..bytes.len().min(from + length)].to_vec();
                put(bytes, place(to, bytes), 0, &piece);
            }
            Self::Number(at, length, number, is_big_endian) => {
                let piece = if *is_big_endian { number.to_be_bytes() } else { number.to_le_bytes() };
                let piece = if *is_big_endian { &piece[8 - length..] } else { &piece[..*length] };
                put(bytes, place(at, bytes), *length, piece);
            }
        }
    }
}

fn change(bytes: &mut [u8], at: &Index, to: impl Fn(u8) -> u8) {
    if !bytes.is_empty() {
        let place = at.index(bytes.len());
        bytes[place] = to(bytes[place]);
    }
}

fn put(bytes: &mut Vec<u8>, from: usize, instead_of: usize, piece: &[u8]) {
    let end = bytes.len().min(from + instead_of);
    bytes.splice(from..end, piece.iter().copied());
}

fn edit() -> impl Strategy<Value = Edit> {
    let at = any::<Index>;
    prop_oneof![
        3 => (at(), 0..8_u8).prop_map(|(at, bit)| Edit::Flip(at, bit)),
        1 => at().prop_map(Edit::Cut),
        2 => (at(), 1..MAX_PIECE).prop_map(|(at, length)| Edit::Remove(at, length)),
        2 => (at(), vec(any::<u8>(), 1..MAX_PIECE)).prop_map(|(at, piece)| Edit::Insert(at, piece)),
        2 => (at(), vec(any::<u8>(), 1..MAX_PIECE)).prop_map(|(at, piece)| Edit::Replace(at, piece)),
        2 => (at(), 1..4 * MAX_PIECE, at()).prop_map(|(at, length, to)| Edit::Repeat(at, length, to)),
        3 => (at(), select(&[1_usize, 2, 4, 8][..]), select(&EDGES[..]), any::<bool>())
            .prop_map(|(at, length, number, big)| Edit::Number(at, length, number, big)),
        2 => (at(), -3..=3_i8).prop_map(|(at, by)| Edit::Shift(at, by)),
    ]
}

/// Generates one to four mutations.
pub fn edits() -> impl Strategy<Value = Vec<Edit>> {
    vec(edit(), 1..=4)
}

/// A copy of `bytes` with `edits` applied.
#[must_use]
pub fn damaged(bytes: &[u8], edits: &[Edit]) -> Vec<u8> {
    let mut bytes = bytes.to_vec();
    edits.iter().for_each(|edit| edit.apply(&mut bytes));
    bytes
}

/// Generates arbitrary bytes, and sometimes an empty input.
pub fn anything() -> impl Strategy<Value = Vec<u8>> {
    prop_oneof![9 => vec(any::<u8>(), 0..300), 1 => Just(Vec::new())]
}

/// The proptest configuration for a fuzz test. It divides the default number of cases, or `PROPTEST_CASES`, by `share`. Failing cases
/// are saved beside the test and run first from then on.
#[must_use]
pub fn cases(share: u32) -> Config {
    let usual = Config::default();
    Config {
        cases: (usual.cases / share).max(1),
        failure_persistence: Some(Box::new(FileFailurePersistence::WithSource("regressions"))),
        ..usual
    }
}

/// Runs `read`, and returns its result and its peak heap usage in bytes.
pub fn peak_bytes<T>(read: impl FnOnce() -> T) -> (T, u64) {
    let mut value = None;
    // A panic that unwinds through `measure` leaks one of its 64 nesting levels. Shrinking a failure would use them all up, and
    // abort the process without the failing input.
    let taken = allocation_counter::measure(|| value = Some(catch_unwind(AssertUnwindSafe(read)))).bytes_max;
    (value.expect("the closure ran").unwrap_or_else(|panic| resume_unwind(panic)), taken)
}

/// Runs `read` on `bytes`, with a memory budget of `factor` times the input's length plus [`SLACK_BYTES`].
///
/// # Panics
/// If the peak heap usage exceeds that budget.
pub fn within<'a, T>(factor: u64, bytes: &'a [u8], read: impl FnOnce(&'a [u8]) -> T) -> T {
    let limit = bytes.len() as u64 * factor + SLACK_BYTES;
    let (value, taken) = peak_bytes(|| read(bytes));
    assert!(taken <= limit, "reading {} bytes used {taken} bytes of memory, over {limit}", bytes.len());
    value
}

#[cfg(test)]
mod tests {
    use super::*;

    proptest! {
        #[test]
        fn edits_apply_to_any_input_with_bounded_growth(bytes in anything(), edits in edits()) {
            let changed = damaged(&bytes, &edits);
            prop_assert!(changed.len() <= (bytes.len() + 4 * MAX_PIECE * 4) * 2);
        }
    }

    #[test]
    fn measuring_still_works_after_many_panics() {
        for _ in 0..100 {
            assert!(catch_unwind(|| peak_bytes::<()>(|| resume_unwind(Box::new(())))).is_err());
        }
        assert_eq!(peak_bytes(|| std::hint::black_box(vec![0_u8; 10]).len()), (10, 10));
    }

    #[test]
    fn exceeding_the_memory_budget_panics() {
        let read = |bytes: usize| move |_: &[u8]| vec![0_u8; bytes].len();
        assert_eq!(within(1, b"x", read(10)), 10);
        let too_much = catch_unwind(|| within(1, b"x", read(2 << 20)));
        assert!(too_much.is_err());
    }
}
