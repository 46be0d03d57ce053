// @ts-check
// Lots, their dates and their recalls.

import { messages } from "../../shared/locale.js";

export const lotStatuses = messages({
  RECALLED: { en: "Recalled", es: "Retirado", pt: "Em recall" },
  EXPIRED: { en: "Expired", es: "Vencido", pt: "Vencido" },
  SHORT_DATED: { en: "Too near its date", es: "Muy cerca de su fecha", pt: "Muito perto da validade" },
});

export const text = messages({
  lot: { en: "Lot", es: "Lote", pt: "Lote" },
  lots: { en: "Lots", es: "Lotes", pt: "Lotes" },
  expiry: { en: "Expiry date", es: "Vencimiento", pt: "Validade" },
  lotNamed: { en: "Lot {lot}", es: "Lote {lot}", pt: "Lote {lot}" },
  lotAndDate: { en: "Lot {lot}, expiry {date}", es: "Lote {lot}, vencimiento {date}", pt: "Lote {lot}, validade {date}" },
  dated: { en: "Expiry {date}", es: "Vencimiento {date}", pt: "Validade {date}" },
  lotOf: { en: "Lot {lot} of {item}", es: "Lote {lot} de {item}", pt: "Lote {lot} de {item}" },
  likely: { en: "Likely left", es: "Resto probable", pt: "Saldo provável" },
  atMost: { en: "At most", es: "Como máximo", pt: "No máximo" },
  likelyAtCost: { en: "Likely, at cost", es: "Probable, al costo", pt: "Provável, a custo" },
  atMostAtCost: { en: "At most, at cost", es: "Máximo, al costo", pt: "Máximo, a custo" },
  likelyLots: { en: "Lots with units likely left", es: "Lotes con resto probable", pt: "Lotes com saldo provável" },
  withoutCost: { en: "Lots without a cost", es: "Lotes sin costo", pt: "Lotes sem custo" },
  figuresExplained: {
    en: "“Likely left” assumes that the earliest dates were sold first. “At most” holds whichever were sold.",
    es: "“Resto probable” supone que se vendió primero lo que vence antes. “Como máximo” vale sin importar qué se vendió.",
    pt: "“Saldo provável” supõe que o que vence antes foi vendido primeiro. “No máximo” vale seja qual for o que foi vendido.",
  },
  lotsUnread: { en: "The lots cannot be read.", es: "No se pueden leer los lotes.", pt: "Não foi possível ler os lotes." },

  expiring: { en: "Expiring", es: "Por vencer", pt: "A vencer" },
  expiringLots: { en: "Lots that expire or have expired", es: "Lotes por vencer o vencidos", pt: "Lotes a vencer ou vencidos" },
  expiringSummary: {
    en: "Lots that expire within {count} days, or have expired",
    es: "Lotes que vencen en {count} días, o ya vencidos",
    pt: "Lotes que vencem em {count} dias, ou já vencidos",
  },
  byToday: { en: "Today or earlier", es: "Hoy o antes", pt: "Hoje ou antes" },
  withinDays: { en: "Within {count} days", es: "En {count} días o menos", pt: "Em até {count} dias" },
  noneExpiring: { en: "No lot expires by then.", es: "Ningún lote vence hasta entonces.", pt: "Nenhum lote vence até lá." },
  tooMany: {
    en: "There are more than {most} lots. Choose a store, or fewer days.",
    es: "Hay más de {most} lotes. Elija una tienda o menos días.",
    pt: "Há mais de {most} lotes. Escolha uma loja ou menos dias.",
  },
  minShelfLife: { en: "Minimum shelf life, in days", es: "Vida útil mínima, en días", pt: "Validade mínima, em dias" },
  minShelfLifeHint: {
    en: "Its lots go off sale this many days before their date.",
    es: "Sus lotes salen de la venta esta cantidad de días antes de vencer.",
    pt: "Seus lotes saem de venda esse número de dias antes de vencer.",
  },
  badShelfLife: {
    en: "Enter a whole number of days, up to {most}.",
    es: "Ingrese un número entero de días, hasta {most}.",
    pt: "Informe um número inteiro de dias, até {most}.",
  },

  recalledLots: { en: "Recalled lots", es: "Lotes retirados", pt: "Lotes em recall" },
  noRecalls: {
    en: "No lot is recalled. To recall one, open its item.",
    es: "No hay lotes retirados. Para retirar uno, abra su artículo.",
    pt: "Nenhum lote está em recall. Para iniciar um, abra o item.",
  },
  recallsToCheck: { en: "Recalls to check", es: "Retiros por revisar", pt: "Recalls a conferir" },
  recallsSummary: {
    en: "Stores that have yet to check their shelves",
    es: "Tiendas que aún deben revisar sus estantes",
    pt: "Lojas que ainda precisam conferir as prateleiras",
  },
  recallsAbout: {
    en: "Staff write off what they find of the lot, and release the rest. This covers the last {count} items that had a lot recalled.",
    es: "El personal da de baja lo que encuentra del lote y libera el resto. Abarca los últimos {count} artículos con un lote retirado.",
    pt: "A equipe dá baixa no que encontrar do lote e libera o resto. Abrange os últimos {count} itens com um lote em recall.",
  },
  recallALot: { en: "Recall a lot", es: "Retirar un lote", pt: "Recall de um lote" },
  recall: { en: "Recall the lot", es: "Retirar el lote", pt: "Iniciar o recall" },
  recallOf: { en: "Recall a lot of {item}", es: "Retirar un lote de {item}", pt: "Recall de um lote de {item}" },
  recallExplained: {
    en: "Every store blocks the most that it can have of this lot, and what arrives later. The other lots stay on sale. If some of it was received without its code or date, stop the sale of the item instead.",
    es: "Cada tienda bloquea lo máximo que puede tener de este lote, y lo que llegue después. Los demás lotes siguen a la venta. Si una parte se recibió sin su código ni su fecha, detenga la venta del artículo.",
    pt: "Cada loja bloqueia o máximo que pode ter deste lote, e o que chegar depois. Os outros lotes continuam à venda. Se parte dele foi recebida sem código nem validade, suspenda a venda do item.",
  },
  neverHad: {
    en: "No store has recorded the lot “{lot}” of this item, so its recall blocks nothing that is in stock. Check the spelling.",
    es: "Ninguna tienda registró el lote “{lot}” de este artículo, así que retirarlo no bloquea nada de lo que hay en stock. Revise cómo está escrito.",
    pt: "Nenhuma loja registrou o lote “{lot}” deste item, então o recall não bloqueia nada do que há em estoque. Confira a grafia.",
  },
  unknownCode: { en: "Unknown code", es: "Código desconocido", pt: "Código desconhecido" },
  recallAnyway: {
    en: "The code is right. Block it if it arrives.",
    es: "El código es correcto. Bloquearlo si llega.",
    pt: "O código está certo. Bloquear se chegar.",
  },
  recalled: {
    en: "The lot is recalled in every store.",
    es: "El lote está retirado en todas las tiendas.",
    pt: "O lote está em recall em todas as lojas.",
  },
  isRecalled: { en: "Lot {lot} is recalled", es: "El lote {lot} está retirado", pt: "O lote {lot} está em recall" },
  recalledAt: { en: "Recalled since", es: "Retirado desde", pt: "Em recall desde" },
  recalledSince: {
    en: "Recalled in every store since {time}",
    es: "Retirado en todas las tiendas desde {time}",
    pt: "Em recall em todas as lojas desde {time}",
  },
  endRecall: { en: "End the recall", es: "Terminar el retiro", pt: "Encerrar o recall" },
  endExplained: {
    en: "The units that are still blocked for lot {lot} go on sale again in every store, and later arrivals are not blocked.",
    es: "Las unidades que siguen bloqueadas por el lote {lot} vuelven a la venta en todas las tiendas, y lo que llegue después no se bloquea.",
    pt: "As unidades ainda bloqueadas pelo lote {lot} voltam à venda em todas as lojas, e o que chegar depois não é bloqueado.",
  },
  ended: { en: "The recall has ended.", es: "El retiro terminó.", pt: "O recall foi encerrado." },
  releaseRecalled: {
    en: "These units may be of a recalled lot. Write off what the store has found of it first, because releasing says that none is left.",
    es: "Estas unidades pueden ser de un lote retirado. Dé de baja primero lo que la tienda encontró, porque liberar indica que no queda nada.",
    pt: "Estas unidades podem ser de um lote em recall. Dê baixa antes no que a loja encontrou, pois liberar indica que não resta nada.",
  },

  whereItWent: { en: "Where it came in and went", es: "Dónde entró y adónde fue", pt: "Onde entrou e para onde foi" },
  staysExplained: {
    en: "Transfers count the most that can have been of this lot. Sales and write-offs count only those that named it.",
    es: "Las transferencias cuentan lo máximo que pudo ser de este lote. Las ventas y bajas, solo las que lo indicaron.",
    pt: "As transferências contam o máximo que pode ter sido deste lote. As vendas e baixas, só as que o indicaram.",
  },
  storesToCheck: { en: "Stores yet to check", es: "Tiendas por revisar", pt: "Lojas a conferir" },
  toCheck: { en: "Yet to check", es: "Por revisar", pt: "A conferir" },
  byDate: { en: "Same date, no code", es: "Misma fecha, sin código", pt: "Mesma validade, sem código" },
  arrived: { en: "First arrival", es: "Primera entrada", pt: "Primeira entrada" },
  goneBy: { en: "Gone by", es: "Agotado a más tardar", pt: "Esgotado até" },
  fromStores: { en: "From stores", es: "De tiendas", pt: "De lojas" },
  toStores: { en: "To stores", es: "A tiendas", pt: "Para lojas" },
  sold: { en: "Sold", es: "Vendido", pt: "Vendido" },
  writtenOff: { en: "Written off", es: "Dado de baja", pt: "Baixado" },
  earlierArchived: {
    en: "The history before {time} has been archived, so stores that had none of the lot left by then may be missing.",
    es: "El historial anterior a {time} está archivado, así que pueden faltar tiendas que ya no tenían el lote.",
    pt: "O histórico anterior a {time} foi arquivado, então podem faltar lojas que já não tinham o lote.",
  },
  openOrders: {
    en: "Open orders that may get it",
    es: "Pedidos abiertos que pueden recibirlo",
    pt: "Pedidos em aberto que podem recebê-lo",
  },
  shippedOrders: {
    en: "Shipped orders that may have had it",
    es: "Pedidos entregados que pudieron llevarlo",
    pt: "Pedidos entregues que podem tê-lo levado",
  },
  noOrders: { en: "There are none.", es: "No hay ninguno.", pt: "Não há nenhum." },

  lotOptional: { en: "Lot and expiry date (optional)", es: "Lote y vencimiento (opcional)", pt: "Lote e validade (opcional)" },
  enter: { en: "Add a lot", es: "Agregar lote", pt: "Informar lote" },
  otherLot: { en: "Another lot", es: "Otro lote", pt: "Outro lote" },
  badCode: {
    en: "Enter the lot's code as it is printed.",
    es: "Ingrese el código del lote tal como está impreso.",
    pt: "Informe o código do lote como está impresso.",
  },
  badDate: {
    en: "Enter the whole expiry date, with a year of four digits.",
    es: "Ingrese la fecha de vencimiento completa, con un año de cuatro dígitos.",
    pt: "Informe a data de validade completa, com um ano de quatro dígitos.",
  },
  byLot: { en: "Count by lot (optional)", es: "Contar por lote (opcional)", pt: "Contar por lote (opcional)" },
  byLotExplained: {
    en: "This replaces the item's lots in this store, so fill in every lot that is there. Other units have no known lot.",
    es: "Esto reemplaza los lotes del artículo en esta tienda, así que complete todos los que haya. Las demás unidades quedan sin lote conocido.",
    pt: "Isto substitui os lotes do item nesta loja, então preencha todos os que houver. As outras unidades ficam sem lote conhecido.",
  },
  lotNeeded: {
    en: "Enter the lot or the date of these units.",
    es: "Ingrese el lote o la fecha de estas unidades.",
    pt: "Informe o lote ou a validade destas unidades.",
  },
  moreThanCounted: {
    en: "The lots add up to {amount}, which is more than was counted.",
    es: "Los lotes suman {amount}, más de lo que se contó.",
    pt: "Os lotes somam {amount}, mais do que foi contado.",
  },
});
