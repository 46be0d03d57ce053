//! How staff change stock in the store view.

mod corrections;
mod goods;
mod mistakes;
mod orders;
mod recalls;
mod sheets;
mod shelves;
mod stocktakes;
mod transfers;
mod weights;
