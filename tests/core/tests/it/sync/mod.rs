//! The sync service: its view, store events and webhooks.

mod basics;
