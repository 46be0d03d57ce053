//! The stores and items of the sample, a chain of kitchen shops. All of it is made up.

use std::fmt::Debug;
use std::str::FromStr;

use serde_json::{Value, json};

pub struct Store {
    pub id: &'static str,
    pub name: &'static str,
    pub group: &'static str,
    /// Its sales, as a percentage of the items' usual rates.
    pub size: u64,
    /// The names under which staff use its phone.
    pub shifts: [&'static str; 2],
}

const ENGLISH: [&str; 2] = ["Morning shift", "Evening shift"];
const SPANISH: [&str; 2] = ["Turno de mañana", "Turno de tarde"];

/// The stores that trade.
pub const STORES: [Store; 6] = [
    Store { id: "Bath", name: "Bath Milsom Street", group: "England", size: 70, shifts: ENGLISH },
    Store { id: "Bristol", name: "Bristol Harbourside", group: "England", size: 100, shifts: ENGLISH },
    Store { id: "Leeds", name: "Leeds Briggate", group: "England", size: 130, shifts: ENGLISH },
    Store { id: "York", name: "York Stonegate", group: "England", size: 80, shifts: ENGLISH },
    Store { id: "Madrid", name: "Madrid Chamberí", group: "España", size: 150, shifts: SPANISH },
    Store { id: "Sevilla", name: "Sevilla Triana", group: "España", size: 90, shifts: SPANISH },
];

/// It is being refitted, and opens again by itself.
pub const PAUSED_STORE: Store =
    Store { id: "Valencia", name: "Valencia Ruzafa", group: "España", size: 0, shifts: SPANISH };
/// It has closed for good, and still has goods and an order.
pub const CLOSED_STORE: Store =
    Store { id: "Exeter", name: "Exeter High Street", group: "England", size: 0, shifts: ENGLISH };

pub fn all_stores() -> impl Iterator<Item = &'static Store> {
    STORES.iter().chain([&PAUSED_STORE, &CLOSED_STORE])
}

/// Positions in [`STORES`].
pub const BATH: usize = 0;
pub const BRISTOL: usize = 1;
pub const LEEDS: usize = 2;
pub const YORK: usize = 3;
pub const MADRID: usize = 4;

/// Its link is down, so its tills report nothing.
pub const SILENT_STORE: &str = "Sevilla";

#[derive(Clone, Copy)]
pub struct Supplier {
    pub name: &'static str,
    currency: &'static str,
}

pub const RIDGEWAY: Supplier = Supplier { name: "Ridgeway Ceramics", currency: "GBP" };
pub const FORGE: Supplier = Supplier { name: "Forge & Field", currency: "GBP" };
pub const MEADOW: Supplier = Supplier { name: "Meadow Preserves", currency: "GBP" };
pub const ALMAZARA: Supplier = Supplier { name: "Almazara del Valle", currency: "EUR" };
pub const BRIGHTWIRE: Supplier = Supplier { name: "Brightwire Appliances", currency: "GBP" };

const TABLEWARE: &str = "Tableware";
const COOKWARE: &str = "Cookware";
const PANTRY: &str = "Pantry";
const CHILLED: &str = "Chilled";
const ELECTRICALS: &str = "Electricals";
pub const DELI: &str = "Deli";

/// An item's cost, as a percentage of its price.
const COST_PERCENT: u64 = 45;
/// The suppliers have raised their prices, so that receiving their orders shows a price variance.
const INVOICE_PERCENT: u64 = 47;

pub struct Item {
    pub number: u32,
    pub name: &'static str,
    /// The purchases of a usual store in a week.
    pub weekly_sales: u64,
    pub price_minor: u64,
    /// The unit in whose thousandths it is counted, unless it comes in pieces.
    unit: Option<&'static str>,
    category: &'static str,
    supplier: Supplier,
    attributes: &'static [(&'static str, &'static str)],
    has_cost: bool,
}

const fn item(
    number: u32,
    name: &'static str,
    weekly_sales: u64,
    price_minor: u64,
    category: &'static str,
    supplier: Supplier,
) -> Item {
    Item {
        number,
        name,
        weekly_sales,
        price_minor,
        unit: None,
        category,
        supplier,
        attributes: &[],
        has_cost: true,
    }
}

/// Today's problems use the items from [`TRADED_ITEMS`] on. Trading leaves those alone, so a problem stays until somebody solves it.
pub const ITEMS: [Item; 24] = [
    item(1001, "Stoneware mug, ocean blue", 14, 950, TABLEWARE, RIDGEWAY)
        .with(&[("colour", "blue"), ("material", "stoneware")]),
    item(1002, "Stoneware mug, sage green", 10, 950, TABLEWARE, RIDGEWAY)
        .with(&[("colour", "green"), ("material", "stoneware")]),
    item(1003, "Espresso cups, set of 4", 4, 1800, TABLEWARE, RIDGEWAY),
    item(1004, "Glass teapot, 1 litre", 4, 2400, TABLEWARE, RIDGEWAY).with(&[("material", "glass")]),
    item(1005, "Dinner plate, white porcelain", 9, 1200, TABLEWARE, RIDGEWAY)
        .with(&[("colour", "white"), ("material", "porcelain")]),
    item(1006, "Wine glasses, set of 6", 3, 2900, TABLEWARE, RIDGEWAY).with(&[("material", "glass")]),
    item(2001, "Chef's knife, 20 cm", 3, 4500, COOKWARE, FORGE).with(&[("size", "20 cm")]),
    item(2002, "Oak chopping board", 4, 2800, COOKWARE, FORGE),
    item(2003, "Wooden spoon", 12, 350, COOKWARE, FORGE).without_cost(),
    item(2004, "Linen tea towel, striped", 11, 800, COOKWARE, FORGE),
    item(2005, "Moka pot, 6 cups", 5, 3200, COOKWARE, FORGE),
    item(3001, "Earl Grey tea, 50 bags", 16, 420, PANTRY, MEADOW),
    item(3002, "Espresso beans, 250 g", 18, 690, PANTRY, MEADOW),
    item(3003, "Orange marmalade, 340 g", 9, 380, PANTRY, MEADOW),
    item(3004, "Dark chocolate 70%, 100 g", 20, 290, PANTRY, MEADOW),
    item(3005, "Sea salt flakes, 250 g", 7, 310, PANTRY, MEADOW),
    item(3006, "Smoked paprika, 75 g", 8, 340, PANTRY, ALMAZARA).without_cost(),
    item(3007, "Manchego cheese, cut to order", 10, 2600, DELI, ALMAZARA).measured_in("kg"),
    item(2006, "Cast iron casserole, 24 cm", 2, 11900, COOKWARE, FORGE).with(&[("size", "24 cm")]),
    item(2007, "Paella pan, 38 cm", 3, 2700, COOKWARE, FORGE).with(&[("size", "38 cm")]),
    item(2008, "Ceramic mixing bowl", 4, 2200, COOKWARE, RIDGEWAY),
    item(1007, "Water carafe, 1.2 litres", 3, 1600, TABLEWARE, RIDGEWAY).with(&[("material", "glass")]),
    item(3008, "Extra virgin olive oil, 500 ml", 12, 890, PANTRY, ALMAZARA),
    item(3009, "Wildflower honey, 340 g", 8, 650, PANTRY, MEADOW),
];

pub const TRADED_ITEMS: usize = 18;

// These lines have no history of sales, and only some stores have them.
pub const KETTLE: Item =
    item(4001, "Electric kettle, 1.7 litres", 0, 4900, ELECTRICALS, BRIGHTWIRE).with(&[("colour", "cream")]);
pub const MIXER: Item =
    item(4002, "Stand mixer", 0, 32900, ELECTRICALS, BRIGHTWIRE).with(&[("colour", "red")]);
pub const TOASTER: Item =
    item(4003, "Toaster, 2 slices", 0, 3900, ELECTRICALS, BRIGHTWIRE).with(&[("colour", "cream")]);
pub const FROTHER: Item = item(4004, "Milk frother", 0, 2500, ELECTRICALS, BRIGHTWIRE).without_cost();
pub const OLIVES: Item = item(3010, "Gordal olives, loose", 0, 1400, DELI, ALMAZARA).measured_in("kg");
pub const VINEGAR: Item = item(3011, "Sherry vinegar, on tap", 0, 1100, DELI, ALMAZARA).measured_in("l");
pub const HAM: Item = item(3012, "Ibérico ham, whole leg", 0, 28000, DELI, ALMAZARA);

// These come in lots with dates.
pub const CREAM: Item = item(3013, "Clotted cream, 227 g", 0, 320, CHILLED, MEADOW);
pub const BUTTER: Item = item(3014, "Farmhouse butter, 250 g", 0, 360, CHILLED, MEADOW);
pub const PESTO: Item = item(3015, "Basil pesto, 190 g", 0, 440, PANTRY, MEADOW);

pub const NEW_ITEMS: [Item; 10] =
    [KETTLE, MIXER, TOASTER, FROTHER, OLIVES, VINEGAR, HAM, CREAM, BUTTER, PESTO];

impl Item {
    const fn with(self, attributes: &'static [(&'static str, &'static str)]) -> Self {
        Self { attributes, ..self }
    }

    const fn measured_in(self, unit: &'static str) -> Self {
        Self { unit: Some(unit), ..self }
    }

    const fn without_cost(self) -> Self {
        Self { has_cost: false, ..self }
    }

    pub const fn is_weighed(&self) -> bool {
        self.unit.is_some()
    }

    pub fn id(&self) -> String {
        format!("K-{}", self.number)
    }

    /// The quantity of one purchase.
    pub fn portion(&self, random: &mut fastrand::Rng) -> i64 {
        if self.is_weighed() { 5 * random.i64(30..90) } else { 1 + i64::from(random.u8(..8) == 0) }
    }

    /// The quantity that a store orders up to: about two and a half weeks of sales.
    pub fn target(&self, store: &Store) -> i64 {
        (self.weekly_sales * store.size * 5 / 200 + 4) as i64 * if self.is_weighed() { 300 } else { 1 }
    }

    pub fn catalog_command(&self) -> Value {
        let mut command = json!({"op": "putCatalogItem", "itemId": self.id(), "name": self.name, "codes": [{"code": barcode(self.number)}]});
        (command["category"], command["supplier"]) = (self.category.into(), self.supplier.name.into());
        if let Some(unit) = self.unit {
            command["unit"] = json!({"name": unit, "decimals": 3});
        }
        for &(name, value) in self.attributes {
            command["attributes"][name] = value.into();
        }
        if let Some(cost) = self.cost(COST_PERCENT) {
            command["cost"] = cost;
        }
        command
    }

    /// The cost on a supplier's open order.
    pub fn invoice_cost(&self) -> Option<Value> {
        self.cost(INVOICE_PERCENT)
    }

    fn cost(&self, percent: u64) -> Option<Value> {
        let amount = self.price_minor * percent / 100;
        self.has_cost.then(|| json!({"amountMinor": amount, "currency": self.supplier.currency}))
    }
}

/// An EAN-13 with the prefix 952, which GS1 keeps for examples.
pub fn barcode(number: u32) -> String {
    let digits = format!("9521234{number:05}");
    let sum: u32 = digits
        .bytes()
        .zip([1, 3].into_iter().cycle())
        .map(|(digit, weight)| u32::from(digit - b'0') * weight)
        .sum();
    format!("{digits}{}", (10 - sum % 10) % 10)
}

/// Parses one of the sample's own ids.
pub fn id<T: FromStr<Err: Debug>>(text: &str) -> T {
    text.parse().expect("the sample's ids are valid")
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_barcode_ends_with_its_check_digit() {
        assert_eq!(super::barcode(56789), "9521234567899");
    }
}
