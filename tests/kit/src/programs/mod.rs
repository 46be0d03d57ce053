//! Holdfast's nodes, services and agents as real processes.

pub mod agent;
pub mod cluster;
pub mod node;
pub mod office;
pub mod order;
pub mod program;
pub mod service;
pub mod sync;
