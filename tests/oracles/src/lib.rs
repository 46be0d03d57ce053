//! Independent checks of the state machine, shared by the model's tests, the simulation and the end-to-end tests.
//!
//! [`naive`] is a reference model, [`sequence`] generates commands for it, and [`invariants`] must hold after every entry. [`chain`],
//! [`floor`] and [`desk`] simulate physical shelves, and so know the right balance without using any of Holdfast's rules.
//! [`commands`] draws every command at any model version, and checks what needs no reference model.
//! [`stories`] delivers a few true reports in every order. [`mixed`] compares a leader, a follower and a restored state.

#![allow(missing_docs, reason = "only this repository's tests use the crate")]

pub mod chain;
pub mod chain_adapter;
pub mod chain_driver;
pub mod commands;
pub mod desk;
pub mod floor;
pub mod invariants;
mod leader;
pub mod mixed;
pub mod naive;
pub mod sequence;
pub mod stories;
