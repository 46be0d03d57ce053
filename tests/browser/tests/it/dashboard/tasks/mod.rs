//! How staff change stock in the store view.

mod corrections;
mod goods;
mod lots;
mod mistakes;
mod orders;
mod recalls;
mod scans;
mod sheets;
mod shelves;
mod stocktakes;
mod transfers;
mod weights;
