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
  lostUnits: { en: "Units lost", es: "Unidades perdidas", pt: "Unidades perdidas" },
  foundUnits: { en: "Units found", es: "Unidades encontradas", pt: "Unidades encontradas" },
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
  supplier: { en: "Supplier", es: "Proveedor", pt: "Fornecedor" },
  supplierOptional: { en: "Supplier (optional)", es: "Proveedor (opcional)", pt: "Fornecedor (opcional)" },
  soldPerDay: { en: "Sold per day", es: "Ventas por día", pt: "Vendas por dia" },
  daysOfCover: { en: "Days left", es: "Días de stock", pt: "Dias de estoque" },
  expectedOn: { en: "Expected on", es: "Fecha prevista", pt: "Data prevista" },
  shipsTransfers: {
    en: { one: "{count} transfer leaves its store's stock now.", other: "{count} transfers leave their stores' stock now." },
    es: {
      one: "{count} transferencia sale ahora del stock de su tienda.",
      other: "{count} transferencias salen ahora del stock de sus tiendas.",
    },
    pt: {
      one: "{count} transferência sai agora do estoque da sua loja.",
      other: "{count} transferências saem agora do estoque das suas lojas.",
    },
  },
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
});

export const countReasons = messages({
  NEGATIVE: { en: "The stock is below zero", es: "El stock es negativo", pt: "O estoque está negativo" },
  GONE_QUIET: { en: "In stock, but has stopped selling", es: "Hay stock, pero dejó de venderse", pt: "Há estoque, mas parou de vender" },
  SHORT_PICKED: { en: "A picker did not find it", es: "No se encontró al preparar un pedido", pt: "Não foi encontrado na separação" },
  LONG_UNCOUNTED: { en: "Not counted for a long time", es: "Hace mucho que no se cuenta", pt: "Não é contado há muito tempo" },
});
