//! Lots: their own commands, and the options and labels that name them in other commands.
//!
//! The generator draws them from a random stream of their own, so a seed without lots is not affected by this module.

use holdfast_model::{
    Action, CatalogItem, Code, Command, ItemId, ItemPatch, ItemRef, LetterBody, Lot, LotCause, LotCode,
    MAX_LOTS, MAX_SHELF_LIFE_DAYS, Quantity, StatedLots, StoreEventKind,
};

use super::{Draw, ITEMS, Kind as K, parsed, utc_now};

/// The GTIN of each of [`ITEMS`].
const GTINS: [&str; 4] = ["09506000134352", "09506000134369", "09506000134376", "09506000134383"];

const NAMING_LOTS: &[K] = &[
    K::Adjust,
    K::Count,
    K::RecordSale,
    K::Receive,
    K::Fact,
    K::Scan,
    K::Block,
    K::Unblock,
    K::Transfer,
    K::Ship,
    K::ShipRequest,
    K::ReceiveTransfer,
    K::Return,
    K::AdjustmentEvent,
    K::WasteEvent,
    K::ReceiptEvent,
    K::ReturnEvent,
    K::TakeBack,
    K::Substitution,
];

fn gtin_of(item: &ItemId) -> Option<Code> {
    ITEMS.iter().position(|own| *own == item.as_str()).map(|position| parsed(GTINS[position]))
}

impl Draw<'_> {
    /// A command that concerns only lots, or one that lets an item be named by its labels.
    pub fn lot_command(&mut self) -> Command {
        let item = self.item_or_kit();
        let Some(gtin) = gtin_of(&item).filter(|gtin| self.state.item_with_code(gtin).is_none()) else {
            let kind = self.one_of(&[K::SetLotStopSale, K::SetLotStopSale, K::CarryLots]);
            return self.command(kind);
        };
        let mut patch = ItemPatch::default();
        [patch.keep_name, patch.keep_codes, patch.keep_components] = [true; 3];
        patch.added_codes.push((gtin, Quantity::ONE));
        Command::PutCatalogItem(Box::new(CatalogItem::new(item)))
            .with_tagged(|tagged| tagged.item_patch = Some(Box::new(patch)))
    }

    pub fn set_lot_stop_sale(&mut self) -> Command {
        let (item, code) = (self.item_or_kit(), self.lot_code());
        let stops = self.state.stopped_lot(&item, &code).is_none() != self.chance(4);
        Action::SetLotStopSale { item, code, reason: stops.then(|| self.text()) }.into()
    }

    pub fn carry_lots(&mut self) -> Command {
        let length = if self.is_extreme() { 20_000 } else { self.rng.usize(..4) };
        Action::CarryLots { row: self.row(), as_of: self.seq(), figures: LetterBody::new(vec![7; length]) }
            .into()
    }

    /// Often adds lots, labels or a minimum shelf life to `command`.
    pub fn with_lots(&mut self, command: Command) -> Command {
        let kind = K::of(&command);
        let command = if self.rng.bool() { self.with_labels(&command) } else { command };
        if kind == K::PutCatalogItem && self.rng.bool() {
            let days = Some(self.one_of(&[0, 1, 3, MAX_SHELF_LIFE_DAYS]));
            command
                .with_tagged(|tagged| tagged.item_details.get_or_insert_default().min_shelf_life_days = days)
        } else if (NAMING_LOTS.contains(&kind) || self.is_careless()) && !self.chance(3) {
            command.with_tagged(|tagged| tagged.lots = Some(Box::new(self.stated_lots())))
        } else {
            command
        }
    }

    fn stated_lots(&mut self) -> StatedLots {
        let mut stated = StatedLots::default();
        stated.lots = if self.is_extreme() && self.chance(4) {
            (0..=MAX_LOTS).map(|_| (self.lot(), self.number(1))).collect()
        } else if self.rng.bool() {
            vec![(self.lot(), 0)]
        } else {
            self.several(|draw| (draw.lot(), draw.number(3)))
        };
        stated.day = self.maybe(2, |draw| draw.past().0.div_euclid(86_400_000));
        stated.cause = self.maybe(6, |draw| draw.one_of(&[LotCause::Expired, LotCause::Recalled]));
        stated
    }

    /// One of two codes, in either case.
    fn lot_code(&mut self) -> LotCode {
        let prefix = self.one_of(&["L", "l"]);
        self.label(prefix, 2)
    }

    /// Its date is close to today. It may lack the date, the code or both.
    fn lot(&mut self) -> Lot {
        let today = utc_now(self.state).0.div_euclid(86_400_000) as i32;
        let days =
            if self.is_extreme() { [i32::MIN, -719_162, i32::MAX] } else { [today - 1, today, today + 2] };
        let expires_on = (!self.chance(4)).then(|| self.one_of(&days));
        Lot { expires_on, code: (!self.chance(4)).then(|| self.lot_code()) }
    }

    /// A GS1 label of `item`, if the catalog has its GTIN.
    fn label_of(&mut self, item: &ItemId) -> Option<String> {
        let gtin = gtin_of(item).filter(|gtin| self.state.item_with_code(gtin).is_some())?;
        let fields = self.one_of(&["10L0", "1720010110l0", "1799123110L1", "15200100"]);
        Some(format!("01{gtin}{fields}"))
    }

    /// Names the goods of a fact or a store event by a label.
    fn with_labels(&mut self, command: &Command) -> Command {
        let mut plain = command.plain().clone();
        let mut relabel =
            |item: &mut ItemId| self.label_of(item).into_iter().for_each(|it| *item = parsed(&it));
        match &mut plain {
            Command::RecordSale { item, .. } | Command::Receive { item, .. } => relabel(item),
            Command::Fact(fact) => relabel(&mut fact.item),
            Command::StoreEvent(event) => match &mut event.kind {
                StoreEventKind::Receipt { item: ItemRef::Id(item), .. }
                | StoreEventKind::Return { item: ItemRef::Id(item), .. }
                | StoreEventKind::Waste { item: ItemRef::Id(item), .. }
                | StoreEventKind::Adjustment { item: ItemRef::Id(item), .. } => relabel(item),
                StoreEventKind::Fulfillment { items, .. } => {
                    for (named, _) in items {
                        if let ItemRef::Id(item) = named {
                            relabel(item);
                        }
                    }
                }
                StoreEventKind::Scan { code, .. } => {
                    let item = self.item_or_kit();
                    self.label_of(&item).into_iter().for_each(|label| *code = parsed(&label));
                }
                _ => {}
            },
            _ => {}
        }
        plain.with_options(command.options().clone())
    }
}
