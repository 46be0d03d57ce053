// @ts-check
// Dead letters and notices by their `cause`: what has happened, and what to do about it.

import { messages } from "../../shared/locale.js";

export const causes = messages({
  unknown_item: { en: "Unknown item", es: "Artículo desconocido", pt: "Item desconhecido" },
  unknown_code: { en: "Unknown barcode", es: "Código de barras desconocido", pt: "Código de barras desconhecido" },
  malformed: { en: "Unreadable event", es: "Evento ilegible", pt: "Evento ilegível" },
  event_exists: { en: "Event id used twice", es: "ID de evento repetido", pt: "ID de evento repetido" },
  event_too_old: { en: "Event too old", es: "Evento demasiado antiguo", pt: "Evento antigo demais" },
  weight_required: { en: "Weight missing", es: "Falta el peso", pt: "Falta o peso" },
  order_conflict: {
    en: "Handed over although the order had ended",
    es: "Entregado aunque el pedido había terminado",
    pt: "Entregue embora o pedido estivesse encerrado",
  },
  exceeds_order: { en: "More handed over than ordered", es: "Se entregó más de lo pedido", pt: "Foi entregue mais do que o pedido" },
  unknown_order: { en: "Unknown order", es: "Pedido desconocido", pt: "Pedido desconhecido" },
  over_return: { en: "More returned than sold", es: "Se devolvió más de lo vendido", pt: "Foi devolvido mais do que o vendido" },
  over_receipt: { en: "More received than sent", es: "Se recibió más de lo enviado", pt: "Foi recebido mais do que o enviado" },
  unknown_transfer: { en: "Unknown transfer", es: "Transferencia desconocida", pt: "Transferência desconhecida" },
  refunded_and_charged_back: { en: "Refunded and charged back", es: "Reembolsado y con contracargo", pt: "Reembolsado e contestado" },
  refund_capped: { en: "A refund may be too small", es: "Un reembolso puede ser insuficiente", pt: "Um reembolso pode ser insuficiente" },
  count_in_future: { en: "Counted with a wrong clock", es: "Contado con un reloj incorrecto", pt: "Contado com um relógio errado" },
  delivery_failed: {
    en: "The store did not accept a movement",
    es: "La tienda no aceptó un movimiento",
    pt: "A loja não aceitou um movimento",
  },
  row_changed: { en: "A till changed a sale", es: "Una caja modificó una venta", pt: "Um caixa alterou uma venda" },
  possible_repeat: { en: "A sale may be a repeat", es: "Una venta puede estar repetida", pt: "Uma venda pode estar repetida" },
  row_vanished: { en: "A till deleted a sale", es: "Una caja borró una venta", pt: "Um caixa apagou uma venda" },
  rows_vanished: { en: "A till deleted many sales", es: "Una caja borró muchas ventas", pt: "Um caixa apagou muitas vendas" },
  row_returned: { en: "A till restored a sale", es: "Una caja restauró una venta", pt: "Um caixa restaurou uma venda" },
  rows_purged: { en: "A till purged its old sales", es: "Una caja depuró sus ventas antiguas", pt: "Um caixa limpou suas vendas antigas" },
  keys_reused: { en: "A till started its numbers again", es: "Una caja reinició su numeración", pt: "Um caixa reiniciou a numeração" },
  possible_restore: {
    en: "A till may have been restored",
    es: "Puede que se restaurara una caja",
    pt: "Um caixa pode ter sido restaurado",
  },
  outbox_lost: { en: "A store lost unsent events", es: "Una tienda perdió eventos sin enviar", pt: "Uma loja perdeu eventos não enviados" },
  cluster_restored: { en: "The cluster was restored", es: "Se restauró el clúster", pt: "O cluster foi restaurado" },
  rows_misdated: {
    en: "A till's rows had wrong times",
    es: "Las filas de una caja tenían horas erróneas",
    pt: "As linhas de um caixa tinham horários errados",
  },
  other: { en: "Other", es: "Otra", pt: "Outra" },
  reports_differ: {
    en: "Reports of the same goods differ",
    es: "Los informes de la misma mercadería difieren",
    pt: "Os registros da mesma mercadoria divergem",
  },
  handed_over_elsewhere: {
    en: "Handed over by another store",
    es: "Entregado por otra tienda",
    pt: "Entregue por outra loja",
  },
  too_many_reports: {
    en: "Too many reports for one document",
    es: "Demasiados informes para un documento",
    pt: "Registros demais para um documento",
  },
  possible_double_receipt: {
    en: "A delivery may have been received twice",
    es: "Una entrega puede haberse recibido dos veces",
    pt: "Uma entrega pode ter sido recebida duas vezes",
  },
  counted_before_receipt: {
    en: "A delivery may have been counted before it was received",
    es: "Una entrega puede haberse contado antes de recibirla",
    pt: "Uma entrega pode ter sido contada antes de ser recebida",
  },
  adjusted_before_receipt: {
    en: "An adjustment may have added a delivery before it was received",
    es: "Un ajuste puede haber sumado una entrega antes de recibirla",
    pt: "Um ajuste pode ter somado uma entrega antes de ela ser recebida",
  },
  adjusted_after_receipt: {
    en: "An adjustment may have added a delivery that was already received",
    es: "Un ajuste puede haber sumado una entrega ya recibida",
    pt: "Um ajuste pode ter somado uma entrega já recebida",
  },
  receipt_removed_by_import: {
    en: "A stock file may have removed a delivery",
    es: "Un archivo de stock puede haber quitado una entrega",
    pt: "Um arquivo de estoque pode ter retirado uma entrega",
  },
  sale_before_order: {
    en: "A sale is older than the order with its number",
    es: "Una venta es anterior al pedido con su número",
    pt: "Uma venda é anterior ao pedido com o seu número",
  },
  held_refund_paid: {
    en: "Refunded although the goods have left",
    es: "Reembolsado aunque la mercadería salió",
    pt: "Reembolsado embora a mercadoria tenha saído",
  },
  withdrawn_refund_paid: {
    en: "A refund was paid that was not owed",
    es: "Se pagó un reembolso que no correspondía",
    pt: "Foi pago um reembolso que não era devido",
  },
  possible_substitute: {
    en: "The till may have rung up a substitute",
    es: "La caja puede haber cobrado un sustituto",
    pt: "O caixa pode ter registrado um substituto",
  },
  deposit_unsettled: {
    en: "Part of a deposit may be owed",
    es: "Puede deberse parte de un anticipo",
    pt: "Parte de um sinal pode ser devida",
  },
  dispute_won: {
    en: "A refund may be owed after a won dispute",
    es: "Puede deberse un reembolso tras una disputa ganada",
    pt: "Pode haver um reembolso devido após uma disputa ganha",
  },
  reported_twice: {
    en: "Two people entered the same goods",
    es: "Dos personas ingresaron la misma mercadería",
    pt: "Duas pessoas lançaram a mesma mercadoria",
  },
  late_tally: {
    en: "Counts arrived after their stocktake had ended",
    es: "Llegaron conteos después de cerrar el inventario",
    pt: "Chegaram contagens depois de encerrado o inventário",
  },
  reinstated_conflict: {
    en: "A restored event no longer fits its document",
    es: "Un evento restaurado ya no coincide con su documento",
    pt: "Um evento restaurado não confere mais com o documento",
  },
  exceeds_hold: {
    en: "More taken from a block than it had",
    es: "Se retiró de un bloqueo más de lo que tenía",
    pt: "Foi retirado de um bloqueio mais do que ele tinha",
  },
  hold_released: { en: "The block had been released", es: "El bloqueo ya estaba liberado", pt: "O bloqueio já tinha sido liberado" },
  transfer_conflict: { en: "The transfer had ended", es: "La transferencia había terminado", pt: "A transferência estava encerrada" },
  not_reversible: { en: "An event cannot be undone", es: "Un evento no se puede anular", pt: "Um evento não pode ser desfeito" },
  outcome_unknown: {
    en: "A device cannot tell whether a change was saved",
    es: "Un dispositivo no sabe si se guardó un cambio",
    pt: "Um dispositivo não sabe se uma alteração foi salva",
  },
  record_changed: {
    en: "The quantities changed before an entry arrived",
    es: "Las cantidades cambiaron antes de que llegara un registro",
    pt: "As quantidades mudaram antes de um lançamento chegar",
  },
  version_conflict: {
    en: "The document changed before a decision arrived",
    es: "El documento cambió antes de que llegara una decisión",
    pt: "O documento mudou antes de uma decisão chegar",
  },
  unexplained_stock: {
    en: "A till's stock changed without an event",
    es: "El stock de una caja cambió sin un evento",
    pt: "O estoque de um caixa mudou sem um evento",
  },
  write_back_paused: {
    en: "An agent paused its write-back",
    es: "Un agente pausó la escritura en caja",
    pt: "Um agente pausou a gravação no caixa",
  },
  possible_duplicate: {
    en: "Goods may have been entered twice",
    es: "Es posible que la mercancía se haya ingresado dos veces",
    pt: "A mercadoria pode ter sido lançada duas vezes",
  },
  count_of_available: {
    en: "A till's count may be off by the reserved units",
    es: "El conteo de una caja puede diferir en las unidades reservadas",
    pt: "A contagem de um caixa pode divergir nas unidades reservadas",
  },
  till_restored: {
    en: "A till lost its newest sales",
    es: "Una caja perdió sus últimas ventas",
    pt: "Um caixa perdeu suas últimas vendas",
  },
  row_redated: {
    en: "A till gave an old record a new date",
    es: "Una caja cambió la fecha de un registro antiguo",
    pt: "Um caixa mudou a data de um registro antigo",
  },
  stopped_item_sold: {
    en: "Sold although its sale is stopped",
    es: "Vendido aunque su venta está detenida",
    pt: "Vendido embora a venda esteja suspensa",
  },
  stopped_lot_sold: { en: "A recalled lot was sold", es: "Se vendió un lote retirado", pt: "Um lote em recall foi vendido" },
  expired_lot_sold: { en: "An expired lot was sold", es: "Se vendió un lote vencido", pt: "Um lote vencido foi vendido" },
  unknown_store: { en: "Unknown store", es: "Tienda desconocida", pt: "Loja desconhecida" },
  store_corrected: { en: "A store's id was corrected", es: "Se corrigió el ID de una tienda", pt: "O ID de uma loja foi corrigido" },
  request_cancelled: {
    en: "Shipped although the request was cancelled",
    es: "Enviado aunque la solicitud estaba cancelada",
    pt: "Enviado embora a solicitação estivesse cancelada",
  },
});

export const remedies = messages({
  unknown_item: {
    en: "Say which item the till means, or add it to the catalog.",
    es: "Indique a qué artículo se refiere la caja, o agréguelo al catálogo.",
    pt: "Indique a qual item o caixa se refere, ou adicione-o ao catálogo.",
  },
  unknown_code: {
    en: "Say which item has this barcode, or add it to the catalog.",
    es: "Indique qué artículo tiene este código, o agréguelo al catálogo.",
    pt: "Indique qual item tem este código, ou adicione-o ao catálogo.",
  },
  malformed: {
    en: "Have the till's connection corrected, and the events sent again.",
    es: "Pida que corrijan la conexión de la caja y reenvíen los eventos.",
    pt: "Peça para corrigir a conexão do caixa e reenviar os eventos.",
  },
  event_exists: {
    en: "If these are new sales, book them as new events. Otherwise discard them.",
    es: "Si son ventas nuevas, regístrelas como eventos nuevos. Si no, descártelas.",
    pt: "Se forem vendas novas, registre-as como eventos novos. Se não, descarte-as.",
  },
  event_too_old: {
    en: "Check the sender's clock, and have the items counted.",
    es: "Revise el reloj del emisor y pida un conteo de los artículos.",
    pt: "Verifique o relógio do remetente e peça uma contagem dos itens.",
  },
  weight_required: {
    en: "Have the event sent again with its weight, saying whether its quantity counts labels or units.",
    es: "Pida que reenvíen el evento con su peso, indicando si la cantidad cuenta etiquetas o unidades.",
    pt: "Peça para reenviar o evento com o peso, indicando se a quantidade conta etiquetas ou unidades.",
  },
  order_conflict: {
    en: "Check whether the customer has paid for the goods, and decide on any held refund.",
    es: "Compruebe si el cliente pagó la mercadería y decida sobre los reembolsos retenidos.",
    pt: "Verifique se o cliente pagou a mercadoria e decida sobre os reembolsos retidos.",
  },
  exceeds_order: {
    en: "Check whether the customer has paid for the extra units, and decide on any held refund.",
    es: "Compruebe si el cliente pagó las unidades de más y decida sobre los reembolsos retenidos.",
    pt: "Verifique se o cliente pagou as unidades a mais e decida sobre os reembolsos retidos.",
  },
  unknown_order: {
    en: "This closes when the order arrives. If the number is wrong, have the store void the event and report it again.",
    es: "Se cierra cuando llega el pedido. Si el número es incorrecto, pida a la tienda que anule el evento y lo informe de nuevo.",
    pt: "Isto se encerra quando o pedido chega. Se o número estiver errado, peça à loja para anular o evento e informá-lo de novo.",
  },
  over_return: {
    en: "Check that the return belongs to this order before you refund it.",
    es: "Compruebe que la devolución sea de este pedido antes de reembolsarla.",
    pt: "Confira se a devolução é deste pedido antes de reembolsá-la.",
  },
  over_receipt: {
    en: "Compare the receipt with the delivery note, and tell the sender.",
    es: "Compare la recepción con la nota de entrega y avise al remitente.",
    pt: "Compare o recebimento com a nota de entrega e avise o remetente.",
  },
  unknown_transfer: {
    en: "This closes when the transfer is recorded. If it stays, ask the sender to record it.",
    es: "Se cierra cuando se registra la transferencia. Si sigue aquí, pida al remitente que la registre.",
    pt: "Isto se encerra quando a transferência é registrada. Se continuar aqui, peça ao remetente para registrá-la.",
  },
  refunded_and_charged_back: {
    en: "The customer got the money twice. Dispute the chargeback with your provider.",
    es: "El cliente recibió el dinero dos veces. Dispute el contracargo con su proveedor.",
    pt: "O cliente recebeu o dinheiro duas vezes. Dispute a contestação com seu provedor.",
  },
  refund_capped: {
    en: "If the cancelled units cost more than the refund, refund the difference.",
    es: "Si las unidades canceladas costaron más que el reembolso, reembolse la diferencia.",
    pt: "Se as unidades canceladas custaram mais que o reembolso, reembolse a diferença.",
  },
  count_in_future: {
    en: "Have the clock corrected, and the items counted again.",
    es: "Pida que corrijan el reloj y cuenten de nuevo los artículos.",
    pt: "Peça para corrigir o relógio e contar os itens de novo.",
  },
  delivery_failed: {
    en: "Have the store's system repaired, and then deliver the movements again.",
    es: "Pida que reparen el sistema de la tienda y luego reenvíe los movimientos.",
    pt: "Peça para consertar o sistema da loja e depois reenvie os movimentos.",
  },
  row_changed: {
    en: "The original sale is still booked. Compare it with the receipt, and correct the stock.",
    es: "La venta original sigue registrada. Compárela con el ticket y corrija el stock.",
    pt: "A venda original continua registrada. Compare-a com o cupom e corrija o estoque.",
  },
  possible_repeat: {
    en: "It equals a sale that is booked, so it was not booked. Look it up in the tills, and book it if it is another sale.",
    es: "Es igual a una venta ya registrada, así que no se registró. Búsquela en las cajas y regístrela si es otra venta.",
    pt: "É igual a uma venda já registrada, por isso não foi registrada. Procure-a nos caixas e registre-a se for outra venda.",
  },
  row_vanished: {
    en: "The sale is still booked. Have it voided if it was cancelled.",
    es: "La venta sigue registrada. Pida que la anulen si se canceló.",
    pt: "A venda continua registrada. Peça para anulá-la se foi cancelada.",
  },
  rows_vanished: {
    en: "The sales are still booked. Ask the store whether they were cancelled or the till was restored.",
    es: "Las ventas siguen registradas. Pregunte a la tienda si se cancelaron o si se restauró la caja.",
    pt: "As vendas continuam registradas. Pergunte à loja se foram canceladas ou se o caixa foi restaurado.",
  },
  row_returned: {
    en: "If the sale was voided meanwhile, have it reported again.",
    es: "Si la venta se anuló mientras tanto, pida que la informen de nuevo.",
    pt: "Se a venda foi anulada nesse meio-tempo, peça para informá-la de novo.",
  },
  rows_purged: {
    en: "The sales are still booked. That is right unless they were cancelled.",
    es: "Las ventas siguen registradas. Es correcto, salvo que se hayan cancelado.",
    pt: "As vendas continuam registradas. Está certo, a menos que tenham sido canceladas.",
  },
  possible_restore: {
    en: "The till's change was booked. Ask the store whether the till was restored from a backup, and if so, count the item.",
    es: "El cambio de la caja se registró. Pregunte a la tienda si se restauró una copia de seguridad y, en ese caso, cuente el artículo.",
    pt: "A alteração do caixa foi registrada. Pergunte à loja se um backup foi restaurado e, nesse caso, conte o item.",
  },
  keys_reused: {
    en: "The sales were booked as new ones. Ask the store whether the till was emptied.",
    es: "Las ventas se registraron como nuevas. Pregunte a la tienda si se vaciaron los datos de la caja.",
    pt: "As vendas foram registradas como novas. Pergunte à loja se os dados do caixa foram apagados.",
  },
  cluster_restored: {
    en: "Repeat the lost deliveries and hand-overs, or import the till's stock. Dismissing this notice resumes write-back.",
    es: "Repita las recepciones y entregas perdidas o importe el stock de la caja. Descartar este aviso reanuda la escritura en caja.",
    pt: "Repita os recebimentos e as entregas perdidos ou importe o estoque do caixa. Descartar este aviso retoma a gravação no caixa.",
  },
  rows_misdated: {
    en: "Count the items again that were counted while the till's time zone was wrong.",
    es: "Vuelva a contar los artículos que se contaron mientras la zona horaria de la caja era incorrecta.",
    pt: "Conte novamente os itens que foram contados enquanto o fuso horário do caixa estava errado.",
  },
  outbox_lost: {
    en: "Have the store send its recent events again, or count its stock.",
    es: "Pida a la tienda que reenvíe sus eventos recientes o cuente su stock.",
    pt: "Peça à loja para reenviar os eventos recentes ou contar o estoque.",
  },
  other: {
    en: "Show the details to your administrator.",
    es: "Muestre los detalles a su administrador.",
    pt: "Mostre os detalhes ao seu administrador.",
  },
  reports_differ: {
    en: "The largest total is booked. Ask the store how many units really moved, and have the missing report entered or the wrong one undone.",
    es: "Se registró el total mayor. Pregunte a la tienda cuántas unidades se movieron y pida que ingresen el informe que falta o anulen el incorrecto.",
    pt: "O maior total foi registrado. Pergunte à loja quantas unidades foram movimentadas e peça para lançar o registro que falta ou desfazer o errado.",
  },
  handed_over_elsewhere: {
    en: "Tell the store that has the order not to hand these units over again.",
    es: "Avise a la tienda que tiene el pedido que no vuelva a entregar estas unidades.",
    pt: "Avise a loja que está com o pedido que não entregue estas unidades de novo.",
  },
  too_many_reports: {
    en: "Further reports may be booked twice. Find out which system repeats them, and have the items counted.",
    es: "Los próximos informes pueden registrarse dos veces. Averigüe qué sistema los repite y pida un conteo de los artículos.",
    pt: "Os próximos registros podem ser lançados duas vezes. Descubra qual sistema os repete e peça uma contagem dos itens.",
  },
  sale_before_order: {
    en: "It was booked as an ordinary sale. If it was for the order, check the till's clock, and have the sale voided and the order handed over.",
    es: "Se registró como venta común. Si era del pedido, revise el reloj de la caja y pida que anulen la venta y registren la entrega.",
    pt: "Foi registrada como venda comum. Se era do pedido, verifique o relógio do caixa e peça para anular a venda e registrar a entrega.",
  },
  held_refund_paid: {
    en: "The customer may have both the goods and the money. Check the order, and ask for one of them back.",
    es: "El cliente puede tener la mercadería y el dinero. Revise el pedido y reclame una de las dos cosas.",
    pt: "O cliente pode estar com a mercadoria e o dinheiro. Confira o pedido e peça um dos dois de volta.",
  },
  withdrawn_refund_paid: {
    en: "The refund had been withdrawn, or its payment brought no money. Check the order, and ask the customer for the money back.",
    es: "El reembolso se había retirado, o su pago no trajo dinero. Revise el pedido y reclame el dinero al cliente.",
    pt: "O reembolso tinha sido retirado, ou o pagamento não trouxe dinheiro. Confira o pedido e peça o dinheiro de volta ao cliente.",
  },
  possible_substitute: {
    en: "Ask the store whether this item replaced an ordered one. If so, have the ordered item counted, and check its refund.",
    es: "Pregunte a la tienda si este artículo reemplazó a uno del pedido. Si es así, pida contar el artículo pedido y revise su reembolso.",
    pt: "Pergunte à loja se este item substituiu um do pedido. Se sim, peça para contar o item pedido e confira o reembolso.",
  },
  deposit_unsettled: {
    en: "Units were cancelled. If the deposit exceeds the price of the rest, refund the difference.",
    es: "Se cancelaron unidades. Si el anticipo supera el precio del resto, reembolse la diferencia.",
    pt: "Unidades foram canceladas. Se o sinal exceder o preço do restante, reembolse a diferença.",
  },
  dispute_won: {
    en: "Units were cancelled without a refund during the dispute. Refund them if the customer is owed their price.",
    es: "Durante la disputa se cancelaron unidades sin reembolso. Reembólselas si se le deben al cliente.",
    pt: "Durante a disputa, unidades foram canceladas sem reembolso. Reembolse-as se o valor for devido ao cliente.",
  },
  reported_twice: {
    en: "They were booked once. Have the items counted if they were different goods, or were counted between the two entries: the balance is wrong then.",
    es: "Se registró una sola vez. Pida un conteo de los artículos si era mercadería distinta, o si se contaron entre los dos registros: en ese caso el saldo está mal.",
    pt: "Foi registrada só uma vez. Peça uma contagem dos itens se eram mercadorias diferentes, ou se foram contados entre os dois lançamentos: nesse caso o saldo está errado.",
  },
  late_tally: {
    en: "Open the stocktake, and review its late counts.",
    es: "Abra el inventario y revise sus conteos tardíos.",
    pt: "Abra o inventário e revise as contagens atrasadas.",
  },
  reinstated_conflict: {
    en: "The goods are booked. Compare them with their order or delivery.",
    es: "La mercadería está registrada. Compárela con su pedido o su envío.",
    pt: "A mercadoria está registrada. Compare-a com o pedido ou a entrega.",
  },
  exceeds_hold: {
    en: "Check that the goods were not written off twice.",
    es: "Compruebe que la mercadería no se haya dado de baja dos veces.",
    pt: "Confira se a mercadoria não foi baixada duas vezes.",
  },
  hold_released: {
    en: "Ask the store where the goods are, and have them blocked again if they must not be sold.",
    es: "Pregunte a la tienda dónde está la mercadería y pida que la bloqueen de nuevo si no debe venderse.",
    pt: "Pergunte à loja onde está a mercadoria e peça para bloqueá-la de novo se não puder ser vendida.",
  },
  transfer_conflict: {
    en: "Compare the transfer with what the store has received.",
    es: "Compare la transferencia con lo que recibió la tienda.",
    pt: "Compare a transferência com o que a loja recebeu.",
  },
  not_reversible: { en: "Have the items counted instead.", es: "Pida un conteo de los artículos.", pt: "Peça uma contagem dos itens." },
  outcome_unknown: {
    en: "Look for the change in the item's history, and have it entered again if it is missing.",
    es: "Busque el cambio en el historial del artículo y pida que lo ingresen de nuevo si falta.",
    pt: "Procure a alteração no histórico do item e peça para lançá-la de novo se faltar.",
  },
  record_changed: {
    en: "Ask the store to enter again what still applies.",
    es: "Pida a la tienda que ingrese de nuevo lo que aún corresponda.",
    pt: "Peça à loja para lançar de novo o que ainda se aplica.",
  },
  version_conflict: {
    en: "Ask the store to look at the document and decide again.",
    es: "Pida a la tienda que revise el documento y decida de nuevo.",
    pt: "Peça à loja para conferir o documento e decidir de novo.",
  },
  unexplained_stock: {
    en: "Ask the store whether a delivery or a count was keyed into the till. If so, book it unless Holdfast has it already. Otherwise overwrite the till.",
    es: "Pregunte a la tienda si ingresaron una recepción o un conteo en la caja. Si es así y Holdfast aún no lo tiene, regístrelo. Si no, sobrescriba la caja.",
    pt: "Pergunte à loja se um recebimento ou uma contagem foi lançado no caixa. Se sim e o Holdfast ainda não o tem, registre-o. Se não, sobrescreva o caixa.",
  },
  write_back_paused: {
    en: "Read each agent's warning, and have its cause checked. Resume write-back only if it is this store's till.",
    es: "Lea la advertencia de cada agente y pida que revisen la causa. Reanude la escritura solo si es la caja de esta tienda.",
    pt: "Leia o alerta de cada agente e peça para verificar a causa. Retome a gravação só se for o caixa desta loja.",
  },
  possible_duplicate: {
    en: "A change in the till was booked, and a similar one was then entered in Holdfast. If they are the same goods, have the item counted.",
    es: "Se registró un cambio de la caja y luego se ingresó uno parecido en Holdfast. Si es la misma mercancía, pida un conteo del artículo.",
    pt: "Uma alteração do caixa foi registrada e depois outra parecida foi lançada no Holdfast. Se for a mesma mercadoria, peça uma contagem.",
  },
  count_of_available: {
    en: "If the till's correction was a count, on hand is too high by the reserved units. Have the item counted in Holdfast.",
    es: "Si la corrección de la caja fue un conteo, el stock tiene de más las unidades reservadas. Pida un conteo del artículo en Holdfast.",
    pt: "Se a correção do caixa foi uma contagem, o estoque tem a mais as unidades reservadas. Peça uma contagem do item no Holdfast.",
  },
  till_restored: {
    en: "The till was probably restored from a backup. The sales are still booked, so have any cancelled ones voided. Count the items whose stock was keyed in since; then overwrite the till where it has notices.",
    es: "Es probable que la caja se haya restaurado de un respaldo. Las ventas siguen registradas: pida que anulen las canceladas. Cuente los artículos cuyo stock se ingresó después; luego sobrescriba la caja donde haya avisos.",
    pt: "O caixa provavelmente foi restaurado de um backup. As vendas continuam registradas: peça para anular as canceladas. Conte os itens cujo estoque foi lançado depois; em seguida, sobrescreva o caixa onde houver avisos.",
  },
  row_redated: {
    en: "The record is from before the till was connected, and was not booked. Have it entered only if its goods have moved just now.",
    es: "El registro es anterior a la conexión de la caja y no se aplicó. Pida que lo ingresen solo si la mercadería se movió ahora.",
    pt: "O registro é anterior à conexão do caixa e não foi lançado. Peça para lançá-lo só se a mercadoria foi movimentada agora.",
  },
  stopped_item_sold: {
    en: "The sale is booked. Have the store take the item off its shelves, and reach the buyer if you can.",
    es: "La venta quedó registrada. Pida a la tienda que retire el artículo de los estantes y, si puede, contacte al comprador.",
    pt: "A venda foi registrada. Peça à loja que retire o item das prateleiras e, se puder, avise o comprador.",
  },
  stopped_lot_sold: {
    en: "The sale is booked. Have the store take the lot off its shelves, and reach the buyer if you can.",
    es: "La venta quedó registrada. Pida a la tienda que retire el lote de los estantes y, si puede, contacte al comprador.",
    pt: "A venda foi registrada. Peça à loja que retire o lote das prateleiras e, se puder, avise o comprador.",
  },
  expired_lot_sold: {
    en: "The sale is booked. Have the store check the item's dates, and write off what has expired.",
    es: "La venta quedó registrada. Pida a la tienda que revise las fechas del artículo y dé de baja lo vencido.",
    pt: "A venda foi registrada. Peça à loja que confira as validades do item e dê baixa no que venceu.",
  },
  unknown_store: {
    en: "If the store is real, add it under Stores and book the events again. If its id is misspelt, correct it at the sender, and book that sender’s events in the right store.",
    es: "Si la tienda existe, agréguela en Tiendas y registre de nuevo los eventos. Si su ID está mal escrito, corríjalo en el origen y registre los eventos de ese origen en la tienda correcta.",
    pt: "Se a loja existe, adicione-a em Lojas e registre os eventos de novo. Se o ID está errado, corrija-o na origem e registre os eventos dessa origem na loja certa.",
  },
  store_corrected: {
    en: "The goods were booked to the known store with almost the same id. Check that they went there.",
    es: "La mercadería se registró para la tienda conocida con un ID casi igual. Compruebe que fue allí.",
    pt: "A mercadoria foi registrada para a loja conhecida com um ID quase igual. Confira se foi para lá.",
  },
  request_cancelled: {
    en: "The goods have left, and the transfer is on its way again. Tell the receiving store, or cancel it if they come back.",
    es: "La mercadería salió, y la transferencia vuelve a estar en camino. Avise a la tienda de destino, o cancélela si la mercadería regresa.",
    pt: "A mercadoria saiu, e a transferência está de novo a caminho. Avise a loja de destino, ou cancele-a se a mercadoria voltar.",
  },
});

export const receiptNotices = messages({
  remedy: {
    en: "Count the item, which corrects the stock and closes this notice.",
    es: "Cuente el artículo: eso corrige el stock y cierra este aviso.",
    pt: "Conte o item: isso corrige o estoque e fecha este aviso.",
  },
});
