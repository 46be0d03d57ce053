//! Holdfast's ids for the shop's shelves and documents. The rows are those that the cluster simulation reads.

use holdfast_model::{
    Amount, GroupId, HoldId, ItemId, Line, OrderId, Owed, Quantity, Reference, RowKey, StoreId, TransferId,
};

use crate::commands::parsed;
use crate::sequence;
use crate::shop::world::act::Debt;
use crate::shop::world::units::{ITEMS, Product, Units, shelf_of};

const NEW_ITEMS: [&str; ITEMS] = ["new A", "new B"];

pub fn store(store: usize) -> StoreId {
    parsed(sequence::STORES[store])
}

pub fn item(item: usize, is_renamed: bool) -> ItemId {
    parsed(if is_renamed { NEW_ITEMS[item] } else { sequence::ITEMS[item] })
}

pub fn product(product: Product) -> ItemId {
    match product {
        Product::Item(index) => item(index, false),
        Product::Kit => parsed("kit"),
    }
}

pub fn gtin(product: Product, is_case: bool) -> String {
    let number = if let Product::Item(item) = product { item } else { ITEMS };
    format!("400000000{}{number}00", u8::from(is_case))
}

pub fn row(shelf: usize) -> RowKey {
    RowKey { store: store(shelf / ITEMS), item: item(shelf % ITEMS, false) }
}

pub fn shelf(store: &StoreId, item: &ItemId) -> Option<usize> {
    let store = sequence::STORES.iter().position(|name| *name == store.as_str())?;
    let item = (0..ITEMS).find(|&it| [sequence::ITEMS[it], NEW_ITEMS[it]].contains(&item.as_str()))?;
    Some(shelf_of(store, item))
}

pub fn quantity(qty: u64) -> Quantity {
    Quantity::new(qty).expect("a small quantity")
}

pub fn line(shelf: usize, qty: u64) -> Line {
    let RowKey { store, item } = row(shelf);
    Line { store, item, qty: quantity(qty) }
}

pub fn lines(units: Units) -> Vec<Line> {
    units.lines().into_iter().map(|(shelf, qty)| line(shelf, qty)).collect()
}

pub fn hold(id: u64) -> HoldId {
    sequence::hold(id.into())
}

pub fn order(id: u64) -> OrderId {
    sequence::order(id.into())
}

pub fn transfer(id: u64) -> TransferId {
    sequence::transfer(id.into())
}

pub fn group(group: usize) -> GroupId {
    parsed(&format!("G{group}"))
}

pub fn reference(document: u64) -> Reference {
    parsed(&format!("DOC-{document}"))
}

pub fn numbered<T: std::str::FromStr<Err: std::fmt::Debug>>(number: u64) -> T {
    parsed(&number.to_string())
}

pub fn euros(minor_units: u64) -> Amount {
    Amount::new(minor_units, parsed("EUR")).expect("a small amount")
}

pub fn owed(debt: &Debt) -> Owed {
    match debt {
        Debt::Payment(payment) => Owed::Payment(numbered(*payment)),
        Debt::Refund(refund) => Owed::Refund(parsed(refund)),
    }
}
