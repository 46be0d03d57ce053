// @ts-check
// The month in money, the value of the goods in transit, closed periods, and the chain's time zone.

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
    en: "A balance or a value in transit is negative. Look for a missing receipt or a wrong date in:",
    es: "Un saldo o el valor en tránsito es negativo. Busque una recepción que falte o una fecha equivocada en:",
    pt: "Um saldo ou o valor em trânsito é negativo. Procure um recebimento que falte ou uma data errada em:",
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
  ledgerTrimmed: {
    en: "The movements of these days have been archived, so their figures cannot be computed. Choose later days, or a closed period under Month end.",
    es: "Los movimientos de estos días están archivados, así que no se pueden calcular sus cifras. Elija días posteriores, o un período cerrado en Cierre de mes.",
    pt: "Os movimentos destes dias foram arquivados, então não é possível calcular os seus números. Escolha dias posteriores, ou um período fechado em Fechamento do mês.",
  },
  booksRebuilding: {
    en: "The server is preparing its books, as it does after an upgrade. Trading goes on. Try this report again in a few minutes.",
    es: "El servidor está preparando sus libros, como ocurre tras una actualización. Las ventas continúan. Vuelva a abrir este informe en unos minutos.",
    pt: "O servidor está preparando os seus livros, como acontece após uma atualização. As vendas continuam. Abra este relatório de novo em alguns minutos.",
  },
  zoneExplained: {
    en: "The days of the books start at midnight in this zone. All dates and times in the back office use it, in any browser.",
    es: "Los días contables empiezan a medianoche en esta zona. Todas las fechas y horas de la administración la usan, en cualquier navegador.",
    pt: "Os dias contábeis começam à meia-noite neste fuso. Todas as datas e horários da administração o usam, em qualquer navegador.",
  },
  noZone: {
    en: "The chain has no time zone yet, so dates and times are in UTC, and no period can be closed.",
    es: "La cadena aún no tiene zona horaria, así que las fechas y horas están en UTC y no se puede cerrar ningún período.",
    pt: "A rede ainda não tem fuso horário, então as datas e os horários estão em UTC e nenhum período pode ser fechado.",
  },
  setZone: { en: "Set the time zone", es: "Definir la zona horaria", pt: "Definir o fuso horário" },
  changeZone: { en: "Change the time zone", es: "Cambiar la zona horaria", pt: "Alterar o fuso horário" },
  zoneChangeWarning: {
    en: "Movements near midnight may fall on another day in the reports. Closed periods keep their figures.",
    es: "Los movimientos cercanos a la medianoche pueden pasar a otro día en los informes. Los períodos cerrados conservan sus cifras.",
    pt: "Os movimentos perto da meia-noite podem passar para outro dia nos relatórios. Os períodos fechados mantêm os seus números.",
  },
  zoneSaved: {
    en: "The chain's time zone is {zone}.",
    es: "La zona horaria de la cadena es {zone}.",
    pt: "O fuso horário da rede é {zone}.",
  },
  zoneUnknown: {
    en: "This browser does not know the time zone {zone}, and uses UTC. Update it before you enter dates.",
    es: "Este navegador no conoce la zona horaria {zone} y usa UTC. Actualícelo antes de ingresar fechas.",
    pt: "Este navegador não conhece o fuso horário {zone} e usa UTC. Atualize-o antes de digitar datas.",
  },
});

export const closing = messages({
  open: { en: "Open", es: "Abierto", pt: "Aberto" },
  closed: { en: "Closed", es: "Cerrado", pt: "Fechado" },
  partlyClosed: { en: "Overlaps a closed period", es: "Abarca días de un período cerrado", pt: "Abrange dias de um período fechado" },
  partOfClosed: {
    en: "These days are not exactly a closed period, so their figures can still change. The final figures are in:",
    es: "Estos días no coinciden con un período cerrado, así que sus cifras aún pueden cambiar. Las cifras definitivas están en:",
    pt: "Estes dias não coincidem com um período fechado, então os seus números ainda podem mudar. Os números definitivos estão em:",
  },
  upTo: { en: "All days up to {day}", es: "Todos los días hasta el {day}", pt: "Todos os dias até {day}" },
  period: { en: "Period", es: "Período", pt: "Período" },
  closedPeriods: { en: "Closed periods", es: "Períodos cerrados", pt: "Períodos fechados" },
  closedAt: { en: "Closed on", es: "Fecha de cierre", pt: "Data do fechamento" },
  close: { en: "Close the period", es: "Cerrar el período", pt: "Fechar o período" },
  closeExplained: {
    en: "These days are closed for all stores, and their figures no longer change. Items with invoice costs get their weighted average cost. An entry that is dated into them later still corrects the stock, and its value appears in the open period.",
    es: "Estos días se cierran para todas las tiendas y sus cifras ya no cambian. Los artículos con costos de factura toman su costo promedio ponderado. Un registro posterior con fecha de estos días corrige igualmente las existencias, y su valor aparece en el período abierto.",
    pt: "Estes dias são fechados para todas as lojas e os seus números não mudam mais. Os itens com custos de nota fiscal passam ao custo médio ponderado. Um lançamento posterior com data destes dias ainda corrige o estoque, e o seu valor aparece no período aberto.",
  },
  askForZone: {
    en: "The chain has no time zone yet. Ask an administrator to set it under Settings.",
    es: "La cadena aún no tiene zona horaria. Pida a un administrador que la defina en Configuración.",
    pt: "A rede ainda não tem fuso horário. Peça a um administrador que o defina em Configurações.",
  },
  notChecked: {
    en: "These days could not be checked for items without a cost and negative balances.",
    es: "No se pudo comprobar si estos días tienen artículos sin costo o saldos negativos.",
    pt: "Não foi possível verificar se estes dias têm itens sem custo ou saldos negativos.",
  },
  trimmedIntoPeriod: {
    en: "Some movements of these days have been archived, and would be missing from the period's figures.",
    es: "Algunos movimientos de estos días están archivados y faltarían en las cifras del período.",
    pt: "Alguns movimentos destes dias foram arquivados e faltariam nos números do período.",
  },
  acceptDataLoss: {
    en: "Close without the archived movements",
    es: "Cerrar sin los movimientos archivados",
    pt: "Fechar sem os movimentos arquivados",
  },
  closedTrimmed: {
    en: "This period was closed without the movements before {time}, which had been archived.",
    es: "Este período se cerró sin los movimientos anteriores a {time}, que estaban archivados.",
    pt: "Este período foi fechado sem os movimentos anteriores a {time}, que estavam arquivados.",
  },
  closeStarted: {
    en: "The close has started. It continues if you leave this page.",
    es: "El cierre comenzó. Continúa aunque salga de esta página.",
    pt: "O fechamento começou. Ele continua mesmo que você saia desta página.",
  },
  closingDays: { en: "Closing: {days}", es: "Cerrando: {days}", pt: "Fechando: {days}" },
  reopen: { en: "Reopen", es: "Reabrir", pt: "Reabrir" },
  reopenExplained: {
    en: "The period's figures can change again, and will include the entries that were dated into it after the close. Download them first if you have booked them. The audit log records the reopening.",
    es: "Las cifras del período pueden volver a cambiar, e incluirán lo que se registró con sus fechas después del cierre. Descárguelas antes si ya las contabilizó. La reapertura queda en el registro de auditoría.",
    pt: "Os números do período podem voltar a mudar, e incluirão o que foi lançado com as suas datas após o fechamento. Baixe-os antes se já os contabilizou. A reabertura fica no registro de auditoria.",
  },
  reopenStarted: { en: "The period is being reopened.", es: "El período se está reabriendo.", pt: "O período está sendo reaberto." },
  reopeningDays: { en: "Reopening: {days}", es: "Reabriendo: {days}", pt: "Reabrindo: {days}" },
  goBack: { en: "Go back", es: "Volver", pt: "Voltar" },
});

/** Notes on the lines that not every statement has. */
export const explanations = messages({
  earlierPeriods: {
    en: "Prior-period adjustments are entries that are dated into a closed period, but were made after its close. That period stays as it was, so their value appears here.",
    es: "Los ajustes de períodos anteriores son registros con fecha de un período cerrado, hechos después de su cierre. Ese período no cambia, así que su valor aparece aquí.",
    pt: "Os ajustes de períodos anteriores são lançamentos com data de um período fechado, feitos após o seu fechamento. Esse período não muda, então o seu valor aparece aqui.",
  },
  priceVariance: {
    en: "Purchases are at invoice cost, and stock is at the item's cost. The price variance is the difference, and is negative if the invoices were higher. Closing the period absorbs it into the average cost.",
    es: "Las compras van al costo de factura, y las existencias al costo del artículo. La variación de precio es la diferencia, y es negativa si las facturas fueron más altas. El cierre del período la incorpora al costo promedio.",
    pt: "As compras estão pelo custo da nota fiscal, e o estoque pelo custo do item. A variação de preço é a diferença, e é negativa se as notas foram mais altas. O fechamento do período a incorpora ao custo médio.",
  },
  negativeClosing: {
    en: "Negative balances are items of which more left than was recorded as received. Their value is already deducted from the value of the stock.",
    es: "Los saldos negativos son artículos de los que salió más de lo que se registró como recibido. Su valor ya está restado del valor de las existencias.",
    pt: "Os saldos negativos são itens dos quais saiu mais do que foi registrado como recebido. O seu valor já está deduzido do valor do estoque.",
  },
});

/** The lines of a statement. */
export const lines = messages({
  opening: { en: "Opening value", es: "Existencias iniciales", pt: "Estoque inicial" },
  earlierPeriods: { en: "Prior-period adjustments", es: "Ajustes de períodos anteriores", pt: "Ajustes de períodos anteriores" },
  openingStock: { en: "Opening stock entered", es: "Carga de stock inicial", pt: "Implantação de estoque" },
  received: { en: "Purchases", es: "Compras", pt: "Compras" },
  priceVariance: { en: "Price variance", es: "Variación de precio", pt: "Variação de preço" },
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
  negativeClosing: { en: "Of which negative balances", es: "Saldos negativos incluidos", pt: "Saldos negativos incluídos" },
  inTransitOpening: { en: "In transit at the start", es: "En tránsito al inicio", pt: "Em trânsito no início" },
  inTransitEarlierPeriods: {
    en: "Prior-period adjustments in transit",
    es: "Ajustes de períodos anteriores en tránsito",
    pt: "Ajustes de períodos anteriores em trânsito",
  },
  netShipped: {
    en: "Shipped, less arrived or cancelled",
    es: "Enviado, menos lo recibido o cancelado",
    pt: "Enviado, menos o recebido ou cancelado",
  },
  lostInTransit: { en: "Lost in transit", es: "Pérdidas en tránsito", pt: "Perdas em trânsito" },
  inTransitRevaluation: { en: "Revaluation in transit", es: "Revaluación en tránsito", pt: "Reavaliação em trânsito" },
  inTransitClosing: { en: "In transit at the end", es: "En tránsito al cierre", pt: "Em trânsito no fechamento" },
});
