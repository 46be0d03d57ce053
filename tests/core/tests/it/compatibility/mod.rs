//! Checks that this build opens the stored data of every release whole. `tests/fixtures/README.md` describes the fixtures.

mod devices;
mod faults;
mod stored_data;
mod unclamped_retries;
mod webhooks;
mod write_back;
