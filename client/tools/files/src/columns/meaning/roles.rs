//! Gives a column its role by the words in its name.

use super::states::LineState;
use crate::columns::header::{is_listed, key};
use crate::columns::vocabulary::words;
use crate::columns::words::{
    PARTICLES, PLACE, PLACE_ES_PT, SHOP, SHOP_ES_PT, SITE, SITE_ES_PT, STORE_NAME, UNIT, VAGUE_UNIT,
};
use crate::lots::is_lot_column;

/// These only say that a column identifies its subject, as in `Branch no.` and `Nombre de tienda`.
const IDENTIFYING: &str = "id code cod codigo no nr nbr num number numero n name nombre nome key ref";
const STORES: &str = "store shop branch outlet warehouse whse depot site plant facility filiale tienda sucursal sede local \
    establecimiento almacen bodega deposito loja filial armazem estabelecimento magasin";
/// These name a store in a sales log, and may name a shelf in other files.
const SELLING_PLACES: &str = "location ubicacion";
const STATUSES: &str = "status state estado estatus situacion situacao condition condicion disposition";
/// A status of these says nothing about the goods.
const OTHER_SUBJECTS: &str =
    "tax marital sync seo image customer billing shipping province iva cliente civil";
const TYPES: &str = "type kind tipo";
/// The subjects whose type says what a line is. The type of a product or of a payment does not.
const LINE_SUBJECTS: &str = "transaction trans txn line movement document doc record stock inventory event entry sale sales \
    ticket receipt invoice order operation transaccion linea movimiento documento operacion venta comprobante transacao \
    linha movimento operacao venda";
const VOID_FLAGS: &str = "void voided cancelled canceled cancel deleted anulado anulada cancelado cancelada eliminado \
    estornado storno training trainingmode";
const VOID_REASONS: &str =
    "voidreason cancelreason cancellationreason motivoanulacion motivocancelacion motivocancelamento";
const RETURN_FLAGS: &str = "return refund devolucion devolucao";
const REFUNDED_FLAGS: &str = "returned refunded devuelto devolvido reembolsado";
/// These may stand beside the word of a flag, as in `Is void` and `Cancelled at`.
const FLAG_WORDS: &str = "is es flag ind indicator line item sale transaction yn y at on date fecha";
const LOTS: &str = "lot lote batch serial charge serie imei";
const BINS: &str =
    "bin shelf aisle rack pallet estante estanteria pasillo prateleira lagerplatz binlocation shelflocation";
const EXPIRIES: &str = "expiry expiration expires exp bbd bbe bestbefore useby sellby caducidad vencimiento vence venc validade \
    mhd expire vto vcto vencto consumopreferente consumirantes bestbeforeend bestby prazovalidade expiracion expiracao \
    mindesthaltbarkeit mindesthaltbarkeitsdatum verfallsdatum";
/// These may stand beside such a word, as in `F. caducidad` and `Expires on`.
const EXPIRY_WORDS: &str =
    "date datum fecha data f fec fech dt on at lot lote batch serial serie item product";
const VARIANTS: &str = "size sizes colour color variant variation talla talle tamano tamanho cor variante grosse farbe \
    taille couleur";
const DATE_WORDS: &str = "date datum fecha data day dia time timestamp datetime";
/// These say that a date is that of the quantities.
const DATED_SUBJECTS: &str = "as of at on snapshot stock inventory count counted stocktake report balance closing period week \
    month corte inventario conteo recuento existencia estoque contagem saldo periodo semana mes hora";
const PERIODS: &str = "asof asat period week month periodo semana mes countedat countedon";
const DOCUMENTS: &str = "po purchaseorder deliverynote dispatchnote despatchnote packingslip packinglist asn grn albaran \
    remision remito guiadespacho guiaremision ordencompra ordemcompra pedidocompra oc notaentrega purchorder purchord \
    purchaseord purorder purord porder purchasingdocument purchasingdoc purchdoc supplierpo vendorpo customerpo custpo \
    supplierorder vendororder delnote delivnote ordenescompra ordcompra ordcomp ocompra odc pedcompra pedcomp \
    pedidoproveedor pedidoaproveedor pedidofornecedor notapedido notaencomenda encomendafornecedor guiaremessa ordno ordnr ordnum ordnbr ordid";
/// These name a document only beside a word for its number, because an `Order` may be a position or a quantity.
const ORDERS: &str = "order pedido ped encomenda shipment delivery dn";
/// Further words for the number of a document.
const NUMBERING: &str = "nro numb reference referencia folio doc";
/// No name of a document's number is longer, which bounds the search for its words.
const MAX_DOCUMENT_LETTERS: usize = 40;
const DUE_DATES: &str = "deliverydate expecteddate expecteddelivery expecteddeliverydate expectedat expectedarrival duedate \
    eta requireddate arrivaldate fechaentrega fechaprevista dataentrega dataprevista";
const SOURCES: &str = "from fromstore fromlocation sourcestore tiendaorigen sucursalorigen lojaorigem";

/// The kind of records in a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FileKind {
    /// The balances of another system's books.
    Stock,
    /// What staff have found on the shelves.
    Counts,
    /// What a till has sold.
    Sales,
    /// Goods that are ordered, shipped or returned.
    Transfers,
}

/// How a column can change the meaning of a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// It names the line's store.
    Store,
    /// It has words such as `Cancelled` or `Damaged`.
    Status,
    /// It says yes if the line has this state.
    Flag(LineState),
    /// It is filled only on a cancelled line.
    VoidReason,
    /// It names the unit of the quantity.
    Unit,
    /// It names a lot, a serial number or a bin, each of which has a part of the row's stock.
    Lot,
    /// It names a place that may be a part of the store or another store, so its lines are not added up unasked.
    Place,
    /// It dates the end of a lot's shelf life.
    Expiry,
    /// It has a size or a colour.
    Variant,
    /// It dates the quantity.
    Date,
    /// It has the number of an order or of a delivery note.
    Document,
    /// It says when goods are to arrive.
    DueDate,
    /// It names the store that goods come from.
    Source,
}

impl Role {
    /// Classifies a column by its name.
    pub fn of(name: &str, kind: FileKind) -> Option<Self> {
        let mut all = words(name);
        if all.len() > 2 {
            all.retain(|word| !is_listed(PARTICLES, word));
        }
        let without =
            |list: &str| String::from_iter(all.iter().filter(|word| !is_listed(list, word)).cloned());
        let has = |list: &str| all.iter().any(|word| is_listed(list, word));
        let only = |lists: &[&str]| all.iter().all(|word| lists.iter().any(|list| is_listed(list, word)));
        let (whole, subject) = (all.concat(), without(IDENTIFYING));
        let is_any = |lists: &[&str]| lists.iter().any(|list| is_listed(list, &key(name)));
        let is_sale = kind == FileKind::Sales;
        let is_selling_place = is_listed(SELLING_PLACES, &subject) || key(name).starts_with("location");

        Some(match without(FLAG_WORDS) {
            _ if is_listed(STORES, &subject) || (is_sale && is_listed(SELLING_PLACES, &subject)) => {
                Self::Store
            }
            _ if is_any(&[SHOP, SHOP_ES_PT, SITE, SITE_ES_PT, STORE_NAME, "storeid storelocation"])
                && (is_sale || !is_selling_place) =>
            {
                Self::Store
            }
            flag if flag == "training" && !is_sale => return None,
            flag if is_listed(VOID_FLAGS, &flag) => Self::Flag(LineState::Void),
            flag if is_sale && is_listed(RETURN_FLAGS, &flag) => Self::Flag(LineState::Return),
            flag if is_sale && is_listed(REFUNDED_FLAGS, &flag) => Self::Flag(LineState::Refunded),
            _ if is_sale && is_listed(VOID_REASONS, &whole) => Self::VoidReason,
            _ if has(STATUSES) && !has(OTHER_SUBJECTS) && !has(DATE_WORDS) => Self::Status,
            _ if (has(TYPES) && only(&[TYPES, LINE_SUBJECTS])) || whole == "direction" => Self::Status,
            _ if is_any(&[UNIT, VAGUE_UNIT]) => Self::Unit,
            _ if is_listed(LOTS, &subject) || is_listed(BINS, &subject) || is_lot_column(name) => Self::Lot,
            _ if is_any(&[PLACE, PLACE_ES_PT]) => Self::Place,
            _ if is_expiry(&all) => Self::Expiry,
            _ if has(VARIANTS)
                && only(&[VARIANTS, IDENTIFYING, "item product shoe"])
                && !has("id key ref") =>
            {
                Self::Variant
            }
            _ if is_listed(DUE_DATES, &whole) => Self::DueDate,
            _ if is_listed(PERIODS, &whole) || (has(DATE_WORDS) && only(&[DATE_WORDS, DATED_SUBJECTS])) => {
                Self::Date
            }
            _ if is_document(name) => Self::Document,
            _ if is_listed(SOURCES, &subject) => Self::Source,
            _ => return None,
        })
    }
}

/// Returns what a column's name says beside words such as `no.` and `de`.
pub fn lot_subject(name: &str) -> String {
    let is_telling =
        |word: &String| ![IDENTIFYING, PARTICLES, "nro"].iter().any(|list| is_listed(list, word));
    words(name).into_iter().filter(is_telling).collect()
}

fn is_expiry(words: &[String]) -> bool {
    let is_telling = |word: &&String| ![EXPIRY_WORDS, IDENTIFYING].iter().any(|list| is_listed(list, word));
    let rest = String::from_iter(words.iter().filter(is_telling).cloned());
    // Alone, `CAD` is a currency.
    let is_abbreviated = rest == "cad" && words.iter().any(|word| is_listed("f fec fech fecha", word));
    let bare = rest.strip_suffix("date").or(rest.strip_prefix("fecha")).unwrap_or(&rest);
    is_abbreviated || is_listed(EXPIRIES, bare)
}

/// Returns whether a column has a document's number. It compares letters and not words, because `PONUMBER` and `P.O. No.` have no
/// usable breaks.
fn is_document(name: &str) -> bool {
    fn after<'a>(text: &'a str, lists: &'static [&'static str]) -> impl Iterator<Item = &'a str> {
        lists.iter().flat_map(|list| list.split(' ')).filter_map(move |word| text.strip_prefix(word))
    }
    fn is_numbering(text: &str) -> bool {
        text.is_empty() || after(text, &[IDENTIFYING, NUMBERING]).any(is_numbering)
    }
    fn names(text: &str, is_numbered: bool) -> bool {
        after(text, &[DOCUMENTS]).any(is_numbering)
            || after(text, &[ORDERS]).any(|rest| is_numbering(rest) && (is_numbered || !rest.is_empty()))
            || after(text, &[IDENTIFYING, NUMBERING]).any(|rest| names(rest, true))
            || (is_numbered && after(text, &["de del do da"]).any(|rest| names(rest, true)))
    }
    let mut letters = words(name).concat();
    for noun in "compra entrega encomenda despacho pedido remision remessa proveedor fornecedor".split(' ') {
        for particle in ["de", "al", "ao"] {
            letters = letters.replace(&format!("{particle}{noun}"), noun);
        }
    }
    letters.len() <= MAX_DOCUMENT_LETTERS && names(&letters, name.contains(['#', '№']))
}

/// Returns whether the text above a table calls it an order or a delivery note.
pub fn is_document_title(title: &str) -> bool {
    let mut words = words(title);
    words.retain(|word| !is_listed(PARTICLES, word));
    let is_name = |part: &[String]| {
        let name = part.concat();
        name.len() > "grn".len() && is_listed(DOCUMENTS, &name)
    };
    words.windows(1).chain(words.windows(2)).any(is_name)
}
