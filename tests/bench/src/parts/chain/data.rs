//! The chain's ids, catalog and open work, each as a function of its number.

use std::ops::Range;

use fastrand::Rng;
use serde_json::{Value, json};
use uuid::Uuid;

use super::workload::{ORDER_LINES, REGION_STORES, Size};

/// Later than any run.
pub const DELIVERY_DATE: &str = "2099-01-15T08:00:00Z";
pub const DELIVERY_UNITS: i32 = 12;
const LINES_PER_DELIVERY: usize = 40;
const FIRST_ITEM: usize = 1_000_000;
/// Item ids have irregular gaps of about this size, so that they compress no better than real ones.
const ITEM_SPACING: usize = 800;
const BRANDS: usize = 600;

const SYLLABLES: &str =
    "al ben cor dal el fair glen har is jor kel lin mar nor ol pen quin ros sun tor ul ver wick york";
const QUALITIES: &str = "Organic Classic Light Premium Smoked Roasted Fresh Frozen Wholegrain Unsalted Spicy Mild Crunchy \
    Creamy Sliced Dried Sparkling Sensitive Concentrated Traditional Vegan Gluten-Free Reduced-Fat Extra-Fine Family Mini";
const FLAVOURS: &str = "Almond Apple Apricot Banana Basil Beef Blackcurrant Blueberry Caramel Cheddar Cherry Chicken Chilli \
    Chocolate Cinnamon Coconut Cranberry Garlic Ginger Hazelnut Honey Lavender Lemon Lime Mango Mint Mushroom Oat Olive Onion \
    Orange Paprika Peach Peanut Pepper Pistachio Raspberry Rosemary Salmon Sesame Spinach Strawberry Tomato Tuna Vanilla";
const PRODUCTS: &str = "Bagels Biscuits Bread Burgers Butter Cake Candles Cereal Chutney Coffee Conditioner Cookies Cordial \
    Couscous Crackers Crisps Curry Detergent Dressing Dumplings Granola Hummus Jam Juice Lasagne Lotion Marinade Mayonnaise \
    Muesli Muffins Noodles Oil Pancakes Pasta Pesto Pie Pizza Popcorn Porridge Pudding Risotto Salad Sauce Sausages Shampoo \
    Smoothie Soap Sorbet Soup Spread Syrup Tea Toothpaste Tortillas Vinegar Waffles Wipes Yoghurt";
const PACKS: &str =
    "75g 100g 125g 150g 200g 250g 340g 400g 500g 750g 1kg 250ml 330ml 500ml 750ml 1L 2L 4-Pack 6x25g 12-Pack";

/// The independent sequences of random numbers.
#[derive(Clone, Copy)]
enum Subject {
    ItemId,
    Entry,
    Brand,
    Opening,
    Order,
    Delivery,
}

fn rng(subject: Subject, store: usize, number: usize) -> Rng {
    Rng::with_seed((subject as u64) << 56 | (store as u64) << 32 | number as u64).fork()
}

fn word(rng: &mut Rng, words: &'static str) -> &'static str {
    rng.choice(Vec::from_iter(words.split(' '))).expect("there are words")
}

fn uuid(rng: &mut Rng) -> Uuid {
    uuid::Builder::from_random_bytes(rng.u128(..).to_le_bytes()).into_uuid()
}

pub fn store_id(store: usize) -> String {
    format!("STORE-{store:04}")
}

pub fn store_ids(stores: Range<usize>) -> Vec<String> {
    stores.map(store_id).collect()
}

pub fn region_id(store: usize) -> String {
    format!("region-{}", store / REGION_STORES)
}

pub fn item_id(item: usize) -> String {
    (FIRST_ITEM + item * ITEM_SPACING + rng(Subject::ItemId, 0, item).usize(..ITEM_SPACING)).to_string()
}

/// The inverse of [`item_id`].
pub fn item_number(id: &str) -> Option<usize> {
    Some(id.parse::<usize>().ok()?.checked_sub(FIRST_ITEM)? / ITEM_SPACING)
}

/// The command that gives an item an EAN-13, and a name such as "GLENMAR Roasted Garlic & Basil Pesto 200g".
pub fn catalog_entry(item: usize) -> Value {
    let random = &mut rng(Subject::Entry, 0, item);
    let brand = &mut rng(Subject::Brand, 0, random.usize(..BRANDS));
    let maker = [word(brand, SYLLABLES), word(brand, SYLLABLES)].concat().to_uppercase();
    let [quality, first, second, product, pack] =
        [QUALITIES, FLAVOURS, FLAVOURS, PRODUCTS, PACKS].map(|words| word(random, words));
    // The factor is coprime to the modulus, so no two items share a code.
    let digits = format!("{}{:05}", brand.u32(3_000_000..9_000_000), item * 7919 % 100_000);
    let sum: u32 = digits.bytes().zip([1, 3].repeat(6)).map(|(digit, by)| u32::from(digit - b'0') * by).sum();
    json!({
        "op": "putCatalogItem", "itemId": item_id(item),
        "name": format!("{maker} {quality} {first} & {second} {product} {pack}"),
        "codes": [{"code": format!("{digits}{}", (10 - sum % 10) % 10)}],
    })
}

/// Enough units that no ordinary row sells out during a run.
pub fn shelf_units(rng: &mut Rng) -> i32 {
    rng.i32(30..200)
}

pub fn opening_units(store: usize, item: usize) -> i32 {
    shelf_units(&mut rng(Subject::Opening, store, item))
}

/// The current time, as an event's `occurredAt`.
pub fn now() -> String {
    chrono::Utc::now().to_rfc3339_opts(chrono::SecondsFormat::Millis, true)
}

pub fn new_order_id() -> String {
    format!("O-{}", Uuid::now_v7())
}

/// The command that pays an order.
pub fn payment(order: &str) -> Value {
    json!({"op": "payOrder", "orderId": order, "paymentId": format!("pi_{}", &order[26..]), "outcome": "SUCCEEDED",
           "amountMinor": 2599, "currency": "EUR"})
}

/// A paid order that waits in a store when the day begins. It has one unit of each item.
pub struct OpenOrder {
    pub id: String,
    pub owner: String,
    pub items: [usize; ORDER_LINES],
}

impl OpenOrder {
    pub fn new(size: &Size, store: usize, number: usize) -> Self {
        let random = &mut rng(Subject::Order, store, number);
        Self {
            id: format!("O-{}", uuid(random)),
            owner: format!("customer-{:012x}", random.u64(..1 << 48)),
            items: std::array::from_fn(|_| random.usize(..size.items)),
        }
    }

    pub fn commands(&self, store: usize) -> [Value; 2] {
        let lines = self.items.map(|item| line(store, item));
        let place = json!({"op": "placeOrder", "orderId": self.id, "owner": self.owner,
                           "reference": format!("WEB-{}", &self.id[2..10]), "lines": lines});
        [place, payment(&self.id)]
    }
}

/// One unit of a row.
pub fn line(store: usize, item: usize) -> Value {
    json!({"storeId": store_id(store), "itemId": item_id(item), "qty": 1})
}

/// A delivery line that a store expects when the day begins.
pub struct Delivery {
    pub id: String,
    pub item: usize,
    purchase_order: usize,
}

impl Delivery {
    pub fn new(size: &Size, store: usize, number: usize) -> Self {
        let random = &mut rng(Subject::Delivery, store, number);
        let purchase_order = number / LINES_PER_DELIVERY;
        Self { id: format!("T-{}", uuid(random)), item: random.usize(..size.items), purchase_order }
    }

    pub fn command(&self, store: usize) -> Value {
        json!({"op": "transfer", "transferId": self.id, "itemId": item_id(self.item), "toStoreId": store_id(store),
               "qty": DELIVERY_UNITS, "supplier": "Northern Wholesale", "expectedAt": DELIVERY_DATE,
               "reference": format!("PO-{store}-{}", self.purchase_order)})
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn items_have_their_own_ids_and_codes() {
        let items = 0..Size::new(1, false).items;
        assert!(items.clone().all(|item| item_number(&item_id(item)) == Some(item)));
        let codes = BTreeSet::from_iter(items.clone().map(|item| catalog_entry(item)["codes"].to_string()));
        assert_eq!(codes.len(), items.len());
    }
}
