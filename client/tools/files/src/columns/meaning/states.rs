//! Reads what a status cell says about its line.

use super::roles::Role;
use crate::columns::header::{is_listed, key};

/// What a line is, according to its status.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LineState {
    /// Nothing sets it apart: it is completed, available or blank.
    Ordinary,
    /// It is a sale, or goods that left.
    Outbound,
    /// It is a purchase, or goods that arrived.
    Inbound,
    /// It was cancelled, and moved nothing.
    Void,
    /// It is a customer's return.
    Return,
    /// It was sold, and has been refunded since.
    Refunded,
    /// Its goods are damaged, expired or otherwise unfit for sale.
    Unsellable,
    /// Its goods are on their way, sold or lost.
    Absent,
    /// It is ordered, reserved or not yet final. In a stock file, that may also describe the item and not the line.
    Pending,
    /// The word is not known.
    Unknown,
}

const WORDS: [(LineState, &str); 9] = [
    (
        LineState::Ordinary,
        "ok normal valid completed complete done closed paid settled posted final finalized finalised approved success \
         successful processed fulfilled unfulfilled authorized authorised partiallypaid active available sellable unrestricted good new instock lowstock outofstock counted \
         completado completada completo pagado pagada cerrado cerrada finalizado finalizada vigente valido valida emitido \
         emitida aprobado activo activa disponible libre bueno concluido concluida pago paga fechado ativo disponivel",
    ),
    (LineState::Outbound, "sale sales venta venda out outbound issue issued stockout salida saida"),
    (
        LineState::Inbound,
        "purchase purchases compra in inbound receipt received stockin restock entrada recibido",
    ),
    (
        LineState::Void,
        "void voided voidsale postvoid cancel cancelled canceled cancellation deleted aborted abandoned failed declined \
         rejected annulled training anulado anulada anulacion cancelado cancelada cancelacion cancelamento eliminado \
         eliminada rechazado rechazada estornado estornada storno storniert",
    ),
    (
        LineState::Return,
        "return returns refund creditnote devolucion devolucao reembolso notacredito notadecredito abono retour",
    ),
    (LineState::Refunded, "returned refunded devuelto devuelta devolvido devolvida reembolsado reembolsada"),
    (
        LineState::Unsellable,
        "damaged damage defective broken faulty quarantine quarantined blocked expired hold onhold qchold qualityhold \
         inspection qualityinspection unsellable unsaleable nonsellable notsellable unfulfillable recalled \
         customerdamaged warehousedamaged danado danada defectuoso averiado caducado caducada vencido vencida cuarentena \
         bloqueado bloqueada merma danificado avariado quarentena roto rota rotura roturas quebrado dmg outofdate rtv \
         danados mermas retenido controldecalidad",
    ),
    (
        LineState::Absent,
        "intransit transit entransito emtransito transito sold vendido vendida lost stolen scrap scrapped writtenoff disposed \
         perdido robado encamino acaminho pendientederecibir",
    ),
    (
        LineState::Pending,
        "onorder ordered incoming expected pending reserved allocated committed draft quote quotation parked suspended \
         layaway unpaid pedido reservado reservada apartado pendiente borrador cotizacion presupuesto pendente orcamento",
    ),
];

const YES: &str = "1 10 y yes t true x s si sim v verdadero verdadeiro";

impl LineState {
    /// Reads a cell of a column with this role. Only a status, a flag and the name of a bin say anything.
    pub fn of(role: Role, cell: &str) -> Self {
        if cell.is_empty() {
            return Self::Ordinary;
        }
        match role {
            Role::Flag(state) => {
                let is_yes = is_listed(YES, &key(cell)) && cell != "10";
                let is_dated = state == Self::Void && !super::possible_dates(cell).is_empty();
                if is_yes || is_dated || Self::named(cell) == state { state } else { Self::Ordinary }
            }
            Role::VoidReason
                if cell != "0" && !crate::columns::ids::is_placeholder(cell) && key(cell) != "none" =>
            {
                Self::Void
            }
            Role::Status | Role::Lot | Role::Place => Self::named(cell),
            _ => Self::Ordinary,
        }
    }

    fn named(cell: &str) -> Self {
        let find =
            |word: &str| WORDS.iter().find(|(_, words)| is_listed(words, word)).map(|(state, _)| *state);
        // A phrase such as `Cancelled by customer` or `wc-cancelled` is known by its one telling word.
        let of_phrase = || {
            let words = crate::columns::vocabulary::words(cell);
            let is_qualified =
                words.iter().any(|word| is_listed("not no non nao sin partial partially parcial", word));
            let telling = [Self::Void, Self::Return, Self::Refunded];
            words.iter().filter_map(|word| find(word)).find(|state| telling.contains(state) && !is_qualified)
        };
        find(&key(cell)).or_else(of_phrase).unwrap_or(Self::Unknown)
    }
}
