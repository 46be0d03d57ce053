// @ts-check
// Warnings about goods that are counted before their delivery is received. Both the store view and the back office show them.

import { messages } from "../locale.js";

export const text = messages({
  receiveFirst: {
    en: "Still expected: {amount}. If those goods are here and no till has booked them, receive them before you count, or they will be booked twice.",
    es: "Falta recibir: {amount}. Si esa mercadería ya llegó y ninguna caja la registró, recíbala antes de contar, o se registrará dos veces.",
    pt: "Falta receber: {amount}. Se essa mercadoria já chegou e nenhum caixa a registrou, receba antes de contar, ou ela será registrada duas vezes.",
  },
  surpluses: {
    en: "Items with a surplus and an open delivery ({count}): {names}. If those goods were counted, subtract them from the count, or receiving them will book them twice.",
    es: "Artículos con sobrante y una entrega pendiente ({count}): {names}. Si se contó esa mercadería, réstela del conteo, o quedará duplicada al recibirla.",
    pt: "Itens com sobra e uma entrega pendente ({count}): {names}. Se essa mercadoria foi contada, desconte da contagem, ou ela ficará duplicada no recebimento.",
  },
  receivedSince: {
    en: "Items with a surplus that have received goods since they were counted ({count}): {names}. If the count included those goods, posting books them twice. Count these items again after you post.",
    es: "Artículos con sobrante que recibieron mercadería después de contarlos ({count}): {names}. Si el conteo incluía esa mercadería, quedará duplicada. Vuelva a contar estos artículos cuando el inventario esté cerrado.",
    pt: "Itens com sobra que receberam mercadoria depois da contagem ({count}): {names}. Se a contagem incluía essa mercadoria, ela ficará duplicada. Conte esses itens de novo depois de lançar o inventário.",
  },
});
