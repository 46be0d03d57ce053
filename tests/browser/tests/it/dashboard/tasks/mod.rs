//! How staff change stock in the store view.

mod corrections;
mod goods;
mod mistakes;
mod orders;
mod sheets;
mod shelves;
mod stocktakes;
mod weights;
