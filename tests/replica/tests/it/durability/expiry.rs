//! Tests that an idle cluster indexes holds (stock reservations) ahead of time when many of them are about to expire at once.

use std::time::Duration;

use holdfast_model::{Command, HoldId, Inventory, ItemId, Line, Quantity, Request, StoreId};
use tokio::time::sleep;
use uuid::Uuid;

use super::create;
use super::wired::{Cluster, LONG_TIMEOUT, NetworkState, run_in_virtual_time, wait_until};

/// With this many holds, the inventory starts indexing them by stock row 160 ms before they expire.
const HOLDS: u64 = 8000;
const TTL_MS: u64 = 5000;

fn reserve(number: u64) -> Request {
    let (store, item) = (StoreId::new("S1").unwrap(), ItemId::new(format!("ITEM-{HOLDS}")).unwrap());
    let command = Command::Reserve {
        hold: HoldId::from_uuid(Uuid::from_u128(number.into())),
        lines: vec![Line { store, item, qty: Quantity::new(1).unwrap() }],
        ttl_ms: Some(TTL_MS),
        allow_partial: false,
        owner: None,
    };
    Request { command, key: None, actor: None }
}

fn is_ready(inventory: &Inventory) -> bool {
    inventory.next_tick() == inventory.next_deadline()
}

#[test]
fn idle_and_restored_members_index_a_mass_expiry_before_its_deadline() {
    run_in_virtual_time(async {
        let cluster = Cluster::start(&Default::default(), 0, NetworkState::default()).await;
        let leader = &cluster.members[cluster.leader().await];
        let mut requests = [create(HOLDS)].into_iter().chain((1..=HOLDS).map(reserve)).collect();
        leader.submit(&mut requests, LONG_TIMEOUT).await.unwrap();
        assert!(!leader.read(is_ready));

        sleep(Duration::from_millis(TTL_MS - 20)).await;
        for member in &cluster.members {
            assert!(member.read(|inventory| Some(inventory.now()) < inventory.next_deadline()));
            assert!(member.read(is_ready));
        }
        assert!(is_ready(&Inventory::restore(leader.read(Inventory::freeze).chunks()).unwrap()));
        wait_until("every hold has expired", || leader.read(Inventory::next_tick).is_none()).await;
    });
}
