// @ts-check
// The month in money, and the value of the goods in transit.

import { messages } from "../../shared/locale.js";

export const text = messages({
  monthEnd: { en: "Month end", es: "Cierre de mes", pt: "Fechamento do mês" },
  month: { en: "Month", es: "Mes", pt: "Mês" },
  otherDays: { en: "Other days", es: "Otro período", pt: "Outro período" },
  timeZone: { en: "Time zone", es: "Zona horaria", pt: "Fuso horário" },
  valueIn: { en: "Stock value ({currency})", es: "Valor de las existencias ({currency})", pt: "Valor do estoque ({currency})" },
  storesIn: {
    en: "Movements in stores ({currency})",
    es: "Movimientos en tiendas ({currency})",
    pt: "Movimentação nas lojas ({currency})",
  },
  transitIn: { en: "Goods in transit ({currency})", es: "Mercadería en tránsito ({currency})", pt: "Mercadoria em trânsito ({currency})" },
  byStoreIn: { en: "By store ({currency})", es: "Por tienda ({currency})", pt: "Por loja ({currency})" },
  atStart: { en: "Opening", es: "Al inicio", pt: "No início" },
  atEnd: { en: "Closing", es: "Al cierre", pt: "No fechamento" },
  inStores: { en: "In stores", es: "En tiendas", pt: "Nas lojas" },
  inTransit: { en: "In transit", es: "En tránsito", pt: "Em trânsito" },
  total: { en: "Total", es: "Total", pt: "Total" },
  totalWithTransit: { en: "Total with goods in transit", es: "Total con mercadería en tránsito", pt: "Total com mercadoria em trânsito" },
  transfers: { en: "Transfers", es: "Transferencias", pt: "Transferências" },
  closingByCategory: { en: "Closing value by category", es: "Existencias finales por categoría", pt: "Estoque final por categoria" },
  byStoreAbout: {
    en: "Transfers and Other are net amounts, which the download has line by line. Goods in transit count for the store that expects them.",
    es: "Transferencias y Otros son importes netos, que la descarga desglosa. La mercadería en tránsito figura en la tienda de destino.",
    pt: "Transferências e Outros são valores líquidos, que o download detalha. A mercadoria em trânsito aparece na loja de destino.",
  },
  explained: {
    en: "Each movement has its item's cost of that time, and each balance the cost of its date. Revaluation is the effect of changed costs.",
    es: "Cada movimiento se valora al costo vigente en su momento, y cada saldo al de su fecha. La revaluación es el efecto de los cambios de costo.",
    pt: "Cada movimento é avaliado pelo custo vigente no momento, e cada saldo pelo da sua data. A reavaliação é o efeito das mudanças de custo.",
  },
  withoutCost: {
    en: {
      one: "{count} item has no cost, and is missing from these values.",
      other: "{count} items have no cost, and are missing from these values. An item counts once in each store.",
    },
    es: {
      one: "{count} artículo no tiene costo y falta en estos valores.",
      other: "{count} artículos no tienen costo y faltan en estos valores. Un artículo cuenta una vez en cada tienda.",
    },
    pt: {
      one: "{count} item não tem custo e falta nestes valores.",
      other: "{count} itens não têm custo e faltam nestes valores. Um item conta uma vez em cada loja.",
    },
  },
  negativeValue: {
    en: "A closing value or a value in transit is negative. Look for a missing receipt or a wrong date in:",
    es: "Las existencias finales o el valor en tránsito son negativos. Busque una recepción que falte o una fecha equivocada en:",
    pt: "O estoque final ou o valor em trânsito é negativo. Procure um recebimento que falte ou uma data errada em:",
  },
  nothingValued: {
    en: "No item with a cost had stock or movements on these days. Choose another month.",
    es: "Ningún artículo con costo tuvo existencias ni movimientos en estos días. Elija otro mes.",
    pt: "Nenhum item com custo teve estoque nem movimentos nestes dias. Escolha outro mês.",
  },
  noCosts: {
    en: "This report shows costs, which your role may not see.",
    es: "Este informe muestra costos, que su rol no puede ver.",
    pt: "Este relatório mostra custos, que a sua função não pode ver.",
  },
  wrongDays: {
    en: "Choose a first day within the last {days} days, and a last day that is not before it.",
    es: "Elija un primer día dentro de los últimos {days} días, y un último día que no sea anterior a él.",
    pt: "Escolha um primeiro dia dentro dos últimos {days} dias, e um último dia que não seja anterior a ele.",
  },
  valueOn: { en: "At the end of", es: "Al cierre del", pt: "No fim de" },
  trimmedValue: {
    en: "The history before {time} has been archived, so these are the quantities of that time.",
    es: "El historial anterior a {time} está archivado, así que estas son las cantidades de ese momento.",
    pt: "O histórico anterior a {time} foi arquivado, então estas são as quantidades daquele momento.",
  },
});

/** The lines of a statement. */
export const lines = messages({
  opening: { en: "Opening value", es: "Existencias iniciales", pt: "Estoque inicial" },
  openingStock: { en: "Opening stock entered", es: "Carga de stock inicial", pt: "Implantação de estoque" },
  received: { en: "Purchases", es: "Compras", pt: "Compras" },
  toSupplier: { en: "Returned to suppliers", es: "Devoluciones de compras", pt: "Devoluções de compras" },
  sold: { en: "Sales, at cost", es: "Costo de ventas", pt: "Custo das vendas" },
  returned: { en: "Returned by customers", es: "Devoluciones de ventas", pt: "Devoluções de vendas" },
  lost: { en: "Losses", es: "Mermas y faltantes", pt: "Perdas e faltas" },
  found: { en: "Found at counts", es: "Sobrantes de inventario", pt: "Sobras de inventário" },
  arrived: { en: "From other stores", es: "Transferencias recibidas", pt: "Transferências recebidas" },
  transferredOut: { en: "To other stores", es: "Transferencias enviadas", pt: "Transferências enviadas" },
  transferCancelled: { en: "Cancelled transfers", es: "Transferencias canceladas", pt: "Transferências canceladas" },
  otherCorrections: { en: "Corrections", es: "Correcciones", pt: "Correções" },
  revaluation: { en: "Revaluation", es: "Revaluación", pt: "Reavaliação" },
  closing: { en: "Closing value", es: "Existencias finales", pt: "Estoque final" },
  inTransitOpening: { en: "In transit at the start", es: "En tránsito al inicio", pt: "Em trânsito no início" },
  netShipped: {
    en: "Shipped, less arrived or cancelled",
    es: "Enviado, menos lo recibido o cancelado",
    pt: "Enviado, menos o recebido ou cancelado",
  },
  lostInTransit: { en: "Lost in transit", es: "Pérdidas en tránsito", pt: "Perdas em trânsito" },
  inTransitRevaluation: { en: "Revaluation in transit", es: "Revaluación en tránsito", pt: "Reavaliação em trânsito" },
  inTransitClosing: { en: "In transit at the end", es: "En tránsito al cierre", pt: "Em trânsito no fechamento" },
});
