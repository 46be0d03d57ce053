//! Draws what happens to shelves, quarantine bins, deliveries and the catalog.

use super::{Discipline, StockTopic, Traffic};
use crate::shop::world::ALL_STORES;
use crate::shop::world::act::{Act, DeliveryAct, Flow, Reporting, Shipment};
use crate::shop::world::deliveries::Delivery;
use crate::shop::world::reports::Channel;
use crate::shop::world::units::{CASE, ITEMS, Product, SHELVES, STORES, Units};

impl Traffic {
    pub(super) fn draw_on_stock(&mut self, topic: StockTopic) -> Option<()> {
        let shelf = self.dice.below(SHELVES);
        let qty = self.dice.between(1, 4);
        let has_goods = self.shop.has_goods(Units::on(shelf, qty));
        match topic {
            StockTopic::Till => match self.dice.below(7) {
                0 => self.report_move(Flow::Delivery, shelf, 3 * qty),
                1 => self.report_move(Flow::WalkInReturn, shelf, qty),
                _ => self.report_move(Flow::Sale, shelf, qty),
            },
            StockTopic::BackRoom => {
                let flow = *self.dice.choose(&[Flow::KitSale, Flow::Waste, Flow::Found, Flow::Lost])?;
                self.report_move(flow, shelf, qty)
            }
            StockTopic::Scan if self.dice.one_in(3) => {
                self.request(self.movement(Flow::KitSale, shelf, 1)?)
            }
            StockTopic::Scan => self.request(self.movement(Flow::Sale, shelf, CASE)?),
            StockTopic::Adjust => {
                self.request(self.movement(*self.dice.choose(&[Flow::Found, Flow::Lost])?, shelf, qty)?)
            }
            StockTopic::CountedDelivery => {
                self.request(Act::Move { flow: Flow::CountedDelivery, shelf, qty })
            }
            StockTopic::Shrink | StockTopic::Damage | StockTopic::Transfer if !has_goods => None,
            StockTopic::Shrink => {
                self.shop.shelves[shelf].units -= qty.cast_signed();
                self.shop.shelves[shelf].has_shrunk = true;
                Some(())
            }
            StockTopic::Count => {
                self.count(shelf, true);
                Some(())
            }
            StockTopic::Group => self.set_group(shelf % ALL_STORES),
            StockTopic::Level => self.request(Act::SetLevel {
                shelf,
                level: (!self.dice.one_in(4)).then(|| self.dice.between(0, 11)),
            }),
            StockTopic::Catalog if self.dice.one_in(3) => self.request_all(vec![Act::DeleteSpare], false),
            StockTopic::Catalog => {
                self.request_all(vec![Act::PutSpare { takes_used_code: self.dice.one_in(2) }], false)
            }
            StockTopic::Merge if self.dice.one_in(4) && !self.shop.is_renamed[shelf % ITEMS] => {
                self.request_all(vec![Act::Rename { item: shelf % ITEMS }], false)
            }
            StockTopic::Merge => {
                let duplicate = self.next_id();
                self.request_all(vec![Act::Duplicate { shelf, qty }], false);
                self.request_all(vec![Act::Merge { duplicate, shelf, qty }], false)
            }
            StockTopic::Damage => self.request(Act::Block { shelf, qty }),
            StockTopic::DamagedDelivery => {
                let arrive = Act::OnDelivery(
                    self.next_id(),
                    DeliveryAct::Arrive { qty: Some(qty), allows_excess: false },
                );
                self.request_all(
                    vec![Act::Ship(self.shipment(None, shelf, qty)), arrive, Act::Block { shelf, qty }],
                    true,
                )
            }
            StockTopic::Unblock => self.unblock(),
            StockTopic::Expect => self.expect(shelf, 2 * qty),
            StockTopic::Transfer => {
                let shipment = self.shipment(Some(shelf), self.elsewhere(shelf), qty);
                if self.prefers_request() {
                    return self.request(Act::Ship(shipment));
                }
                self.happen(Act::Ship(Shipment { due_ms: None, ..shipment }), shelf, Channel::Command)
            }
            StockTopic::Arrive => self.arrive(),
            StockTopic::ChangeDelivery => {
                let id = self.delivery(&|it| self.can_decide_on(it) && it.shipment.block.is_none())?;
                let redate = DeliveryAct::Redate(self.due_time());
                self.request(Act::OnDelivery(
                    id,
                    *self.dice.choose(&[DeliveryAct::Close, DeliveryAct::Cancel, redate, redate, redate])?,
                ))
            }
            StockTopic::Trading => self.change_store(shelf / ITEMS),
            StockTopic::Recall => self.recall(shelf),
            StockTopic::MistypeStore => self.mistype_store(shelf),
            StockTopic::Request => self.request_transfer(shelf, qty + 2),
            StockTopic::SettleRequest => self.settle_request(),
            StockTopic::SupplierReturn => self.report_move(Flow::SupplierReturn, shelf, qty),
            StockTopic::NoticeMistake => self.notice_mistake(),
            // The last store is offline until all catch up.
            StockTopic::Deliver => self.deliver(self.dice.below(STORES - 1), false),
            StockTopic::CatchUp => (!self.outbox.is_empty()).then(|| self.catch_up()),
        }
    }

    pub(super) fn prefers_request(&self) -> bool {
        self.day.discipline == Discipline::Requests || self.dice.one_in(5)
    }

    fn movement(&self, flow: Flow, shelf: usize, qty: u64) -> Option<Act> {
        let needed = match flow {
            Flow::KitSale => Product::Kit.units(shelf / ITEMS, qty),
            Flow::Sale | Flow::Replacement { .. } | Flow::Waste | Flow::SupplierReturn | Flow::Lost => {
                Units::on(shelf, qty)
            }
            Flow::Delivery | Flow::CountedDelivery | Flow::WalkInReturn | Flow::Found => Units::NONE,
        };
        self.shop.has_goods(needed).then_some(Act::Move { flow, shelf, qty })
    }

    fn report_move(&mut self, flow: Flow, shelf: usize, qty: u64) -> Option<()> {
        let channel = match flow {
            Flow::Waste | Flow::KitSale => Channel::Event,
            Flow::Found | Flow::Lost => Channel::Command,
            _ => self.command_or_event(),
        };
        self.happen(self.movement(flow, shelf, qty)?, shelf, channel)
    }

    pub(super) fn count(&mut self, shelf: usize, is_dated: bool) {
        let counted = &self.shop.shelves[shelf];
        let as_of_seq = (!is_dated || (!self.day.draws(StockTopic::Merge) && self.dice.one_in(2)))
            .then_some(counted.last_seq);
        let act = Act::Count { shelf, units: counted.units.cast_unsigned(), as_of_seq, is_dated };
        self.perform(&act);
        self.file(self.report(act, shelf, if is_dated { self.command_or_event() } else { Channel::Command }));
        // A change at the same time as a count would be included in it.
        self.shop.now_ms += 1;
    }

    pub(super) fn set_group(&mut self, group: usize) -> Option<()> {
        let mut stores: Vec<usize> = (0..STORES).collect();
        self.dice.shuffle(&mut stores);
        stores.truncate(STORES - self.dice.below(2));
        self.request_all(vec![Act::SetGroup { group, stores }], false)
    }

    fn unblock(&mut self) -> Option<()> {
        let blocks: Vec<u64> =
            self.shop.bins.iter().filter(|(_, bin)| bin.qty > 0).map(|(&id, _)| id).collect();
        let block = *self.dice.choose(&blocks)?;
        let bin = self.shop.bins[&block];
        let shelf = bin.shelf;
        if self.prefers_request() && self.shop.is_reported(block) {
            return self.request(Act::Unblock {
                block,
                shelf,
                qty: self.dice.up_to(bin.qty),
                write_off: self.dice.one_in(2),
            });
        }
        let qty = self.dice.between(1, bin.qty);
        if !self.dice.one_in(3) {
            return self.happen(
                Act::Unblock { block, shelf, qty, write_off: true },
                shelf,
                self.command_or_event(),
            );
        }
        // This is never a mistake, because a reversal would return the goods in a new block.
        let act = Act::Ship(Shipment {
            block: Some(block),
            due_ms: None,
            ..self.shipment(Some(shelf), self.elsewhere(shelf), qty)
        });
        self.perform(&act);
        self.file(self.report(act, shelf, Channel::Command));
        Some(())
    }

    pub(super) fn shipment(&self, from: Option<usize>, to: usize, qty: u64) -> Shipment {
        Shipment {
            from,
            block: None,
            to,
            qty,
            due_ms: self.due_time(),
            reference: self.next_id(),
            reporting: self.reporting(),
        }
    }

    fn expect(&mut self, shelf: usize, qty: u64) -> Option<()> {
        let mut shipment = self.shipment(None, shelf, qty);
        let can_share = |it: &Delivery| {
            let Shipment { from, reporting, .. } = it.shipment;
            from.is_none() && it.in_transit > 0 && reporting.has_till() && !reporting.may_have_gaps()
        };
        if let Some(first) = self.delivery(&can_share).filter(|_| self.dice.one_in(2)) {
            shipment = Shipment { qty, ..self.shop.deliveries[&first].shipment };
        }
        self.request(Act::Ship(shipment))
    }

    fn delivery(&self, fits: &dyn Fn(&Delivery) -> bool) -> Option<u64> {
        let is_stray = self.dice.one_in(self.day.strays);
        let found = self.shop.deliveries.iter().filter(|(_, it)| (is_stray || it.in_transit > 0) && fits(it));
        self.dice.choose(&found.map(|(&id, _)| id).collect::<Vec<_>>()).copied()
    }

    fn can_decide_on(&self, delivery: &Delivery) -> bool {
        self.shop.is_reported(delivery.shipment.reference)
            && !delivery.has_gap()
            && !delivery.shares_reference
    }

    fn arrive(&mut self) -> Option<()> {
        let id = self.delivery(&|_| true)?;
        let delivery = &self.shop.deliveries[&id];
        let Shipment { from, to, reference, reporting, .. } = delivery.shipment;
        if reporting == Reporting::Once && self.prefers_request() && self.can_decide_on(delivery) {
            // Without `reporter`, the parts of two reporters add up to no more than the line.
            let has_events = self.shop.reports.values().any(|it| {
                it.channel != Channel::Command && matches!(it.act, Act::OnDelivery(other, _) if other == id)
            });
            let allows_excess = from.is_none() && !has_events && self.dice.one_in(3);
            let qty = if allows_excess {
                Some(delivery.in_transit + self.dice.between(1, 2))
            } else {
                (!self.dice.one_in(4)).then(|| self.dice.up_to(delivery.in_transit))
            };
            return self.request(Act::OnDelivery(id, DeliveryAct::Arrive { qty, allows_excess }));
        }
        // A supplier sends the deliveries of one reference in turn.
        let (&id, delivery) = self
            .shop
            .deliveries
            .iter()
            .find(|(_, it)| it.shipment.reference == reference && it.in_transit > 0)?;
        let qty = self.dice.up_to(delivery.in_transit).min(delivery.in_transit);
        let is_whole = qty == delivery.shipment.qty && !delivery.shares_reference;
        let arrival = |units: Units| {
            Act::OnDelivery(id, DeliveryAct::Arrive { qty: Some(units[to]), allows_excess: false })
        };
        self.happen_on_document(reporting, Units::on(to, qty), is_whole, &arrival);
        Some(())
    }
}
