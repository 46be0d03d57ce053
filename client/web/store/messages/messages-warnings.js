// @ts-check
// Stop-sales, and the state of the store.

import { messages } from "../../shared/locale.js";

export const text = messages({
  badge: { en: "Sale stopped", es: "Venta detenida", pt: "Venda suspensa" },
  stopped: { en: "Do not sell {name}.", es: "No venda {name}.", pt: "Não venda {name}." },
  partStopped: {
    en: "Do not sell {name}: it contains {part}.",
    es: "No venda {name}: contiene {part}.",
    pt: "Não venda {name}: contém {part}.",
  },
  reason: { en: "Reason: {reason}", es: "Motivo: {reason}", pt: "Motivo: {reason}" },
  since: { en: "Sale stopped {time}.", es: "Venta detenida: {time}.", pt: "Venda suspensa: {time}." },
  keepOffShelf: { en: "Keep it off the shelf.", es: "No lo deje en el estante.", pt: "Não deixe na prateleira." },
  notForOrder: {
    en: "It cannot be picked or handed over. If it is packed, take it out.",
    es: "No se puede preparar ni entregar. Si ya está empacado, sáquelo.",
    pt: "Não pode ser separado nem entregue. Se já estiver embalado, retire-o.",
  },
  mayBeKit: {
    en: "This order has the parts of that kit. If the customer ordered the kit, do not hand it over.",
    es: "Este pedido tiene los componentes de ese kit. Si el cliente pidió el kit, no lo entregue.",
    pt: "Este pedido tem os componentes desse kit. Se o cliente pediu o kit, não o entregue.",
  },
  paused: {
    en: "This store is paused, and gets no new orders.",
    es: "Esta tienda está en pausa y no recibe pedidos nuevos.",
    pt: "Esta loja está pausada e não recebe novos pedidos.",
  },
  pausedUntil: {
    en: "This store is paused until {time}, and gets no new orders.",
    es: "Esta tienda está en pausa y no recibe pedidos nuevos. Reabre: {time}.",
    pt: "Esta loja está pausada e não recebe novos pedidos. Reabre: {time}.",
  },
  closed: {
    en: "This store is closed. It gets no new orders, and its open ones may move to other stores.",
    es: "Esta tienda está cerrada. No recibe pedidos nuevos, y los pendientes pueden pasar a otras tiendas.",
    pt: "Esta loja está fechada. Não recebe novos pedidos, e os pendentes podem ir para outras lojas.",
  },
});
