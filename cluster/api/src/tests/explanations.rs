//! A refusal is explained by the state that refused it.

use holdfast_model::{
    ClusterTime, Command, Entry, Inventory, ItemId, MODEL_VERSION, Quantity, Request, StoreId,
};
use serde_json::json;

use crate::writes::{CREATE_SKU, RESERVE, RESUME_SALE, STOP_SALE};
use crate::{NewRow, Problem, Reserve, Retire};

fn entry(commands: impl IntoIterator<Item = Command>) -> Entry {
    let request = |mut command: Command| {
        command.assign_ids(uuid::Uuid::max);
        Request { command, key: None, actor: None }
    };
    Entry {
        stamp: ClusterTime(1),
        utc_offset_ms: None,
        requests: commands.into_iter().map(request).collect(),
    }
}

#[test]
fn a_refusal_names_its_stop_sale_although_the_same_entry_ends_it() {
    let (store, item): (StoreId, ItemId) = ("S1".parse().unwrap(), "A".parse().unwrap());
    let mut leader = Inventory::default();
    let prepared = leader.apply(&entry([
        Command::RaiseModelVersion { to: MODEL_VERSION },
        (CREATE_SKU.command)(NewRow::new(store.clone(), item.clone(), 5), ()).unwrap(),
        (STOP_SALE.command)(serde_json::from_value(json!({"reason": "recall"})).unwrap(), item.clone())
            .unwrap(),
    ]));
    assert!(prepared.replies.iter().all(|reply| reply.result.is_ok()), "{prepared:?}");
    let reserve = |qty| {
        (RESERVE.command)(Reserve::new(Quantity::new(qty).unwrap()), (store.clone(), item.clone())).unwrap()
    };
    assert_eq!(leader.apply_unasked(&entry([reserve(1)])).explanations, []);

    let resume = (RESUME_SALE.command)(Retire {}, item.clone()).unwrap();
    let applied = leader.apply(&entry([reserve(1), resume, reserve(6)]));

    assert!(leader.stop_sale(&item).is_none() && applied.replies[2].result.is_err());
    let [(0, explanation)] = &applied.explanations[..] else {
        panic!("only the first has a cause: {applied:?}")
    };
    let problem = Problem::explained(applied.replies[0].result.as_ref().unwrap_err(), Some(explanation));
    assert_eq!(problem.more["cause"], "SALE_STOPPED");
    assert!(problem.detail.ends_with("the sale of A is stopped: recall"), "{}", problem.detail);
}
