//! Independent checks of the state machine, shared by the model's tests, the simulation and the end-to-end tests.
//!
//! [`naive`] is a reference model, [`sequence`] generates commands for it, and [`invariants`] must hold after every entry.
//! [`shop`] simulates physical shelves, and so knows the right balance without using any of Holdfast's rules.
//! [`commands`] draws every command, and checks what needs no reference model.
//! [`stories`] delivers a few true reports in every order. [`mixed`] compares a leader, a follower and a restored state.

#![allow(missing_docs, reason = "only this repository's tests use the crate")]

pub mod commands;
pub mod invariants;
pub mod leader;
pub mod mixed;
pub mod naive;
pub mod sequence;
pub mod shop;
pub mod stories;
