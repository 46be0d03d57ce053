//! Finds what the cluster already has of a line of a transfer list, so that importing a file again adds nothing twice.

use std::collections::BTreeMap;

use holdfast_files::columns::{TransferKind, TransferLine};
use holdfast_files::message::{Message, codes};
use holdfast_files::money;
use holdfast_sdk::api::time;
use holdfast_sdk::api::{ErrorCode, Movement, Record, Transfer};
use holdfast_sdk::model::{ReasonCode, TransferId, is_same_name, name_key, spelling_key};
use holdfast_sdk::{Client, Error, MovementQuery, TransferQuery};

use crate::cluster::transfers;

/// The booking status of a line.
pub enum Booking {
    None,
    /// It is booked as the file states it.
    Same,
    /// It is booked with this other quantity.
    Other(u64),
    /// Its transfer is not what the line states. The text says why, and what to do.
    Conflict(Message),
}

/// Looks for `line`, which gets the ID `id` if it is a transfer. Unless the caller `sees_costs`, a booked cost may be hidden.
pub async fn find(
    client: &Client,
    kind: TransferKind,
    line: &TransferLine,
    id: TransferId,
    sees_costs: bool,
) -> Result<Booking, Error> {
    let of_qty = |qty: u64| if qty == line.qty.get() { Booking::Same } else { Booking::Other(qty) };
    if line.to.is_none() {
        return Ok(returned_qty(client, line).await?.map_or(Booking::None, of_qty));
    }
    let transfer = match client.get_transfer(id).await {
        Err(error) if error.code() == Some(ErrorCode::UnknownTransfer) => {
            under_another_id(client, line).await?
        }
        found => Some(found?),
    };
    let Some(transfer) = transfer else { return Ok(Booking::None) };
    Ok(match conflict(kind, line, &transfer, sees_costs) {
        Some(reason) => Booking::Conflict(reason),
        // An export states what was still in transit.
        None if line.id.is_some() => Booking::Same,
        // A request may have been shipped in part.
        None => {
            of_qty(transfer.requested_qty.filter(|_| kind == TransferKind::Requests).unwrap_or(transfer.qty))
        }
    })
}

fn conflict(kind: TransferKind, line: &TransferLine, booked: &Transfer, sees_costs: bool) -> Option<Message> {
    let suppliers = line.supplier.as_ref().zip(booked.supplier.as_ref());
    // A workbook's times have no milliseconds, and its midnight is read as a date, which means 23:59.
    let is_redated = || {
        let known = booked.expected_at.as_deref().and_then(time::parse).map(|at| at.0 / 1000);
        let is_known =
            |second: i64| known == Some(second) || (line.id.is_some() && known == Some(second - 86_340));
        line.expected_at.is_some_and(|at| !is_known(at.0 / 1000))
    };
    let has_other_cost = line.cost.is_some_and(|stated| {
        booked.cost.clone().map_or(sees_costs, |known| !money::is_same_cost(stated, known.into()))
    });
    Some(match booked.status.as_str() {
        "CANCELLED" => codes::booked_and_cancelled(),
        "REQUESTED" if kind == TransferKind::Shipments => codes::booked_as_request(),
        _ if suppliers.is_some_and(|(stated, known)| !is_same_name(stated.as_str(), known)) => {
            codes::booked_for_other_supplier()
        }
        "SHIPPED" if is_redated() => codes::booked_for_other_date(),
        "SHIPPED" if has_other_cost && booked.qty == line.qty.get() => codes::booked_at_other_cost(),
        _ => return None,
    })
}

/// Finds the line in its document, which a plan or a person may have entered already, with its reference spelled differently.
async fn under_another_id(client: &Client, line: &TransferLine) -> Result<Option<Transfer>, Error> {
    if line.id.is_some() {
        return Ok(None);
    }
    let mut query = TransferQuery::default();
    (query.from_store_id, query.to_store_id) = (line.from.clone(), line.to.clone());
    query.item_id = Some(line.item.clone());
    query.with_reference = true;
    let found = [transfers::requests(client, query.clone()).await?, transfers::all(client, query).await?];
    let is_line = |it: &Transfer| {
        let suppliers = line.supplier.as_ref().zip(it.supplier.as_ref());
        it.status != "CANCELLED"
            && it.from_store_id.is_empty() == line.from.is_none()
            && suppliers.is_none_or(|(stated, known)| may_be_same_supplier(stated.as_str(), known))
            && line.reference.as_ref().is_none_or(|stated| {
                is_same_text(stated.as_str(), it.reference.as_deref().unwrap_or_default())
            })
    };
    if let Some(listed) = found.into_iter().flatten().find(is_line) {
        return Ok(Some(listed));
    }
    Ok(announced_deliveries(client, line).await?.into_iter().find(is_line))
}

fn is_same_text(one: &str, other: &str) -> bool {
    name_spelling(one) == name_spelling(other)
}

fn name_spelling(text: &str) -> String {
    spelling_key(&name_key(text))
}

/// One name may have a legal form that the other lacks.
fn may_be_same_supplier(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(name_spelling);
    one.contains(&other) || other.contains(&one)
}

/// The deliveries that the ledger has under the line's exact reference. Unlike the list, it includes archived ones.
async fn announced_deliveries(client: &Client, line: &TransferLine) -> Result<Vec<Transfer>, Error> {
    let mut found = Vec::new();
    if line.from.is_some() || line.reference.is_none() {
        return Ok(found);
    }
    let mut query = MovementQuery::default();
    query.store_id.clone_from(&line.to);
    query.item_id = Some(line.item.clone());
    query.reference.clone_from(&line.reference);
    let mut ids = Vec::<TransferId>::new();
    for_each(client, query, |movement| {
        ids.extend(movement.transfer_id.as_ref().and_then(|id| id.parse::<TransferId>().ok()));
    })
    .await?;
    ids.dedup();
    for id in ids {
        match client.get_transfer(id).await {
            Err(error) if error.code() == Some(ErrorCode::UnknownTransfer) => {}
            transfer => found.push(transfer?),
        }
    }
    Ok(found)
}

/// Returns the units that went back to the supplier under the line's reference, unless all of that has been reversed.
async fn returned_qty(client: &Client, line: &TransferLine) -> Result<Option<u64>, Error> {
    let mut query = MovementQuery::default();
    (query.store_id, query.item_id) = (line.from.clone(), Some(line.item.clone()));
    query.reference.clone_from(&line.reference);
    let mut returns: BTreeMap<u64, u64> = BTreeMap::new();
    for_each(client, query.clone(), |movement| {
        if movement.reason.as_deref().and_then(ReasonCode::of_reason) == Some(ReasonCode::SupplierReturn)
            && movement.goods_moved() < 0
        {
            returns.insert(movement.seq, movement.goods_moved().unsigned_abs());
        }
    })
    .await?;
    if let Some(&first) = returns.keys().next() {
        // A reversal has a reference of its own.
        (query.reference, query.after) = (None, Some(first));
        for_each(client, query, |movement| _ = movement.reverses_seq.and_then(|seq| returns.remove(&seq)))
            .await?;
    }
    Ok(returns.into_values().reduce(u64::saturating_add))
}

async fn for_each(
    client: &Client,
    mut query: MovementQuery,
    mut visit: impl FnMut(&Movement),
) -> Result<(), Error> {
    loop {
        let page = match client.find_movements(&query).await {
            Err(error) if error.code() == Some(ErrorCode::UnknownItem) => return Ok(()),
            page => page?,
        };
        for record in &page.movements {
            if let Record::Movement(movement) = record {
                visit(movement);
            }
        }
        query.after = page.next;
        if query.after.is_none() {
            return Ok(());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_supplier_is_recognised_with_or_without_its_legal_form() {
        assert!(may_be_same_supplier("Peña S.L.", "PENA") && !may_be_same_supplier("Uno", "Dos"));
    }
}
