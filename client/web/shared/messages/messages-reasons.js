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
  DISMISSED: { en: "dismissed", es: "descartado", pt: "dispensado" },
  SUPPLIER_RETURN: { en: "supplier return", es: "devolución al proveedor", pt: "devolução ao fornecedor" },
});
