//! Judges a column by the words in its name. This never selects a column: it keeps one from becoming a store, raises a doubt, or
//! orders the columns in an error message.

use super::header::{Field, is_listed, key};
use super::words::{CASE_CODES, CASE_QTY, PARTICLES};

const MONEY: &str = "price prices pricing cost costs cogs value valuation amount margin markup profit revenue discount \
    tax vat gst duty fee msrp rrp currency usd eur gbp cad aud nzd chf jpy inr preis kosten wert prix cout precio costo \
    coste prezzo prijs preco custo valor importe iva";
/// These also occur in the names of places, as in `Retail Park` and `Wholesale Depot`, so they count only as the whole name.
const BARE_WORDS: &str = "retail wholesale sale net gross map low par pack case rate ek vk uvp order ordered id no number \
    type status year rank position aisle shelf bin rack bay row slot zone section department dept class group grade \
    tier priority model style material batch lot code ref reference age month week quarter period score stars points \
    views orders picked packed shipped received counted expected pending transit inbound outbound ordering delta diff \
    change adjustment opening closing average avg cover turnover velocity demand usage waste loss lost faulty spare \
    multiple pallet carton inner outer each returns returned refunds backorders preorder preorders presale";
const MEASURES: &str = "weight grams gram kg lb lbs oz length width height depth volume size dimension dimensions cm mm ml \
    litres liters uom units percent days gewicht poids peso";
const LEVELS: &str = "reorder restock level threshold minimum maximum min max safety buffer target optimal desired limit \
    alert moq eoq rop backorder backordered forecast mindestbestand meldebestand minimo minima maximo maxima";
const OTHER_QUANTITIES: &str = "total sum qty quantity count sold incoming committed reserved allocated blocked \
    damaged unavailable available variance difference discrepancy shrinkage expired";
const DESCRIPTIONS: &str = "name description category vendor supplier brand tags note notes comment comments date updated \
    barcode ean upc gtin isbn mpn sales active published retired colour color image url rating ratings reviews \
    ranking season collection manufacturer expiry sequence sort";
/// Keys that give a column away wherever they occur in its key, since headers are also written without spaces.
const FRAGMENTS: [&str; 18] = [
    "shelflife",
    "binlocation",
    "shelflocation",
    "aisleno",
    "aislenumber",
    "binnumber",
    "shelfnumber",
    "casepack",
    "lowstock",
    "onorder",
    "onhand",
    "intransit",
    "reorder",
    "leadtime",
    "unitcost",
    "unitprice",
    "costprice",
    "compareat",
];
/// A name of two words that ends in one of these is an address, such as `Price Street`.
const ADDRESS_ENDINGS: &str = "street st road rd avenue ave lane way square park plaza mall village";
/// A name that ends in one of these is a place even if it has a descriptive word, as `Sales floor` does.
const PLACE_ENDINGS: &str = "store shop warehouse outlet depot floor room showroom centre center";

/// Returns the field of a column that has the barcode or the size of a case, such as `Código de caja` or `Units per box`.
pub fn case_field(name: &str) -> Option<Field> {
    const CASE: &str = "case carton box pack outer master caja cja bulto paquete paq empaque caixa cx fardo pacote embalagem";
    const CODE: &str = "barcode code ean upc gtin dun itf codigo cod barras barra";
    const SIZE: &str = "qty quantity size units pieces pcs items eaches cantidad cant piezas pzas pzs pza pz unidades unids \
        unid uds und un contenido factor quantidade qtd qtde pecas fator";
    let (key, words) = (key(name), words(name));
    let has = |list: &str| words.iter().any(|word| is_listed(list, word));
    let lists = [CASE, CODE, SIZE, PARTICLES, "per por x of in"];
    let is_about_case = has(CASE) && words.iter().all(|word| lists.iter().any(|list| is_listed(list, word)));
    if is_listed(CASE_QTY, &key) || (is_about_case && has(SIZE) && !has(CODE)) {
        return Some(Field::CaseQty);
    }
    (is_listed(CASE_CODES, &key) || (is_about_case && has(CODE) && !has(SIZE))).then_some(Field::CaseCode)
}

/// Returns whether a column's name says that it holds money, a measure or a stock level.
fn is_money_measure_or_level(name: &str) -> bool {
    name.contains(['$', '€', '£', '¥', '%'])
        || has_word(name, &[MONEY, LEVELS])
        || words(name).iter().any(|word| word != "units" && is_listed(MEASURES, word))
        || key(name).contains("lowstock")
        || case_field(name).is_some()
}

/// Returns whether a name describes a property of an item, such as its price, and so cannot be taken for a location.
pub fn is_attribute(name: &str) -> bool {
    let words = words(name);
    if matches!(&words[..], [_, last] if is_listed(ADDRESS_ENDINGS, last)) {
        return false;
    }
    let key = key(name);
    is_money_measure_or_level(name)
        || has_word(name, &[MEASURES, OTHER_QUANTITIES])
        || (has_word(name, &[DESCRIPTIONS])
            && !words.last().is_some_and(|last| is_listed(PLACE_ENDINGS, last)))
        || is_listed(BARE_WORDS, &key)
        || key.starts_with("instock")
        || key.ends_with("price")
        || FRAGMENTS.iter().any(|fragment| key.contains(fragment))
}

/// Returns whether shops give this name to a location as well as to a figure.
pub fn is_place_or_attribute(name: &str) -> bool {
    is_listed("returns inbound outbound transit spare", &key(name))
}

/// How well a column's name fits a field, best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Likelihood {
    Likely,
    /// The name has a fitting word, but also one for money, a measure or a level, as `Stock value` does.
    Related,
    Unlikely,
}

/// Rates a column's name for a field.
pub fn likelihood(field: Field, name: &str) -> Likelihood {
    let fragments = match field {
        Field::Store => "store location warehouse site branch shop outlet depot filiale sucursal tienda loja",
        Field::Item => "sku item product article artikel code reference ean upc gtin codigo clave produto",
        Field::Quantity => {
            "qty quantit stock inventory onhand avail count units balance remaining bestand menge cantidad quantidade qtd \
             existencia estoque inventario saldo conteo contagem"
        }
        Field::Reserved => "reserv commit alloc apartad",
        Field::Blocked => "block damag bloque",
        Field::SafetyStock => "safety buffer",
        Field::BackorderLimit => "backorder",
        Field::LowStockAt => "low reorder threshold alert",
        Field::Retired => "retired archived active discontinued",
        Field::Basket => "basket cart order transaction receipt invoice",
        Field::Date | Field::Time => "date time day when fecha hora data",
        Field::Place => "place location area zone bin aisle shelf room",
        Field::Unit => "unit uom unid",
        Field::Tracked => "track",
        Field::Name => "name title description",
        Field::Code | Field::CaseCode => "code ean upc gtin isbn",
        Field::CodeQty | Field::CaseQty | Field::ComponentQty => "qty quantit units size",
        Field::Component => "component included composite part",
        Field::Category => "categor department famil",
        Field::Supplier => "supplier vendor proveedor fornecedor",
        Field::Attributes => "attribut atribut option",
        Field::Cost => "cost custo",
        Field::CostPer => "costper priceunit unidad",
        Field::Currency => "currency moneda moeda",
        Field::StopSale => "stop recall",
        Field::MinShelfLife => "shelflife vidautil",
        Field::Lot => "lot batch charge",
        Field::ExpiresOn => "exp cad venc valid date fecha",
        Field::State => "stat estado",
        Field::PausedFrom | Field::From => "from source orig desde",
        Field::PausedUntil | Field::ExpectedAt => "until expected date fecha data",
        Field::To => "destin store",
        Field::Reference => "ref document",
        Field::ForSale | Field::Location | Field::Ignored => return Likelihood::Unlikely,
    };
    let key = key(name);
    if !fragments.split(' ').any(|fragment| key.contains(fragment)) {
        Likelihood::Unlikely
    } else if is_money_measure_or_level(name) || has_word(name, &["account country"]) {
        Likelihood::Related
    } else {
        Likelihood::Likely
    }
}

fn has_word(name: &str, lists: &[&str]) -> bool {
    words(name).iter().any(|word| lists.iter().any(|list| is_listed(list, word)))
}

/// Splits a name into its words, in lower case. `unitCost2` has the words `unit` and `cost`.
pub fn words(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut follows_lower_case = false;
    for c in name.chars() {
        if follows_lower_case && c.is_uppercase() {
            spaced.push(' ');
        }
        spaced.push(if c.is_alphabetic() { c } else { ' ' });
        follows_lower_case = c.is_lowercase();
    }
    spaced.split_whitespace().map(key).collect()
}
