// @ts-check
// Reports, the planner's suggestions, and what people and devices did.

import { messages } from "../../shared/locale.js";

export const text = messages({
  from: { en: "From", es: "Desde", pt: "De" },
  to: { en: "To", es: "Hasta", pt: "Até" },
  daysIn: {
    en: "Days are in the time zone {zone}.",
    es: "Los días usan la zona horaria {zone}.",
    pt: "Os dias usam o fuso horário {zone}.",
  },
  keptShare: { en: "Promises kept", es: "Promesas cumplidas", pt: "Promessas cumpridas" },
  exactShare: { en: "Counts that were exact", es: "Conteos exactos", pt: "Contagens exatas" },
  promiseExplained: {
    en: "A promise is an order line that a store must hand over. It is broken if the store turns out not to have the goods.",
    es: "Una promesa es una línea de pedido que una tienda debe entregar. Se incumple si resulta que la tienda no tiene la mercadería.",
    pt: "Uma promessa é uma linha de pedido que uma loja deve entregar. Ela é quebrada se a loja acaba não tendo a mercadoria.",
  },
  kept: { en: "Promises kept", es: "Cumplidas", pt: "Cumpridas" },
  broken: { en: "Promises broken", es: "Incumplidas", pt: "Quebradas" },
  moved: { en: "Moved", es: "Movidas", pt: "Movidas" },
  counts: { en: "Counts", es: "Conteos", pt: "Contagens" },
  exactCounts: { en: "Exact counts", es: "Conteos exactos", pt: "Contagens exatas" },
  byStore: { en: "By store", es: "Por tienda", pt: "Por loja" },
  byDay: { en: "By day", es: "Por día", pt: "Por dia" },
  day: { en: "Day", es: "Día", pt: "Dia" },
  losses: { en: "Losses by reason", es: "Pérdidas por motivo", pt: "Perdas por motivo" },
  noLosses: { en: "Nothing was lost on these days.", es: "No hubo pérdidas en estos días.", pt: "Não houve perdas nestes dias." },
  loss_other: { en: "other", es: "otros", pt: "outros" },
  "loss_missing at a count": { en: "missing at a count", es: "faltante en un conteo", pt: "falta em uma contagem" },
  "loss_lost in transit": { en: "lost in transit", es: "perdido en tránsito", pt: "perdido em trânsito" },
  partial: {
    en: "These figures are incomplete: {count} records of the history have yet to be read.",
    es: "Estas cifras están incompletas: faltan leer {count} registros del historial.",
    pt: "Estes números estão incompletos: faltam ler {count} registros do histórico.",
  },
  readOn: { en: "Continue reading", es: "Seguir leyendo", pt: "Continuar lendo" },
  trimmed: {
    en: "The history before {time} has been archived, and is not in these figures.",
    es: "El historial anterior a {time} está archivado y no figura en estas cifras.",
    pt: "O histórico anterior a {time} foi arquivado e não está nestes números.",
  },
  lists: { en: "Lists", es: "Listas", pt: "Listas" },
  listsHint: {
    en: "Each has a button that downloads it as a spreadsheet.",
    es: "Cada una tiene un botón para descargarla como planilla.",
    pt: "Cada uma tem um botão para baixá-la como planilha.",
  },
  stockOfStore: { en: "A store's stock", es: "Stock de una tienda", pt: "Estoque de uma loja" },
  makePlan: { en: "Show suggestions", es: "Ver sugerencias", pt: "Ver sugestões" },
  planning: { en: "Reading sales and stock", es: "Leyendo ventas y stock", pt: "Lendo vendas e estoque" },
  suggestionCount: {
    en: { one: "{count} suggestion", other: "{count} suggestions" },
    es: { one: "{count} sugerencia", other: "{count} sugerencias" },
    pt: { one: "{count} sugestão", other: "{count} sugestões" },
  },
  noSuggestions: { en: "The planner suggests nothing.", es: "El planificador no sugiere nada.", pt: "O planejador não sugere nada." },
  unlisted: {
    en: "{count} more are not shown. Choose a store to see them.",
    es: "No se muestran otras {count}. Elija una tienda para verlas.",
    pt: "Outras {count} não são mostradas. Escolha uma loja para vê-las.",
  },
  selectAll: { en: "Select all shown", es: "Seleccionar las visibles", pt: "Selecionar as visíveis" },
  selectNone: { en: "Select none", es: "Quitar la selección", pt: "Limpar a seleção" },
  accept: { en: "Accept", es: "Aceptar", pt: "Aceitar" },
  acceptCount: {
    en: { one: "Accept {count} suggestion", other: "Accept {count} suggestions" },
    es: { one: "Aceptar {count} sugerencia", other: "Aceptar {count} sugerencias" },
    pt: { one: "Aceitar {count} sugestão", other: "Aceitar {count} sugestões" },
  },
  accepted: { en: "Accepted", es: "Aceptada", pt: "Aceita" },
  acceptedEarlier: { en: "Already accepted today", es: "Ya aceptada hoy", pt: "Já aceita hoje" },
  toppedUp: {
    en: "{amount} added; the rest was already ordered",
    es: "Se agregó {amount}; el resto ya estaba pedido",
    pt: "Mais {amount}; o resto já estava pedido",
  },
  earlierCount: {
    en: "Already accepted, and not repeated: {count}.",
    es: "Ya aceptadas, y no repetidas: {count}.",
    pt: "Já aceitas, e não repetidas: {count}.",
  },
  acceptedCount: {
    en: { one: "{count} suggestion was accepted.", other: "{count} suggestions were accepted." },
    es: { one: "Se aceptó {count} sugerencia.", other: "Se aceptaron {count} sugerencias." },
    pt: { one: "{count} sugestão foi aceita.", other: "{count} sugestões foram aceitas." },
  },
  refusedCount: {
    en: "Refused: {count}. The list says why.",
    es: "Rechazadas: {count}. La lista dice por qué.",
    pt: "Recusadas: {count}. A lista diz por quê.",
  },
  planIsOld: {
    en: "These suggestions are more than {minutes} minutes old. Ask for new ones.",
    es: "Estas sugerencias tienen más de {minutes} minutos. Pida otras nuevas.",
    pt: "Estas sugestões têm mais de {minutes} minutos. Peça novas.",
  },
  changedSincePlan: {
    en: "Somebody has changed this since the suggestion was made.",
    es: "Alguien cambió esto después de la sugerencia.",
    pt: "Alguém alterou isto depois da sugestão.",
  },
  replenishment: { en: "Replenishment", es: "Reposición", pt: "Reposição" },
  replenishmentAbout: {
    en: "What will run out soon, and which store or supplier should send more.",
    es: "Qué se agotará pronto, y qué tienda o proveedor debería enviar más.",
    pt: "O que vai acabar em breve, e qual loja ou fornecedor deve enviar mais.",
  },
  minCover: { en: "Runs out within (days)", es: "Se agota en (días)", pt: "Acaba em (dias)" },
  cover: { en: "Fill up for (days)", es: "Reponer para (días)", pt: "Repor para (dias)" },
  onlySuppliers: { en: "Only from suppliers", es: "Solo de proveedores", pt: "Só de fornecedores" },
  source: { en: "From", es: "Origen", pt: "Origem" },
  supplierOptional: { en: "Supplier (optional)", es: "Proveedor (opcional)", pt: "Fornecedor (opcional)" },
  soldPerDay: { en: "Sold per day", es: "Ventas por día", pt: "Vendas por dia" },
  daysOfCover: { en: "Days left", es: "Días de stock", pt: "Dias de estoque" },
  expectedOn: { en: "Expected on", es: "Fecha prevista", pt: "Data prevista" },
  announcesDeliveries: {
    en: {
      one: "{count} delivery will be expected. Holdfast does not order it from the supplier.",
      other: "{count} deliveries will be expected. Holdfast does not order them from the supplier.",
    },
    es: {
      one: "Se esperará {count} entrega. Holdfast no la pide al proveedor.",
      other: "Se esperarán {count} entregas. Holdfast no las pide al proveedor.",
    },
    pt: {
      one: "{count} entrega será esperada. O Holdfast não a pede ao fornecedor.",
      other: "{count} entregas serão esperadas. O Holdfast não as pede ao fornecedor.",
    },
  },
  safetyStock: { en: "Safety stock", es: "Stock de seguridad", pt: "Estoque de segurança" },
  safetyStockAbout: {
    en: "How much to keep back from online orders, because it may be sold or lost before somebody picks it.",
    es: "Cuánto no ofrecer en línea, porque puede venderse o perderse antes de que alguien lo prepare.",
    pt: "Quanto não oferecer online, porque pode ser vendido ou perdido antes de alguém separar.",
  },
  hoursToPick: { en: "Hours until an order is picked", es: "Horas hasta preparar un pedido", pt: "Horas até separar um pedido" },
  now: { en: "Now", es: "Ahora", pt: "Agora" },
  suggested: { en: "Suggested", es: "Sugerido", pt: "Sugerido" },
  rankingBuffer: { en: "Prefer other stores below", es: "Preferir otras tiendas por debajo de", pt: "Preferir outras lojas abaixo de" },
  bufferReason: {
    en: "About {sold} sold and {lost} lost before a pick",
    es: "Unos {sold} vendidos y {lost} perdidos antes de preparar",
    pt: "Cerca de {sold} vendidos e {lost} perdidos antes da separação",
  },
  setsBuffers: {
    en: {
      one: "This sets the safety stock of {count} item. A minimum that somebody has set by hand is kept.",
      other: "This sets the safety stock of {count} items. A minimum that somebody has set by hand is kept.",
    },
    es: {
      one: "Esto fija el stock de seguridad de {count} artículo. Se conserva un mínimo fijado a mano.",
      other: "Esto fija el stock de seguridad de {count} artículos. Se conserva un mínimo fijado a mano.",
    },
    pt: {
      one: "Isto define o estoque de segurança de {count} item. Um mínimo definido à mão é mantido.",
      other: "Isto define o estoque de segurança de {count} itens. Um mínimo definido à mão é mantido.",
    },
  },
  countsToDo: { en: "Counts", es: "Conteos", pt: "Contagens" },
  countsAbout: {
    en: "The shelves whose stock is most likely to be wrong.",
    es: "Los estantes cuyo stock tiene más probabilidad de estar mal.",
    pt: "As prateleiras cujo estoque tem mais chance de estar errado.",
  },
  rowsPerStore: { en: "Items per store", es: "Artículos por tienda", pt: "Itens por loja" },
  daysUncounted: { en: "Days since a count", es: "Días sin contar", pt: "Dias sem contar" },
  opensStocktakes: {
    en: {
      one: "This opens a stocktake in {count} store, which its staff see on their phones.",
      other: "This opens a stocktake in each of {count} stores, which their staff see on their phones.",
    },
    es: {
      one: "Esto abre un inventario en {count} tienda, que el personal ve en sus teléfonos.",
      other: "Esto abre un inventario en cada una de {count} tiendas, que el personal ve en sus teléfonos.",
    },
    pt: {
      one: "Isto abre um inventário em {count} loja, que a equipe vê nos celulares.",
      other: "Isto abre um inventário em cada uma de {count} lojas, que a equipe vê nos celulares.",
    },
  },
  newestFirst: { en: "Newest first", es: "Los más recientes primero", pt: "Os mais recentes primeiro" },
  whoDidWhat: { en: "See what somebody did", es: "Ver qué hizo alguien", pt: "Ver o que alguém fez" },
  personOrDevice: { en: "Person or device", es: "Persona o dispositivo", pt: "Pessoa ou dispositivo" },
  show: { en: "Show", es: "Mostrar", pt: "Mostrar" },
  recentlyActive: { en: "Recently active", es: "Con actividad reciente", pt: "Com atividade recente" },
  lastAction: { en: "Last action", es: "Última acción", pt: "Última ação" },
  noAuthors: {
    en: "No recent movement names a person or a device.",
    es: "Ningún movimiento reciente indica una persona o un dispositivo.",
    pt: "Nenhum movimento recente indica uma pessoa ou um dispositivo.",
  },
  aPerson: {
    en: "What was done under this name, on any device",
    es: "Lo que se hizo con este nombre, en cualquier dispositivo",
    pt: "O que foi feito com este nome, em qualquer dispositivo",
  },
  aDevice: {
    en: "What was done with this key or account",
    es: "Lo que se hizo con esta clave o cuenta",
    pt: "O que foi feito com esta chave ou conta",
  },
  notInLedger: {
    en: "Changes of stock and orders. Edits of names and barcodes are not listed.",
    es: "Cambios de stock y de pedidos. No figuran los cambios de nombres ni de códigos de barras.",
    pt: "Alterações de estoque e de pedidos. As edições de nomes e códigos de barras não são listadas.",
  },
  didNothing: {
    en: "The history has nothing under this exact name.",
    es: "El historial no tiene nada con este nombre exacto.",
    pt: "O histórico não tem nada com este nome exato.",
  },
  overview: { en: "Promises and losses", es: "Promesas y pérdidas", pt: "Promessas e perdas" },
  stockValue: { en: "Stock value", es: "Valor del stock", pt: "Valor do estoque" },
  itemReport: { en: "Item balances", es: "Saldos por artículo", pt: "Saldos por item" },
  lost: { en: "Lost", es: "Perdido", pt: "Perdido" },
  lostAtCost: { en: "Lost, at cost", es: "Perdido, al costo", pt: "Perdido, a preço de custo" },
  foundAtCost: { en: "Found at counts, at cost", es: "Sobrante en conteos, al costo", pt: "Sobra em contagens, a preço de custo" },
  lostWithoutCost: {
    en: {
      one: "{count} lost item has no cost, and is missing from the values.",
      other: "{count} lost items have no cost, and are missing from the values.",
    },
    es: {
      one: "{count} artículo perdido no tiene costo y falta en los valores.",
      other: "{count} artículos perdidos no tienen costo y faltan en los valores.",
    },
    pt: {
      one: "{count} item perdido não tem custo e falta nos valores.",
      other: "{count} itens perdidos não têm custo e faltam nos valores.",
    },
  },
  largestLosses: { en: "Largest losses", es: "Mayores pérdidas", pt: "Maiores perdas" },
  largestLossesAbout: {
    en: "Up to 50 items, by value at the cost of each loss's time. Items without a cost come last.",
    es: "Hasta 50 artículos, por valor al costo vigente en cada pérdida. Los artículos sin costo van al final.",
    pt: "Até 50 itens, por valor ao custo vigente em cada perda. Os itens sem custo vêm por último.",
  },
  valueExplained: {
    en: "The stock at the end of a day in the time zone {zone}, at that day's costs.",
    es: "El stock al cierre de un día en la zona horaria {zone}, a los costos de ese día.",
    pt: "O estoque no fim de um dia no fuso horário {zone}, aos custos desse dia.",
  },
  valueAtCost: { en: "Value at cost", es: "Valor al costo", pt: "Valor a preço de custo" },
  stockedItems: { en: "Items with stock", es: "Artículos con stock", pt: "Itens com estoque" },
  withoutCost: { en: "Without a cost", es: "Sin costo", pt: "Sem custo" },
  belowZero: { en: "Below zero", es: "Con stock negativo", pt: "Com estoque negativo" },
  countsExplained: {
    en: "An item counts once in each store that has it. Items without a cost are missing from the value, and those below zero lower it.",
    es: "Un artículo cuenta una vez en cada tienda que lo tiene. Los artículos sin costo faltan en el valor, y los de stock negativo lo reducen.",
    pt: "Um item conta uma vez em cada loja que o tem. Os itens sem custo faltam no valor, e os de estoque negativo o reduzem.",
  },
  byCategory: { en: "By category", es: "Por categoría", pt: "Por categoria" },
  byStoreAndCategory: { en: "By store and category", es: "Por tienda y categoría", pt: "Por loja e categoria" },
  noCategory: { en: "No category", es: "Sin categoría", pt: "Sem categoria" },
  chooseStoreFirst: {
    en: "Choose a store to see its items.",
    es: "Elija una tienda para ver sus artículos.",
    pt: "Escolha uma loja para ver os itens.",
  },
  balancesAbout: {
    en: "Each line adds up from its opening to its closing balance. The download has a column for each kind of movement.",
    es: "Cada línea suma desde el saldo inicial hasta el final. La descarga tiene una columna por cada tipo de movimiento.",
    pt: "Cada linha soma do saldo inicial até o final. O download tem uma coluna para cada tipo de movimento.",
  },
  noBalances: {
    en: "No item had stock or movements on these days.",
    es: "Ningún artículo tuvo stock ni movimientos en estos días.",
    pt: "Nenhum item teve estoque nem movimentos nestes dias.",
  },
  otherChanges: { en: "Other", es: "Otros", pt: "Outros" },
  closingAtCost: { en: "Closing, at cost", es: "Saldo final, al costo", pt: "Saldo final, a preço de custo" },
  requestsTransfers: {
    en: {
      one: "{count} transfer line is requested. Its units are reserved until its store ships them.",
      other: "{count} transfer lines are requested. Their units are reserved until their stores ship them.",
    },
    es: {
      one: "Se solicita {count} línea de transferencia. Sus unidades quedan reservadas hasta que su tienda las envíe.",
      other: "Se solicitan {count} líneas de transferencia. Sus unidades quedan reservadas hasta que sus tiendas las envíen.",
    },
    pt: {
      one: "{count} linha de transferência é solicitada. As unidades ficam reservadas até a loja enviá-las.",
      other: "{count} linhas de transferência são solicitadas. As unidades ficam reservadas até as lojas enviá-las.",
    },
  },
  bySupplier: { en: "Deliveries by supplier", es: "Entregas por proveedor", pt: "Entregas por fornecedor" },
  noSupplier: { en: "No supplier", es: "Sin proveedor", pt: "Sem fornecedor" },
  lineCount: { en: "Lines", es: "Líneas", pt: "Linhas" },
  fallbackSupplierHint: {
    en: "For the items that have no supplier in the catalog.",
    es: "Para los artículos que no tienen proveedor en el catálogo.",
    pt: "Para os itens que não têm fornecedor no catálogo.",
  },
  leftOutStores: {
    en: "Left out, because they are closed: {names}.",
    es: "No se incluyen por estar cerradas: {names}.",
    pt: "Ficam de fora por estarem fechadas: {names}.",
  },
  leftOutItems: {
    en: "Left out, because their sale is stopped: {names}.",
    es: "No se incluyen por tener la venta detenida: {names}.",
    pt: "Ficam de fora por terem a venda suspensa: {names}.",
  },
  pausedStores: {
    en: "Paused stores are replenished, but give nothing away: {names}.",
    es: "Las tiendas en pausa se reponen, pero no ceden nada: {names}.",
    pt: "As lojas pausadas são repostas, mas não cedem nada: {names}.",
  },
  andOthers: { en: "{names} and {count} more", es: "{names} y {count} más", pt: "{names} e mais {count}" },
});

export const countReasons = messages({
  NEGATIVE: { en: "The stock is below zero", es: "El stock es negativo", pt: "O estoque está negativo" },
  GONE_QUIET: { en: "In stock, but has stopped selling", es: "Hay stock, pero dejó de venderse", pt: "Há estoque, mas parou de vender" },
  SHORT_PICKED: { en: "A picker did not find it", es: "No se encontró al preparar un pedido", pt: "Não foi encontrado na separação" },
  LONG_UNCOUNTED: { en: "Not counted for a long time", es: "Hace mucho que no se cuenta", pt: "Não é contado há muito tempo" },
});

/** The figures of the item report, by their names in the API. The page and the download derive `arrived` and `otherCorrections`. */
export const itemFigures = messages({
  opening: { en: "Opening", es: "Saldo inicial", pt: "Saldo inicial" },
  received: { en: "Received", es: "Recibido", pt: "Recebido" },
  arrived: { en: "From other stores", es: "De otras tiendas", pt: "De outras lojas" },
  transferredOut: { en: "To other stores", es: "A otras tiendas", pt: "Para outras lojas" },
  transferCancelled: { en: "Cancelled transfers", es: "Transferencias canceladas", pt: "Transferências canceladas" },
  sold: { en: "Sold", es: "Vendido", pt: "Vendido" },
  returned: { en: "Returned by customers", es: "Devuelto por clientes", pt: "Devolvido por clientes" },
  lost: { en: "Lost", es: "Perdido", pt: "Perdido" },
  found: { en: "Found at counts", es: "Sobrante en conteos", pt: "Sobra em contagens" },
  toSupplier: { en: "Returned to suppliers", es: "Devuelto a proveedores", pt: "Devolvido a fornecedores" },
  openingStock: { en: "Opening stock entered", es: "Carga de stock inicial", pt: "Implantação de estoque" },
  otherCorrections: { en: "Corrections", es: "Correcciones", pt: "Correções" },
  closing: { en: "Closing", es: "Saldo final", pt: "Saldo final" },
  lostInTransit: { en: "Lost on the way here", es: "Perdido en camino", pt: "Perdido a caminho" },
});
