// @ts-check
// The changes in an order's history, the payments that are due, and the documents that a search finds by their number.

import { messages } from "../../shared/locale.js";

export const text = messages({
  weighed: {
    en: "{item}: weighed {amount} (ordered {ordered})",
    es: "{item}: se pesó {amount} (se pidió {ordered})",
    pt: "{item}: pesou {amount} (pedido: {ordered})",
  },
  inPlaceOf: { en: "{goods} in place of {replaced}", es: "{goods} en lugar de {replaced}", pt: "{goods} no lugar de {replaced}" },
  added: { en: "added {goods}", es: "se agregó {goods}", pt: "acréscimo de {goods}" },
  removed: { en: "removed {goods}", es: "se quitó {goods}", pt: "retirada de {goods}" },
  moved: { en: "{goods} moved to {store}", es: "{goods} pasó a {store}", pt: "{goods} passou para {store}" },
  paymentsDue: { en: "Payments due", es: "Cobros pendientes", pt: "Pagamentos a receber" },
  paymentsDueSummary: { en: "Handed over and not paid", es: "Entregados y sin cobrar", pt: "Entregues e não pagos" },
  paymentsDueAbout: {
    en: "These customers have their goods and have not paid in full. Open an order to record its payment.",
    es: "Estos clientes tienen su mercadería y no han pagado todo. Abra un pedido para registrar su pago.",
    pt: "Estes clientes já têm a mercadoria e não pagaram tudo. Abra um pedido para registrar o pagamento.",
  },
  handedOverUnpaid: {
    en: "The customer has goods of this order and has not paid in full.",
    es: "El cliente tiene mercadería de este pedido y no ha pagado todo.",
    pt: "O cliente já tem mercadoria deste pedido e não pagou tudo.",
  },
  handedOverUncaptured: {
    en: "The customer has goods of this order, and its payment is only authorized. Capture it at your payment provider.",
    es: "El cliente tiene mercadería de este pedido y su pago solo está autorizado. Captúrelo en su proveedor de pagos.",
    pt: "O cliente já tem mercadoria deste pedido, e o pagamento está apenas autorizado. Capture-o no provedor de pagamentos.",
  },
  documents: { en: "Notes and other documents", es: "Albaranes y otros documentos", pt: "Notas e outros documentos" },
});
