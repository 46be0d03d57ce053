//! Commands on stock rows and the catalog, facts, reversals and voids.

use holdfast_model::{
    Action, CatalogItem, Command, ConfigChange, Fact, FactKind, ItemId, MAX_TOTAL, Merge, MergeBalances,
    MovementKind, Occurred, OrderEventKind, ReceiptKind, Record, Reverse, RowKey, RowView, SUPPLIER_RETURN,
    ScaleLabel, Setting, StoreEventKind, Strategy, Unit,
};

use super::{Draw, Drawn, ITEMS, Kind, parsed, read};
use crate::sequence::STORES;

pub fn count_as_empty(RowKey { store, item }: RowKey) -> Command {
    Fact::new(store, item, FactKind::Count { counted: 0, as_of_seq: None }, Occurred::Unstated).into_command()
}

impl Draw<'_> {
    /// Often a step of one store, so that other commands meet a merge that has not finished.
    pub fn merge(&mut self) -> Command {
        let item = self.item();
        let begun = self.state.catalog_item(&item).and_then(|entry| entry.tagged.merged_into);
        let into = begun.filter(|_| !self.is_careless()).unwrap_or_else(|| self.any_item());
        let balances = self.one_of(&[None, Some(MergeBalances::Add), Some(MergeBalances::Keep)]);
        let mut merge = Merge::new(item, into, balances);
        merge.max_stores = self.one_of(&[0, 1, 3, u16::MAX]);
        Action::Merge(merge).into()
    }

    pub fn opening(&mut self) -> Vec<Command> {
        let (stores, items) = (&STORES[..self.habits.stores], &ITEMS[..self.habits.items]);
        let strategy = self.rng.bool().then_some(Strategy::Deepest);
        let all = Command::SetGroup { group: parsed("G0"), stores: STORES.map(parsed).into() };
        let mut commands = vec![all.with_tagged(|tagged| tagged.strategy = strategy)];
        commands
            .extend(self.maybe(2, |draw| Command::SetGroup { group: parsed("G1"), stores: draw.stores() }));
        for (store, item) in stores.iter().flat_map(|store| items.iter().map(move |item| (store, item))) {
            let opening = self.number(40).min(MAX_TOTAL);
            if !self.is_careless() {
                commands.push(Command::CreateSku { store: parsed(store), item: parsed(item), opening });
            }
        }
        // The defaults of a real cluster would outlast a run.
        for setting in [Setting::DefaultOrderTtlMs, Setting::DefaultHoldTtlMs] {
            let change = self.maybe(3, |draw| ConfigChange { setting, value: 1000 * draw.rng.u64(5..40) });
            commands.extend(change.map(|change| Command::Configure { changes: vec![change] }));
        }
        if self.habits.has_catalog {
            commands.extend([ITEMS[2], ITEMS[0]].map(|item| self.catalog_entry(parsed(item))));
        }
        commands
    }

    fn known_row(&mut self, fits: impl Fn(&RowView) -> bool) -> Option<RowKey> {
        let (state, keys) = (self.state, self.recent(|it| Some((it.store()?.clone(), it.item()?.clone()))));
        self.prefer(keys.iter().filter_map(|(store, item)| state.row(store, item)), fits).map(|view| view.row)
    }

    fn expected_version(&mut self, row: &RowKey) -> Option<u64> {
        let version = self.state.row(&row.store, &row.item).map_or(0, |view| view.version);
        self.maybe(5, |draw| if draw.is_careless() { draw.number(3) } else { version })
    }

    pub fn create_sku(&mut self) -> Command {
        let mut rows = self.several(|draw| RowKey { store: draw.store(), item: draw.item() }).into_iter();
        let missing = rows.find(|row| self.state.row(&row.store, &row.item).is_none());
        let RowKey { store, item } =
            missing.unwrap_or_else(|| RowKey { store: self.store(), item: self.any_item() });
        Command::CreateSku { store, item, opening: self.number(9) }
    }

    pub fn adjust(&mut self) -> Command {
        let row = self.row();
        let delta = if self.rng.bool() {
            self.number(9).cast_signed()
        } else {
            -self.qty_of(&row).get().cast_signed()
        };
        let reason = if self.chance(6) { parsed(SUPPLIER_RETURN) } else { self.text() };
        let (expected_version, RowKey { store, item }) = (self.expected_version(&row), row);
        Command::Adjust { store, item, delta, reason, reference: self.note(), expected_version }
    }

    pub fn count(&mut self, _: &RowKey) -> FactKind {
        let counted = if self.chance(3) { 0 } else { self.number(12) };
        FactKind::Count { counted, as_of_seq: self.maybe(4, Self::seq) }
    }

    pub fn sale(&mut self, row: &RowKey) -> FactKind {
        FactKind::Sale(self.qty_of(row))
    }

    pub fn receipt(&mut self, row: &RowKey) -> FactKind {
        FactKind::Receipt(self.qty_of(row), self.one_of(&[ReceiptKind::Delivery, ReceiptKind::Return]))
    }

    pub fn fact_kind(&mut self, row: &RowKey) -> FactKind {
        match self.rng.u8(..3) {
            0 => self.count(row),
            1 => self.sale(row),
            _ => self.receipt(row),
        }
    }

    pub fn fact(&mut self, kind: fn(&mut Self, &RowKey) -> FactKind) -> Fact {
        let row = RowKey { store: self.store(), item: self.item_or_kit() };
        let occurred = match self.rng.u8(..5) {
            0 | 1 => Occurred::Unstated,
            2 => Occurred::At(self.past()),
            _ => Occurred::Event(self.event()),
        };
        let kind = kind(self, &row);
        let mut fact = Fact::new(row.store, row.item, kind, occurred);
        (fact.reason, fact.reference) = (self.note(), self.note());
        fact
    }

    /// A store's part of a nightly file, most of which has today's balances.
    pub fn agree(&mut self) -> Command {
        let (run, store, at) = (self.run(), self.store(), self.past());
        let entries = ITEMS.map(|item| {
            let item: ItemId = parsed(item);
            let on_hand = self.state.row(&store, &item).map_or(0, |row| row.on_hand().unsigned_abs());
            (item, if self.chance(5) { self.number(12) } else { on_hand })
        });
        let query = self.state.agreement_query(
            run,
            &store,
            at,
            entries.iter().map(|(item, qty)| (item, (*qty).into())),
        );
        Action::Agree(query.run(|seq| read(self.ledger, seq)).unwrap_or_else(|_| query.without_rows())).into()
    }

    pub fn adjustment_event(&mut self) -> Command {
        let RowKey { store, item } = self.row();
        let kind = StoreEventKind::Adjustment {
            item: self.item_ref(item),
            qty: self.qty(),
            is_gain: self.rng.bool(),
        };
        self.store_event(store, kind)
    }

    pub fn withdraw_agreement(&mut self) -> Command {
        Action::WithdrawAgreement {
            run: self.run(),
            store: self.store(),
            items: self.several(Self::any_item),
        }
        .into()
    }

    pub fn scan(&mut self) -> Drawn {
        if self.state.catalog_count() == 0 {
            return Err(Kind::PutCatalogItem);
        }
        let row = self.row();
        let kind = StoreEventKind::Scan { code: self.name("code", 2), kind: self.fact_kind(&row) };
        Ok(self.store_event(row.store, kind))
    }

    pub fn set_policy(&mut self, has_level: bool) -> Command {
        let row = self.row();
        let (expected_version, RowKey { store, item }) = (self.expected_version(&row), row);
        let [safety_stock, backorder_limit, low_stock_at] =
            [2, 6, 9].map(|most| self.maybe(2, |draw| draw.number(most)));
        if has_level {
            Command::SetLowStock {
                store,
                item,
                low_stock_at,
                safety_stock,
                backorder_limit,
                expected_version,
            }
        } else {
            Command::SetPolicy { store, item, safety_stock, backorder_limit, expected_version }
        }
    }

    /// Retires or removes a row, or first counts one as empty.
    pub fn retire_sku(&mut self) -> Drawn {
        let remove = !self.chance(12);
        if let Some(RowKey { store, item }) = self.known_row(|view| view.on_hand() == 0 || !remove) {
            return Ok(Command::RetireSku { store, item, remove });
        }
        let used = self.known_row(|view| view.version > 1 && view.reserved == 0).filter(|_| self.rng.bool());
        used.map(count_as_empty).ok_or_else(|| self.one_of(&[Kind::Transfer, Kind::CreateSku]))
    }

    pub fn reactivate_sku(&mut self) -> Drawn {
        let RowKey { store, item } = self.known_row(|view| view.retired).ok_or(Kind::RetireSku)?;
        Ok(Command::ReactivateSku { store, item })
    }

    pub fn reverse(&mut self) -> Drawn {
        let reversed = self.recent(|record| Some(record.movement()?.reversal()?.of));
        let (state, takes_counts) = (self.state, self.chance(3));
        let is_reversible = |record: &&Record| match record {
            Record::Movement(it) if state.row(&it.store, &it.item).is_none() => false,
            Record::Movement(it) if it.kind == MovementKind::Reversed || reversed.contains(&it.seq) => false,
            Record::Movement(it) => {
                it.goods_moved() != 0 || (takes_counts && it.kind == MovementKind::Counted)
            }
            Record::Order(it) => matches!(it.kind, OrderEventKind::Fulfilled | OrderEventKind::Returned),
        };
        let known = self.prefer(self.ledger.iter().rev(), is_reversible).ok_or(Kind::Fact)?;
        Ok(Reverse::command(if self.is_careless() { self.seq() } else { known.seq() }, self.text()))
    }

    pub fn void(&mut self) -> Command {
        let events = self.recent(|it| Some((it.store()?.clone(), it.movement()?.event()?.clone())));
        let known = self.prefer(events.into_iter(), |_| true).filter(|_| !self.chance(5));
        let (store, event) = known.unwrap_or_else(|| (self.store(), self.event().id));
        self.store_event(store, StoreEventKind::Void { event })
    }

    pub fn set_scale_labels(&mut self) -> Command {
        let rules = self.several(|draw| {
            let mut rule =
                ScaleLabel::new(draw.one_of(&["21IIIIIWWWWW", "22IIIIIXPPPP", "23IIIIIWWWWW", "é"]));
            let (name, decimals) = draw.one_of(&[("kg", 3), ("lb", 2)]);
            rule.unit = Unit::new(name, decimals).ok().filter(|_| draw.rng.bool());
            rule
        });
        Action::SetScaleLabels { rules }.into()
    }

    pub fn put_catalog_item(&mut self) -> Command {
        let item = self.any_item();
        self.catalog_entry(item)
    }

    pub fn catalog_entry(&mut self, item: ItemId) -> Command {
        let is_kit = item.as_str() == ITEMS[2] || self.is_careless();
        let mut entry = CatalogItem::new(item);
        entry.name = self.note();
        entry.codes.extend((!self.chance(4)).then(|| (self.name("code", 2), self.qty())));
        if is_kit {
            entry.components = self.several(|draw| (draw.item(), draw.qty()));
            entry.components.dedup_by(|next, first| next.0 == first.0);
        }
        Command::PutCatalogItem(Box::new(entry))
    }
}
