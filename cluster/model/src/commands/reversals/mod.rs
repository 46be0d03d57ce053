//! Takes movements back, and keeps what a store event has booked so that it can be booked again. Pairing, voids and the reversal
//! command build on this.

pub mod documents;
mod merged_rows;
mod occurrence;
mod prepaid;
pub mod reopening;
pub mod reversal;
pub mod tracking;
