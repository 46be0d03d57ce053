//! Holdfast's ids for the shop's shelves and documents. The rows are those that the cluster simulation reads.

use holdfast_model::{
    GroupId, HoldId, ItemId, Line, OrderId, PaymentId, Quantity, Reference, RowKey, StoreId, TransferId,
};

use crate::commands::parsed;
use crate::sequence;
use crate::shop::world::units::{ITEMS, Product, shelf_of};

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

/// The checkout of this hold gives [`order`] of the same number, because deriving an id twice gives the first one back.
pub fn hold(id: u64) -> HoldId {
    HoldId::from_uuid(sequence::hold(id.into()).checkout_order().uuid())
}

pub fn number_of_hold(hold: HoldId) -> u64 {
    hold.checkout_order().uuid().as_u64_pair().1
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

/// Some of these are too long to serve as the key of a refund.
pub fn payment(number: u64) -> PaymentId {
    let width = if number % 4 == 3 { 70 } else { 1 };
    parsed(&format!("{number:0width$}"))
}
