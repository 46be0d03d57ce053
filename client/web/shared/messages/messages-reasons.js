// @ts-check
// The reasons that the page and the cluster record, by code.

import { messages } from "../locale.js";

export const reasons = messages({
  DAMAGED: { en: "Damaged", es: "Dañado", pt: "Avariado" },
  DAMAGED_ON_DELIVERY: { en: "Damaged on delivery", es: "Llegó dañado", pt: "Chegou avariado" },
  RETURNED_DAMAGED: { en: "Returned damaged", es: "Devuelto con daños", pt: "Devolvido com avaria" },
  OUT_OF_DATE: { en: "Out of date", es: "Vencido", pt: "Vencido" },
  STORE_USE: { en: "Store use", es: "Uso interno", pt: "Uso interno" },
  SHELF_COUNT: { en: "shelf count", es: "conteo de estante", pt: "contagem de prateleira" },
  COUNT_LIST: { en: "count list", es: "lista de conteo", pt: "lista de contagem" },
  DATE_CHECK: { en: "date check", es: "revisión de fechas", pt: "conferência de datas" },
  RECALLED: { en: "Recalled", es: "Retirado del mercado", pt: "Recolhido" },
  PICK_CHECK: { en: "pick check", es: "conteo al preparar", pt: "contagem na separação" },
  EMPTY_SHELF: { en: "empty shelf", es: "estante vacío", pt: "prateleira vazia" },
  SHORT_PICK: { en: "short pick", es: "faltante al preparar", pt: "falta na separação" },
  SUBSTITUTE: { en: "substitute", es: "sustitución", pt: "substituição" },
  WEIGHED: { en: "weighed", es: "pesado", pt: "pesado" },
  LINE_UNCHANGED: { en: "another line of the order changed", es: "cambió otra línea del pedido", pt: "outra linha do pedido mudou" },
  DID_NOT_ARRIVE: { en: "did not arrive", es: "no llegó", pt: "não chegou" },
  MISTAKE: { en: "entered by mistake", es: "ingresado por error", pt: "lançado por engano" },
  WASTE: { en: "waste", es: "merma", pt: "perda" },
  STOCKTAKE: { en: "stocktake", es: "inventario", pt: "inventário" },
  VOIDED: { en: "voided", es: "anulado", pt: "anulado" },
  REROUTED: { en: "rerouted", es: "derivado a otra tienda", pt: "redirecionado para outra loja" },
  CART_EDITED: { en: "the hold's lines were replaced", es: "se modificó el carrito", pt: "o carrinho foi alterado" },
  ORDER_EDITED: { en: "the order's lines were replaced", es: "se modificó el pedido", pt: "o pedido foi alterado" },
  RETURNED_UNSELLABLE: { en: "returned unsellable", es: "devuelto, no apto para la venta", pt: "devolvido, impróprio para venda" },
  REFUND_HELD: { en: "held for a decision", es: "retenido hasta que se decida", pt: "retido até uma decisão" },
  REFUND_AWAITS_CAPTURE: {
    en: "held until its payment is captured",
    es: "retenido hasta que se capture su pago",
    pt: "retido até a captura do pagamento",
  },
  PAYMENT_REVOKED: { en: "the order's payment was revoked", es: "se revocó el pago del pedido", pt: "o pagamento do pedido foi revogado" },
  DISMISSED: { en: "dismissed", es: "descartado", pt: "dispensado" },
  SUPPLIER_RETURN: { en: "supplier return", es: "devolución al proveedor", pt: "devolução ao fornecedor" },
  MATCHED: { en: "matched with its document", es: "conciliado con su documento", pt: "conciliado com o seu documento" },
  HANDED_OVER_UNPAID: { en: "handed over before payment", es: "entregado antes del pago", pt: "entregue antes do pagamento" },
  HANDED_OVER_ELSEWHERE: {
    en: "handed over by the earlier store",
    es: "entregado por la tienda anterior",
    pt: "entregue pela loja anterior",
  },
  HAND_OVER_UNDONE: {
    en: "the earlier store's hand-over was taken back",
    es: "se anuló la entrega de la tienda anterior",
    pt: "a entrega da loja anterior foi estornada",
  },
  ROW_RESTORED: {
    en: "restored: a cancelled transfer had returned these units to a removed row",
    es: "recuperado de una transferencia cancelada",
    pt: "recuperado de uma transferência cancelada",
  },
  KIT_WITHOUT_STOCK: { en: "a kit has no stock of its own", es: "un kit no tiene stock propio", pt: "um kit não tem estoque próprio" },
  NEGATIVE_IMPORT: { en: "import: negative balance", es: "saldo negativo importado", pt: "saldo negativo importado" },
  STORE_REMOVED: { en: "store removed", es: "tienda eliminada", pt: "loja removida" },
  CHANGED_IN_TILL: { en: "changed in the till", es: "modificado en la caja", pt: "alterado no caixa" },
  LETTERS_IN_OPENING: {
    en: "the opening stock includes earlier dead letters",
    es: "el stock inicial incluye eventos anteriores sin registrar",
    pt: "o estoque inicial inclui eventos anteriores não registrados",
  },
  MEDUSA_UNCOMMITTED: { en: "not committed in Medusa", es: "sin confirmar en Medusa", pt: "não confirmado no Medusa" },
  MEDUSA_NEGATIVE: { en: "negative stock in Medusa", es: "stock negativo en Medusa", pt: "estoque negativo no Medusa" },
});

export const text = messages({
  undoOfRun: { en: "undo of a bulk change", es: "anulación de un cambio masivo", pt: "estorno de uma alteração em massa" },
});
