//! The back office.

mod decisions;
mod desk;
mod downloads;
mod files;
mod goods;
mod layout;
mod mistakes;
mod month_end;
mod new_chain;
mod nginx;
mod payments;
mod repeats;
mod sample;
mod sign_in;
mod twelve_jobs;
mod unpaid;
