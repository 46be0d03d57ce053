//! The write path, which the handlers of all write requests share. `pipeline` has its steps in order, and `leader` gets a request to
//! the leader. The other modules are single steps.

mod admin;
mod background;
mod cost_dates;
mod count_lookup;
mod dead_letter_share;
mod extreme_values;
pub mod idempotency;
mod leader;
mod lots;
mod period_bounds;
mod period_closing;
mod pipeline;
mod request;
mod reserved_store;
mod retention_floor;
mod stocktake_posting;
mod version_gate;
mod withheld;

pub use background::BackgroundTurn;
pub use count_lookup::read_in_turns;
pub use idempotency::keyed;
pub use leader::{Attempt, administer, on_leader};
pub use lots::{Reviewed, block_lots, carry_lots, today, with_lots};
pub use period_closing::close_periods;
pub use pipeline::{execute, execute_async, serve};
pub use request::{BufferedRequest, is_octets, path_ids};
pub use stocktake_posting::post_stocktakes;
