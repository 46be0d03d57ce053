//! Checks the committed log against simulated physical shelves. No unit may be reserved twice, returns may not exceed sales, and no
//! valid request may be refused. Balances, availability and stock signals must match the shelves after every entry.

use std::collections::BTreeMap;

use holdfast_model::{Applied, Command, Entry, Inventory, Request, fingerprint};

use holdfast_oracles::chain::operation::Operation;
use holdfast_oracles::chain::{Shelf, Storefront};
use holdfast_oracles::chain_adapter as adapter;

/// The simulated physical goods, for seeds that run the online-shop workload.
pub struct Shelves {
    pub shelves: Vec<Shelf>,
    pub front: Storefront,
    /// The operation behind each request that a client has sent. Other requests must move no goods.
    sent: BTreeMap<(u64, Option<u128>), Operation>,
}

fn identity(request: &Request) -> (u64, Option<u128>) {
    (fingerprint(&request.command), request.key.map(|key| key.id))
}

impl Shelves {
    pub fn new(shelves: Vec<Shelf>) -> Self {
        Self { front: Storefront::new(&shelves), shelves, sent: BTreeMap::new() }
    }

    /// The requests for one operation or an atomic batch. Their goods move when they are committed.
    pub fn send(&mut self, operations: Vec<Operation>, relies_on_ids: bool) -> Vec<Request> {
        let requests = adapter::requests(&operations, &self.shelves, relies_on_ids);
        let without_marker = &requests[requests.len() - operations.len()..];
        self.sent.extend(without_marker.iter().map(identity).zip(operations));
        requests
    }

    /// Checks the next committed entry, and the state after it.
    pub fn check(&mut self, inventory: &Inventory, entry: &Entry, applied: &Applied) -> Result<(), String> {
        // Skip the check until the stock rows exist. One atomic batch creates all of them.
        if inventory.last_seq().0 == 0 {
            return Ok(());
        }
        adapter::follow(&mut self.front, &self.shelves, &applied.records)?;
        let mut aborted = 0..0;
        for (position, (request, reply)) in entry.requests.iter().zip(&applied.replies).enumerate() {
            if let Command::Atomic { commands } = request.command
                && adapter::is_aborted(reply)
            {
                aborted = position..position + 1 + commands as usize;
            }
            if let Some(operation) = self.sent.get(&identity(request)) {
                let verdict = adapter::verdict(reply, aborted.contains(&position), &self.shelves);
                self.front
                    .settle(&mut self.shelves, operation, &verdict)
                    .map_err(|why| format!("{why}, {reply:?}"))?;
            }
        }
        adapter::check(&self.front, &self.shelves, inventory)
            .map_err(|why| format!("{why}, after {:?}", entry.requests))
    }
}
