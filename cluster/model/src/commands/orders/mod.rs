//! The commands that place, change, pick and cancel an order. Each updates the order and its hold together.
//!
//! An order's units are *open* while its hold reserves them. A *deferred* order keeps them open after payment, until each is fulfilled
//! or cancelled. An *immediate* order sells them at payment. *Rerouting* moves units that a store lacks to other stores of the order's
//! group. [`super::refunds`] defines the terms for money.

mod basket;
pub mod cancel;
pub mod cancellation;
pub mod edit;
pub mod extend;
pub mod fulfillment;
mod lines;
pub mod pick;
pub mod place;
mod queue;
pub mod replace_lines;
pub mod reroute;
pub mod returns;
mod sold_units;
mod substitutes;
pub mod supply;
