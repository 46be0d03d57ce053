//! The simulated shelves and documents. They see only what really happens, in the order in which it happens.

use super::story::Figure::{
    Available, Blocked, Committed, Fulfilled, InBlock, InTransit, Incoming, OnHand, OpenOnOrder, Received,
    Returned, Sold, TransferredIn, TransferredOut, Wasted,
};
use super::story::{
    Act, Catalog, DESTINATION, Figures, Flow, Label, SHELVES, SOURCE, Sender, Shelf, TRANSFERS,
};

#[derive(Clone, Default)]
struct Order {
    is_deferred: bool,
    is_paid: bool,
    /// Whether the buyer may collect the goods.
    is_released: bool,
    kit: Option<[i64; 2]>,
    /// By store and item.
    to_collect: [[i64; 2]; 2],
    with_buyer: [[i64; 2]; 2],
    /// The collected units that have passed only the till, or, if negative, only the staff.
    only_rung_up: [[i64; 2]; 2],
    has_substitute: bool,
}

#[derive(Clone)]
pub struct Shop {
    pub figures: Figures,
    pub catalog: Catalog,
    order: Option<Order>,
    senders: [Option<Sender>; TRANSFERS],
    has_block: bool,
}

fn require(condition: bool) -> Option<()> {
    condition.then_some(())
}

impl Shop {
    pub fn new(opening: i64, catalog: Catalog) -> Self {
        let mut figures = Figures::default();
        for shelf in SHELVES {
            figures.add(&[OnHand(shelf), Available(shelf)], opening);
        }
        Self { figures, catalog, order: None, senders: [None; TRANSFERS], has_block: false }
    }

    /// The shop after an act, or `None` if the act is impossible.
    pub fn after(&self, report: usize, act: &Act) -> Option<Self> {
        let mut next = self.clone();
        next.perform(report, act)?;
        next.figures.0.values().all(|&units| units >= 0).then_some(next)
    }

    fn perform(&mut self, report: usize, act: &Act) -> Option<()> {
        match *act {
            Act::Place { ref lines, is_deferred } => {
                let mut order = Order { is_deferred, ..Order::default() };
                for &(store, label, qty) in lines {
                    order.kit = order.kit.or((label == Label::Kit).then_some(self.catalog.kit));
                    for (item, per) in self.contents(label, order.kit)? {
                        order.to_collect[store][item] += per * qty;
                        self.figures.add(&[OpenOnOrder((store, item))], per * qty);
                        self.figures.add(&[Available((store, item))], -per * qty);
                    }
                }
                require(self.order.replace(order).is_none())?;
            }
            Act::Pay { .. } => {
                self.order.as_mut().filter(|order| !order.is_paid)?.is_paid = true;
                self.release_order();
            }
            Act::Commit => {
                self.order.as_ref().filter(|order| order.is_deferred && !order.is_released)?;
                self.release_order();
            }
            Act::Ship { transfer, sender, qty } => {
                require(self.senders[transfer].replace(sender).is_none())?;
                self.figures.add(&[InTransit(transfer)], qty);
                let (more, fewer): (&[_], &[_]) = match sender {
                    Sender::Supplier => (&[Incoming(DESTINATION)], &[]),
                    Sender::Store => (
                        &[Incoming(DESTINATION), TransferredOut(SOURCE)],
                        &[OnHand(SOURCE), Available(SOURCE)],
                    ),
                    Sender::Block => (&[TransferredOut(SOURCE)], &[OnHand(SOURCE), Blocked(SOURCE), InBlock]),
                };
                self.figures.add(more, qty);
                self.figures.add(fewer, -qty);
            }
            Act::Block { qty } => {
                require(!std::mem::replace(&mut self.has_block, true))?;
                self.figures.add(&[Blocked(SOURCE), InBlock], qty);
                self.figures.add(&[Available(SOURCE)], -qty);
            }
            Act::Move { flow, store, ref goods } => {
                let is_ordered = matches!(flow, Flow::HandOver | Flow::RingUp | Flow::Return);
                let kit = if is_ordered { self.order.as_ref()?.kit } else { Some(self.catalog.kit) };
                for &(label, qty) in goods {
                    for (item, per) in self.contents(label, kit)? {
                        self.move_goods(report, flow, (store, item), per * qty)?;
                    }
                }
            }
            Act::Count { shelf, units } => {
                // An immediate order's goods are off the books but on the shelf until they are collected, so no count is right then.
                let prepaid = self.order.as_ref().filter(|order| order.is_paid && !order.is_deferred);
                require(prepaid.is_none_or(|order| order.to_collect[shelf.0][shelf.1] == 0))?;
                self.figures.add(&[OnHand(shelf), Available(shelf)], units - self.figures.get(OnHand(shelf)));
            }
            Act::Substitute { ordered, item, packed } => {
                let order = self
                    .order
                    .as_mut()
                    .filter(|it| it.is_released && it.is_deferred && !it.has_substitute)?;
                let is_whole_line = ordered == order.to_collect[0][0] && order.with_buyer[0][0] == 0;
                require(order.kit.is_none() && (item != 0 || (is_whole_line && packed != ordered)))?;
                order.has_substitute = true;
                for (item, units) in [(0, -ordered), (item, packed)] {
                    order.to_collect[0][item] += units;
                    self.figures.add(&[OpenOnOrder((0, item)), Committed((0, item))], units);
                    self.figures.add(&[Available((0, item))], -units);
                }
            }
            Act::Merge | Act::Void { .. } => {}
        }
        Some(())
    }

    fn contents(&self, label: Label, kit: Option<[i64; 2]>) -> Option<Vec<(usize, i64)>> {
        Some(match label {
            Label::Item(item) => vec![(item, 1)],
            Label::Case => vec![self.catalog.case],
            Label::Kit => kit?.into_iter().enumerate().filter(|&(_, per)| per > 0).collect(),
        })
    }

    fn release_order(&mut self) {
        let Some(order) = self.order.as_mut().filter(|order| !order.is_released) else { return };
        order.is_released = true;
        for shelf in SHELVES {
            let units = order.to_collect[shelf.0][shelf.1];
            if order.is_deferred {
                self.figures.add(&[Committed(shelf)], units);
            } else {
                self.figures.add(&[Sold(shelf)], units);
                self.figures.add(&[OnHand(shelf), OpenOnOrder(shelf)], -units);
            }
        }
    }

    fn move_goods(
        &mut self,
        report: usize,
        flow: Flow,
        shelf @ (store, item): Shelf,
        mut units: i64,
    ) -> Option<()> {
        let (on_hand, available) = (OnHand(shelf), Available(shelf));
        let (more, fewer) = match flow {
            Flow::Sale => (vec![Sold(shelf)], vec![on_hand, available]),
            Flow::Waste { is_blocked: false } => (vec![Wasted(shelf)], vec![on_hand, available]),
            Flow::Waste { is_blocked: true } => {
                require(shelf == SOURCE)?;
                (vec![Wasted(shelf)], vec![on_hand, Blocked(shelf), InBlock])
            }
            Flow::HandOver | Flow::RingUp => {
                let order = self.order.as_mut().filter(|it| it.is_released)?;
                // The buyer first shows the units that have passed only the other counter. Those are off the shelf already.
                let direction = if flow == Flow::RingUp { 1 } else { -1 };
                let carried = (-direction * order.only_rung_up[store][item]).clamp(0, units);
                order.only_rung_up[store][item] += direction * units;
                units -= carried;
                require(order.to_collect[store][item] >= units)?;
                order.to_collect[store][item] -= units;
                order.with_buyer[store][item] += units;
                if !order.is_deferred {
                    return Some(());
                }
                (
                    vec![Sold(shelf), Fulfilled(report, shelf)],
                    vec![on_hand, Committed(shelf), OpenOnOrder(shelf)],
                )
            }
            Flow::Return => {
                let order = self.order.as_mut()?;
                // An immediate order records no fulfillments, so it cannot tell which store's goods were collected.
                require(order.is_deferred || order.to_collect[store][item] == 0)?;
                // The buyer brings a store its own goods first.
                let own = units.min(order.with_buyer[store][item]);
                for (origin, units) in [(store, own), (1 - store, units - own)] {
                    require(order.with_buyer[origin][item] >= units)?;
                    order.with_buyer[origin][item] -= units;
                    self.figures.add(&[Returned(report, (origin, item))], units);
                }
                (vec![Received(shelf), on_hand, available], Vec::new())
            }
            Flow::Receipt { transfer, by_reference } => {
                require(shelf == DESTINATION)?;
                let expected = vec![InTransit(transfer), Incoming(shelf)];
                match self.senders[transfer] {
                    Some(Sender::Supplier) => (vec![Received(shelf), on_hand, available], expected),
                    Some(Sender::Store) => (vec![TransferredIn(shelf), on_hand, available], expected),
                    Some(Sender::Block) => {
                        (vec![TransferredIn(shelf), on_hand, Blocked(shelf)], vec![InTransit(transfer)])
                    }
                    // Unannounced goods, whose reference a later shipment may reuse. No supplier has that reference.
                    None if by_reference && transfer == 1 => {
                        (vec![Received(shelf), on_hand, available], Vec::new())
                    }
                    None => return None,
                }
            }
        };
        self.figures.add(&more, units);
        self.figures.add(&fewer, -units);
        Some(())
    }
}
