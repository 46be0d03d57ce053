//! Reads what Holdfast has booked at the end of a story, and compares it with the truth.

use std::collections::BTreeSet;

use holdfast_model::{History, HoldView, ItemId, OrderView, StoreId, TransferView};

use super::requests::{BLOCK, MERGED_ITEM, ORDER, ORDER_HOLD, item_id, store_id, transfer_id};
use super::story::{Act, Figure, Figures, Label, SHELVES, Shelf, Story, TRANSFERS};
use crate::commands::parsed;

/// The documents, without what records their arrival: sequence numbers, versions, commit times and the order of lists.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct Documents {
    order: Option<OrderView>,
    /// The id of each fulfillment and return, and the store that took a return. Their lines are figures.
    parts: BTreeSet<(String, Option<StoreId>)>,
    refunds: usize,
    transfers: Vec<TransferView>,
    block: Option<HoldView>,
}

#[derive(Clone, Default)]
pub struct Books {
    figures: Figures,
    documents: Documents,
    notices: u64,
}

fn shelf_of(store: &StoreId, item: &ItemId) -> Shelf {
    (usize::from(*store == store_id(1)), usize::from(*item == item_id(Label::Item(1))))
}

/// A document that had ended before the merge still shows the old id.
fn unmerge(item: &mut ItemId) {
    if item.as_str() == MERGED_ITEM {
        *item = item_id(Label::Item(0));
    }
}

impl Books {
    pub fn read(state: &History<'_>, story: &Story) -> Self {
        let mut books = Self { notices: state.stats().dead_letters, ..Self::default() };
        for shelf in SHELVES {
            let item = if story.has_merge() && shelf.1 == 0 {
                parsed(MERGED_ITEM)
            } else {
                item_id(Label::Item(shelf.1))
            };
            let row = state.row(&store_id(shelf.0), &item).expect("the row was created");
            books.figures.add(&[Figure::OnHand(shelf)], row.on_hand());
            books.figures.add(&[Figure::Available(shelf)], row.available);
            books.figures.add(&[Figure::Wasted(shelf)], -row.adjusted);
            books.add(Figure::Committed(shelf), row.detail.committed);
            books.add(Figure::Blocked(shelf), row.detail.blocked);
            books.add(Figure::Incoming(shelf), row.detail.incoming);
            books.add(Figure::Sold(shelf), row.sold);
            books.add(Figure::Received(shelf), row.received);
            books.add(Figure::TransferredIn(shelf), row.transferred_in);
            books.add(Figure::TransferredOut(shelf), row.transferred_out);
        }
        if story.has_merge() {
            books.figures.drop_merged_totals();
        }
        for transfer in 0..TRANSFERS {
            let Some(mut view) = state.transfer(transfer_id(transfer)) else { continue };
            books.add(Figure::InTransit(transfer), view.in_transit());
            if let Some(goods) = &mut view.detail.blocked {
                // This id derives from a sequence number.
                goods.arrived_in = None;
            }
            view.detail.tagged.version = None;
            unmerge(&mut view.item);
            for reported in &mut view.detail.tagged.reported {
                unmerge(&mut reported.row.item);
            }
            books.documents.transfers.push(view);
        }
        if let Some(mut block) = state.hold(BLOCK) {
            unmerge(&mut block.lines[0].row.item);
            books.add(Figure::InBlock, block.lines[0].reserved);
            books.documents.block = Some(block);
        }
        if let Some(mut order) = state.order(ORDER) {
            if story.acts.iter().any(|act| matches!(act, Act::Substitute { .. })) {
                // The id of the new hold derives from a sequence number.
                order.hold.hold = ORDER_HOLD;
                order.hold.lines.sort_by_key(|line| shelf_of(&line.row.store, &line.row.item));
            }
            books.add_order(order);
        }
        books
    }

    fn add(&mut self, figure: Figure, units: u64) {
        self.figures.add(&[figure], units.cast_signed());
    }

    fn add_order(&mut self, mut order: OrderView) {
        for line in &mut order.hold.lines {
            unmerge(&mut line.row.item);
            self.add(Figure::OpenOnOrder(shelf_of(&line.row.store, &line.row.item)), line.reserved);
        }
        let detail = order.detail.take().unwrap_or_default();
        let fulfillments = detail.fulfillments.into_iter().map(|it| (it.id.to_string(), None, it.lines));
        for (id, to, lines) in
            fulfillments.chain(detail.returns.into_iter().map(|it| (it.id.to_string(), it.to, it.lines)))
        {
            let figure = if to.is_some() { Figure::Returned } else { Figure::Fulfilled };
            for line in lines {
                self.add(
                    figure(id.parse().unwrap_or(usize::MAX), shelf_of(&line.store, &line.item)),
                    line.qty.get(),
                );
            }
            self.documents.parts.insert((id, to));
        }
        (self.documents.order, self.documents.refunds) = (Some(order), detail.refunds.len());
    }

    pub fn check(&self, truth: &Figures, in_true_order: &Self) -> Result<(), String> {
        let mut figures = truth.0.keys().chain(self.figures.0.keys());
        if let Some(&wrong) = figures.find(|&&it| self.figures.get(it) != truth.get(it)) {
            return Err(format!(
                "{wrong:?} is booked as {}, and is {}",
                self.figures.get(wrong),
                truth.get(wrong)
            ));
        }
        if self.documents != in_true_order.documents {
            return Err(format!("{:?}\n  in the true order: {:?}", self.documents, in_true_order.documents));
        }
        if self.notices == 0 { Ok(()) } else { Err("a notice stays open".to_owned()) }
    }
}
