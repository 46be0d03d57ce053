//! The stores and items of the sample, a chain of kitchen shops. All of it is made up.

use std::fmt::Debug;
use std::str::FromStr;

use serde_json::{Value, json};

pub struct Store {
    pub id: &'static str,
    pub group: &'static str,
    /// Its sales, as a percentage of the items' usual rates.
    pub size: u64,
    /// The names under which staff use its phone.
    pub shifts: [&'static str; 2],
}

const ENGLISH: [&str; 2] = ["Morning shift", "Evening shift"];
const SPANISH: [&str; 2] = ["Turno de mañana", "Turno de tarde"];

pub const STORES: [Store; 6] = [
    Store { id: "Bath", group: "England", size: 70, shifts: ENGLISH },
    Store { id: "Bristol", group: "England", size: 100, shifts: ENGLISH },
    Store { id: "Leeds", group: "England", size: 130, shifts: ENGLISH },
    Store { id: "York", group: "England", size: 80, shifts: ENGLISH },
    Store { id: "Madrid", group: "España", size: 150, shifts: SPANISH },
    Store { id: "Sevilla", group: "España", size: 90, shifts: SPANISH },
];

/// Its link is down, so its tills report nothing.
pub const SILENT_STORE: &str = "Sevilla";

pub struct Item {
    pub number: u32,
    pub name: &'static str,
    /// The purchases of a usual store in a week.
    pub weekly_sales: u64,
    pub price_minor: u64,
    /// Whether it is counted in grams.
    pub is_weighed: bool,
}

const fn item(number: u32, name: &'static str, weekly_sales: u64, price_minor: u64) -> Item {
    Item { number, name, weekly_sales, price_minor, is_weighed: false }
}

/// Today's problems use the items from [`TRADED_ITEMS`] on. Trading leaves those alone, so a problem stays until somebody solves it.
pub const ITEMS: [Item; 24] = [
    item(1001, "Stoneware mug, ocean blue", 14, 950),
    item(1002, "Stoneware mug, sage green", 10, 950),
    item(1003, "Espresso cups, set of 4", 4, 1800),
    item(1004, "Glass teapot, 1 litre", 4, 2400),
    item(1005, "Dinner plate, white porcelain", 9, 1200),
    item(1006, "Wine glasses, set of 6", 3, 2900),
    item(2001, "Chef's knife, 20 cm", 3, 4500),
    item(2002, "Oak chopping board", 4, 2800),
    item(2003, "Wooden spoon", 12, 350),
    item(2004, "Linen tea towel, striped", 11, 800),
    item(2005, "Moka pot, 6 cups", 5, 3200),
    item(3001, "Earl Grey tea, 50 bags", 16, 420),
    item(3002, "Espresso beans, 250 g", 18, 690),
    item(3003, "Orange marmalade, 340 g", 9, 380),
    item(3004, "Dark chocolate 70%, 100 g", 20, 290),
    item(3005, "Sea salt flakes, 250 g", 7, 310),
    item(3006, "Smoked paprika, 75 g", 8, 340),
    Item { is_weighed: true, ..item(3007, "Manchego cheese, cut to order", 10, 2600) },
    item(2006, "Cast iron casserole, 24 cm", 2, 11900),
    item(2007, "Paella pan, 38 cm", 3, 2700),
    item(2008, "Ceramic mixing bowl", 4, 2200),
    item(1007, "Water carafe, 1.2 litres", 3, 1600),
    item(3008, "Extra virgin olive oil, 500 ml", 12, 890),
    item(3009, "Wildflower honey, 340 g", 8, 650),
];

pub const TRADED_ITEMS: usize = 18;

impl Item {
    pub fn id(&self) -> String {
        format!("K-{}", self.number)
    }

    /// The quantity of one purchase.
    pub fn portion(&self, random: &mut fastrand::Rng) -> i64 {
        if self.is_weighed { 5 * random.i64(30..90) } else { 1 + i64::from(random.u8(..8) == 0) }
    }

    /// The quantity that a store orders up to: about two and a half weeks of sales.
    pub fn target(&self, store: &Store) -> i64 {
        (self.weekly_sales * store.size * 5 / 200 + 4) as i64 * if self.is_weighed { 300 } else { 1 }
    }

    pub fn catalog_command(&self) -> Value {
        let mut command = json!({"op": "putCatalogItem", "itemId": self.id(), "name": self.name, "codes": [{"code": barcode(self.number)}]});
        if self.is_weighed {
            command["unit"] = json!({"name": "kg", "decimals": 3});
        }
        command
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
