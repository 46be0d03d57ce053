// @ts-check
// Orders, their money and their history.

import { messages } from "../../shared/locale.js";

export const text = messages({
  order: { en: "Order", es: "Pedido", pt: "Pedido" },
  placed: { en: "Placed", es: "Realizado", pt: "Feito" },
  paid: { en: "Paid", es: "Pagado", pt: "Pago" },
  customer: { en: "Customer id", es: "ID de cliente", pt: "ID do cliente" },
  paymentDue: { en: "Payment due", es: "Pago pendiente", pt: "Pagamento pendente" },
  andMore: { en: "and {count} more", es: "y {count} más", pt: "e mais {count}" },
  listIsRecent: {
    en: "Finished orders stay until they are archived.",
    es: "Los pedidos terminados permanecen hasta que se archivan.",
    pt: "Os pedidos concluídos ficam até serem arquivados.",
  },
  noOrders: { en: "No such orders.", es: "No hay pedidos así.", pt: "Não há pedidos assim." },
  short: { en: "Short of stock", es: "Falta stock", pt: "Falta estoque" },
  lacksGoods: {
    en: "{store} does not have enough of {item}. Move the order to another store, or cancel what is missing.",
    es: "{store} no tiene suficiente {item}. Mueva el pedido a otra tienda, o cancele lo que falta.",
    pt: "{store} não tem {item} suficiente. Mova o pedido para outra loja, ou cancele o que falta.",
  },
  open: { en: "Open", es: "Pendiente", pt: "Em aberto" },
  ended: { en: "Ended", es: "Terminada", pt: "Encerrada" },
  picked: { en: "Picked", es: "Preparado", pt: "Separado" },
  missing: { en: "Missing", es: "Faltante", pt: "Em falta" },
  sold: { en: "Sold", es: "Vendido", pt: "Vendido" },
  handedOver: { en: "Handed over", es: "Entregado", pt: "Entregue" },
  cancelled: { en: "Cancelled or moved", es: "Cancelado o movido", pt: "Cancelado ou movido" },
  returned: { en: "Returned", es: "Devuelto", pt: "Devolvido" },
  expires: { en: "Expires", es: "Vence", pt: "Expira" },
  cart: { en: "Basket", es: "Carrito", pt: "Carrinho" },
  cartsOf: { en: "Baskets of the customer “{name}”", es: "Carritos del cliente “{name}”", pt: "Carrinhos do cliente “{name}”" },
  block: { en: "Blocked goods", es: "Mercadería bloqueada", pt: "Mercadoria bloqueada" },
  stillHeld: { en: "Still held", es: "Aún reservado", pt: "Ainda reservado" },
  writtenOff: { en: "Written off", es: "Dado de baja", pt: "Baixado" },
  released: { en: "Released", es: "Liberado", pt: "Liberado" },
  history: { en: "History", es: "Historial", pt: "Histórico" },
  readyIn: { en: "Ready in {store}", es: "Listo en {store}", pt: "Pronto em {store}" },
  money: { en: "Payments and refunds", es: "Pagos y reembolsos", pt: "Pagamentos e reembolsos" },
  payment: { en: "Payment", es: "Pago", pt: "Pagamento" },
  deposit: { en: "Part payment", es: "Pago parcial", pt: "Pagamento parcial" },
  refund: { en: "Refund", es: "Reembolso", pt: "Reembolso" },
  noAmount: { en: "no amount", es: "sin importe", pt: "sem valor" },
  noPayments: { en: "Nothing has been paid.", es: "No se ha pagado nada.", pt: "Nada foi pago." },
  amount: { en: "Amount", es: "Importe", pt: "Valor" },
  currency: { en: "Currency", es: "Moneda", pt: "Moeda" },
  cancelAction: { en: "Cancel", es: "Cancelar", pt: "Cancelar" },
  cancelOrder: { en: "Cancel order {name}", es: "Cancelar el pedido {name}", pt: "Cancelar o pedido {name}" },
  cancelExplained: {
    en: "Enter how many units to cancel. They go back on sale.",
    es: "Indique cuántas unidades cancelar. Vuelven a estar a la venta.",
    pt: "Informe quantas unidades cancelar. Elas voltam à venda.",
  },
  cancelUnpaid: {
    en: "The order is unpaid, and is cancelled as a whole. Its goods go back on sale.",
    es: "El pedido no está pagado y se cancela entero. Su mercadería vuelve a estar a la venta.",
    pt: "O pedido não foi pago e é cancelado por inteiro. A mercadoria volta à venda.",
  },
  openIn: { en: "{amount} open in {store}", es: "{amount} por entregar en {store}", pt: "{amount} em aberto em {store}" },
  atMost: {
    en: "Enter at most {amount} of {item}.",
    es: "Indique como máximo {amount} de {item}.",
    pt: "Informe no máximo {amount} de {item}.",
  },
  noUnits: { en: "Enter at least one unit.", es: "Indique al menos una unidad.", pt: "Informe pelo menos uma unidade." },
  cancelRecalled: {
    en: "Enter how many units to cancel. Only those whose sale is stopped are filled in.",
    es: "Indique cuántas unidades cancelar. Solo se proponen las que tienen la venta detenida.",
    pt: "Informe quantas unidades cancelar. Só as que estão com a venda suspensa vêm preenchidas.",
  },
  amountNeeded: {
    en: "Enter the amount to refund for these units.",
    es: "Indique el importe a reembolsar por estas unidades.",
    pt: "Informe o valor a reembolsar por estas unidades.",
  },
  refundAmount: { en: "Amount to refund ({currency})", es: "Importe a reembolsar ({currency})", pt: "Valor a reembolsar ({currency})" },
  leftToRefund: { en: "At most {amount}.", es: "Como máximo {amount}.", pt: "No máximo {amount}." },
  leftInCurrencies: {
    en: "At most {amount}. Each currency needs a refund of its own.",
    es: "Como máximo {amount}. Cada moneda necesita su propio reembolso.",
    pt: "No máximo {amount}. Cada moeda precisa de um reembolso próprio.",
  },
  nothingToRefund: {
    en: "The order has no money to refund.",
    es: "El pedido no tiene dinero que reembolsar.",
    pt: "O pedido não tem dinheiro a reembolsar.",
  },
  depositsGoBack: {
    en: "Part payments become due for a refund only if the whole order is cancelled.",
    es: "Los pagos parciales quedan pendientes de reembolso solo si se cancela todo el pedido.",
    pt: "Os pagamentos parciais só ficam pendentes de reembolso se todo o pedido for cancelado.",
  },
  noRefund: { en: "No refund is due", es: "No corresponde reembolso", pt: "Não há reembolso a fazer" },
  noRefundHint: {
    en: "For example, the customer has a voucher instead.",
    es: "Por ejemplo, el cliente recibió un vale.",
    pt: "Por exemplo, o cliente recebeu um vale.",
  },
  confirmCancel: { en: "Confirm the cancellation", es: "Confirmar la cancelación", pt: "Confirmar o cancelamento" },
  sharedOrder: {
    en: "Other stores share this order, so only head office can enter amounts for it or change it as a whole.",
    es: "Otras tiendas comparten este pedido, así que solo la oficina central puede indicar importes o cambiarlo entero.",
    pt: "Outras lojas compartilham este pedido, então só a matriz pode informar valores ou alterá-lo por inteiro.",
  },
  confirmWithoutAmount: {
    en: "Nothing was cancelled, because other stores share this order. Confirm again to cancel without an amount.",
    es: "No se canceló nada, porque otras tiendas comparten este pedido. Confirme de nuevo para cancelar sin importe.",
    pt: "Nada foi cancelado, porque outras lojas compartilham este pedido. Confirme de novo para cancelar sem valor.",
  },
  earlierRefundUnpriced: {
    en: "You cannot enter an amount until that of an earlier refund is recorded.",
    es: "No puede indicar un importe hasta que se registre el de un reembolso anterior.",
    pt: "Não é possível informar um valor até que o de um reembolso anterior seja registrado.",
  },
  refundWillBeHeld: {
    en: "Unless all the money goes back, this refund is held until it is released with its amount.",
    es: "Salvo que se devuelva todo el dinero, este reembolso queda retenido hasta que se libere con su importe.",
    pt: "A menos que todo o dinheiro seja devolvido, este reembolso fica retido até ser liberado com o seu valor.",
  },
  refundWillBeUnpriced: {
    en: "Unless all the money goes back, this refund becomes due without an amount, and later ones wait until it is paid out.",
    es: "Salvo que se devuelva todo el dinero, este reembolso queda pendiente sin importe, y los siguientes esperan a que se pague.",
    pt: "A menos que todo o dinheiro seja devolvido, este reembolso fica pendente sem valor, e os próximos esperam até ele ser pago.",
  },
  unpricedRefundDue: {
    en: "A refund without an amount is now due.",
    es: "Queda pendiente un reembolso sin importe.",
    pt: "Um reembolso sem valor ficou pendente.",
  },
  besideHeldRefund: {
    en: "This order has a held refund. If you mean the same goods, release that one, or they could be refunded twice.",
    es: "Este pedido tiene un reembolso retenido. Si es por la misma mercadería, libere ese, o podría reembolsarse dos veces.",
    pt: "Este pedido tem um reembolso retido. Se for pela mesma mercadoria, libere esse, ou ela pode ser reembolsada duas vezes.",
  },
  refundDecidedMeanwhile: {
    en: "Somebody has already recorded or decided this refund differently. Close this to see it.",
    es: "Alguien ya registró o decidió este reembolso de otra forma. Cierre para verlo.",
    pt: "Alguém já registrou ou decidiu este reembolso de outra forma. Feche para vê-lo.",
  },
  recordAmount: { en: "Record the amount", es: "Registrar el importe", pt: "Registrar o valor" },
  amountPaidOut: { en: "Amount paid out", es: "Importe devuelto", pt: "Valor devolvido" },
  onlyYourStores: {
    en: "You see only the part of your stores. Other stores may have lines and refunds in this order too.",
    es: "Solo ve la parte de sus tiendas. Otras tiendas también pueden tener líneas y reembolsos en este pedido.",
    pt: "Você vê só a parte das suas lojas. Outras lojas também podem ter linhas e reembolsos neste pedido.",
  },
  orderCancelled: { en: "The order was cancelled.", es: "Se canceló el pedido.", pt: "O pedido foi cancelado." },
  unitsCancelled: { en: "The units were cancelled.", es: "Se cancelaron las unidades.", pt: "As unidades foram canceladas." },
  move: { en: "Move", es: "Mover", pt: "Mover" },
  moveOrder: { en: "Move order {name}", es: "Mover el pedido {name}", pt: "Mover o pedido {name}" },
  moveExplained: {
    en: "Choose the store that supplies each line. The order keeps its goods if the other store no longer has them.",
    es: "Elija la tienda que surte cada línea. El pedido conserva su mercadería si la otra tienda ya no la tiene.",
    pt: "Escolha a loja que atende cada linha. O pedido mantém a mercadoria se a outra loja não a tiver mais.",
  },
  stayIn: { en: "Stay in {store}", es: "Dejar en {store}", pt: "Manter em {store}" },
  target: { en: "{store} ({amount} for sale)", es: "{store} ({amount} para vender)", pt: "{store} ({amount} para vender)" },
  silentTarget: {
    en: "{store} ({amount} for sale, tills silent)",
    es: "{store} ({amount} para vender, cajas sin señal)",
    pt: "{store} ({amount} para vender, caixas sem sinal)",
  },
  nowhereElse: {
    en: "No other store has enough.",
    es: "Ninguna otra tienda tiene suficiente.",
    pt: "Nenhuma outra loja tem o suficiente.",
  },
  noneOfYours: {
    en: "None of your other stores has enough.",
    es: "Ninguna de sus otras tiendas tiene suficiente.",
    pt: "Nenhuma das suas outras lojas tem o suficiente.",
  },
  movedTo: { en: "Moved, and now in {stores}", es: "Movido, y ahora en {stores}", pt: "Movido, e agora em {stores}" },
  storeReports: {
    en: "{store} has reported something that does not fit this order. Check it before you refund.",
    es: "{store} informó algo que no coincide con este pedido. Revíselo antes de reembolsar.",
    pt: "{store} informou algo que não confere com este pedido. Verifique antes de reembolsar.",
  },
  alreadyPicked: {
    en: "The store has already picked some of these.",
    es: "La tienda ya preparó parte de esto.",
    pt: "A loja já separou parte disto.",
  },
  nothingToMove: {
    en: "Choose another store for at least one line.",
    es: "Elija otra tienda para al menos una línea.",
    pt: "Escolha outra loja para pelo menos uma linha.",
  },
  confirmMove: { en: "Move the order", es: "Mover el pedido", pt: "Mover o pedido" },
  orderMoved: { en: "The order was moved.", es: "Se movió el pedido.", pt: "O pedido foi movido." },
  refundAction: { en: "Refund", es: "Reembolsar", pt: "Reembolsar" },
  refundOrder: { en: "Refund order {name}", es: "Reembolsar el pedido {name}", pt: "Reembolsar o pedido {name}" },
  refundExplained: {
    en: "This records that the money is due, and moves no goods. Your payment system pays it out.",
    es: "Esto registra que se debe el dinero, y no mueve mercadería. Su sistema de pagos lo devuelve.",
    pt: "Isto registra que o dinheiro é devido, e não move mercadoria. Seu sistema de pagamentos faz a devolução.",
  },
  refundRequested: {
    en: "A refund of {amount} is now due.",
    es: "Queda pendiente un reembolso de {amount}.",
    pt: "Um reembolso de {amount} ficou pendente.",
  },
  alreadyRefunded: {
    en: "Already refunded at the provider",
    es: "Ya reembolsado en el proveedor de pagos",
    pt: "Já reembolsado no provedor de pagamentos",
  },
  alreadyRefundedHint: {
    en: "The refund is only recorded. It does not become due, so it is not paid again.",
    es: "El reembolso solo se registra. No queda pendiente, así que no se paga otra vez.",
    pt: "O reembolso só é registrado. Ele não fica pendente, então não é pago de novo.",
  },
  refundedPayment: { en: "Payment that was refunded", es: "Pago que se reembolsó", pt: "Pagamento que foi reembolsado" },
  markRefunded: { en: "Mark as paid out", es: "Marcar como devuelto", pt: "Marcar como devolvido" },
  markRefundedExplained: {
    en: "Do this once your payment provider has returned the money of {payment}. Holdfast itself sends no money.",
    es: "Hágalo cuando su proveedor de pagos haya devuelto el dinero de {payment}. Holdfast no envía dinero.",
    pt: "Faça isto quando o provedor de pagamentos tiver devolvido o dinheiro de {payment}. O Holdfast não envia dinheiro.",
  },
  refundRecorded: {
    en: "The refund was recorded as paid out.",
    es: "El reembolso quedó registrado como devuelto.",
    pt: "O reembolso foi registrado como devolvido.",
  },
  heldRefunds: { en: "Held refunds", es: "Reembolsos retenidos", pt: "Reembolsos retidos" },
  refundIsHeld: {
    en: "A refund is held until it is released.",
    es: "Hay un reembolso retenido hasta que se libere.",
    pt: "Há um reembolso retido até ser liberado.",
  },
  releaseRefund: { en: "Release refund", es: "Liberar reembolso", pt: "Liberar reembolso" },
  emptyReleasesAll: {
    en: "Leave this empty to release all {amount}. Another amount replaces it.",
    es: "Déjelo vacío para liberar el total de {amount}. Otro importe lo reemplaza.",
    pt: "Deixe vazio para liberar o total de {amount}. Outro valor o substitui.",
  },
  emptyReleasesUnpriced: {
    en: "If you leave this empty, the refund becomes due without an amount.",
    es: "Si lo deja vacío, el reembolso queda pendiente sin importe.",
    pt: "Se ficar vazio, o reembolso fica pendente sem valor.",
  },
  refundReleased: {
    en: "The refund is now due.",
    es: "El reembolso quedó pendiente de pago.",
    pt: "O reembolso agora está pendente de pagamento.",
  },
  dismissRefund: { en: "Dismiss refund", es: "Descartar reembolso", pt: "Dispensar reembolso" },
  dismissRefundExplained: {
    en: "The customer will not get this money back. The stock does not change.",
    es: "El cliente no recibirá este dinero. El stock no cambia.",
    pt: "O cliente não receberá este dinheiro de volta. O estoque não muda.",
  },
  refundDismissed: { en: "The refund was dismissed.", es: "Se descartó el reembolso.", pt: "O reembolso foi dispensado." },
  disputeWon: { en: "Record a won dispute", es: "Registrar disputa ganada", pt: "Registrar disputa ganha" },
  disputeWonExplained: {
    en: "Confirm that your provider has returned payment {payment} to you. Refunds that its chargeback withdrew become due again.",
    es: "Confirme que su proveedor le devolvió el pago {payment}. Los reembolsos retirados por el contracargo vuelven a quedar pendientes.",
    pt: "Confirme que seu provedor devolveu a você o pagamento {payment}. Os reembolsos retirados pela contestação voltam a ficar pendentes.",
  },
  disputeRecorded: { en: "The won dispute was recorded.", es: "Se registró la disputa ganada.", pt: "A disputa ganha foi registrada." },
});

export const orderStatuses = messages({
  ALL: { en: "All", es: "Todos", pt: "Todos" },
  OPEN: { en: "Open", es: "Abiertos", pt: "Em aberto" },
  PLACED: { en: "Unpaid", es: "Sin pagar", pt: "Não pago" },
  COMMITTED: { en: "Confirmed", es: "Confirmado", pt: "Confirmado" },
  PAID: { en: "Paid", es: "Pagado", pt: "Pago" },
  AWAITING_FULFILLMENT: { en: "To be picked", es: "Por preparar", pt: "A separar" },
  READY: { en: "Ready", es: "Listo", pt: "Pronto" },
  FULFILLED: { en: "Handed over", es: "Entregado", pt: "Entregue" },
  CANCELLED: { en: "Cancelled", es: "Cancelado", pt: "Cancelado" },
  EXPIRED: { en: "Expired", es: "Vencido", pt: "Expirado" },
  REFUND_DUE: { en: "Refund due", es: "Reembolso pendiente", pt: "Reembolso pendente" },
  REFUND_HELD: { en: "Refund held", es: "Reembolso retenido", pt: "Reembolso retido" },
});

export const paymentStatuses = messages({
  ACCEPTED: { en: "Received", es: "Recibido", pt: "Recebido" },
  FAILED: { en: "Failed", es: "Rechazado", pt: "Recusado" },
  REFUND_DUE: { en: "Refund due", es: "Reembolso pendiente", pt: "Reembolso pendente" },
  REFUNDED: { en: "Paid out", es: "Devuelto", pt: "Devolvido" },
  WITHDRAWN: { en: "Withdrawn", es: "Retirado", pt: "Retirado" },
  CHARGED_BACK: { en: "Charged back", es: "Contracargo", pt: "Contestado" },
});

export const orderEvents = messages({
  ORDER_PLACED: { en: "Order placed", es: "Pedido realizado", pt: "Pedido feito" },
  ORDER_COMMITTED: {
    en: "Order confirmed before payment",
    es: "Pedido confirmado antes del pago",
    pt: "Pedido confirmado antes do pagamento",
  },
  ORDER_PAID: { en: "Order paid", es: "Pedido pagado", pt: "Pedido pago" },
  ORDER_PARTLY_PAID: { en: "Order partly paid", es: "Pedido pagado en parte", pt: "Pedido pago em parte" },
  ORDER_PAYMENT_FAILED: { en: "Payment failed", es: "Pago rechazado", pt: "Pagamento recusado" },
  ORDER_PICKED: { en: "Order picked", es: "Pedido preparado", pt: "Pedido separado" },
  ORDER_READY: { en: "Order ready", es: "Pedido listo", pt: "Pedido pronto" },
  ORDER_FULFILLED: { en: "Order handed over", es: "Pedido entregado", pt: "Pedido entregue" },
  ORDER_EDITED: { en: "Order changed", es: "Pedido modificado", pt: "Pedido alterado" },
  ORDER_LINES_REPLACED: { en: "Order moved or changed", es: "Pedido movido o modificado", pt: "Pedido movido ou alterado" },
  ORDER_LINES_CANCELLED: { en: "Units cancelled", es: "Unidades canceladas", pt: "Unidades canceladas" },
  ORDER_CANCELLED: { en: "Order cancelled", es: "Pedido cancelado", pt: "Pedido cancelado" },
  ORDER_EXPIRED: { en: "Order expired", es: "Pedido vencido", pt: "Pedido expirado" },
  ORDER_RETURNED: { en: "Goods returned", es: "Mercadería devuelta", pt: "Mercadoria devolvida" },
  ORDER_REVERSED: { en: "Entry undone", es: "Registro anulado", pt: "Registro estornado" },
  ORDER_REFUND_DUE: { en: "Refund due", es: "Reembolso pendiente", pt: "Reembolso pendente" },
  ORDER_REFUND_WITHDRAWN: { en: "Refund withdrawn", es: "Reembolso retirado", pt: "Reembolso retirado" },
  ORDER_REFUNDED: { en: "Refund paid out", es: "Reembolso devuelto", pt: "Reembolso devolvido" },
  ORDER_LINES_REFUNDED: { en: "Refund paid out", es: "Reembolso devuelto", pt: "Reembolso devolvido" },
  ORDER_CHARGED_BACK: { en: "Payment charged back", es: "Contracargo del pago", pt: "Pagamento contestado" },
});

export const refundCauses = messages({
  INSUFFICIENT_STOCK: {
    en: "The goods were gone when it was paid.",
    es: "Ya no quedaba mercadería al pagar.",
    pt: "Não havia mais mercadoria no momento do pagamento.",
  },
  SALE_STOPPED: {
    en: "The sale of an item had been stopped.",
    es: "Se había detenido la venta de un artículo.",
    pt: "A venda de um item tinha sido suspensa.",
  },
  NOT_STARTED: { en: "A launch had not started.", es: "Un lanzamiento no había comenzado.", pt: "Um lançamento não tinha começado." },
  OWNER_LIMIT: { en: "It exceeded a limit per customer.", es: "Superaba un límite por cliente.", pt: "Excedia um limite por cliente." },
  OWNER_REQUIRED: {
    en: "A launch needed a customer id.",
    es: "Un lanzamiento exigía un ID de cliente.",
    pt: "Um lançamento exigia um ID do cliente.",
  },
  TOO_MANY_OWNERS: {
    en: "A launch took no more customers.",
    es: "Un lanzamiento no admitía más clientes.",
    pt: "Um lançamento não aceitava mais clientes.",
  },
  LINES_CHANGED: {
    en: "The order had changed since it was priced.",
    es: "El pedido había cambiado desde que se calculó su precio.",
    pt: "O pedido tinha mudado desde o cálculo do preço.",
  },
  ORDER_EXPIRED: { en: "The order expired.", es: "El pedido venció.", pt: "O pedido expirou." },
  ORDER_CANCELLED: { en: "The order was cancelled.", es: "El pedido se canceló.", pt: "O pedido foi cancelado." },
  ALREADY_PAID: { en: "The order had already been paid.", es: "El pedido ya estaba pagado.", pt: "O pedido já estava pago." },
});

export const holdCauses = messages({
  GOODS_LEFT: {
    en: "The goods have left the store. Release the refund only if the customer is still owed it.",
    es: "La mercadería salió de la tienda. Libere el reembolso solo si aún se le debe al cliente.",
    pt: "A mercadoria saiu da loja. Libere o reembolso só se ele ainda for devido ao cliente.",
  },
  AMOUNT_NEEDED: {
    en: "Units were cancelled without an amount. Release the refund with what they cost.",
    es: "Se cancelaron unidades sin indicar un importe. Libere el reembolso con lo que costaron.",
    pt: "Unidades foram canceladas sem um valor. Libere o reembolso com o que elas custaram.",
  },
});

export const refundRefusals = messages({
  TOO_MUCH: {
    en: "That is more than is left of the payment: at most {amount}.",
    es: "Eso es más de lo que queda del pago: como máximo {amount}.",
    pt: "Isso é mais do que resta do pagamento: no máximo {amount}.",
  },
  OTHER_CURRENCY: {
    en: "The order was paid in {currency}. Refund it in that currency.",
    es: "El pedido se pagó en {currency}. Reembólselo en esa moneda.",
    pt: "O pedido foi pago em {currency}. Reembolse-o nessa moeda.",
  },
  AMOUNT_NEEDED: {
    en: "The order has several payments or an earlier refund, so this cancellation needs an amount. Ask head office to cancel it.",
    es: "El pedido tiene varios pagos o un reembolso anterior, así que esta cancelación necesita un importe. Pídala a la oficina central.",
    pt: "O pedido tem vários pagamentos ou um reembolso anterior, então este cancelamento precisa de um valor. Peça-o à matriz.",
  },
  UNPRICED_REFUND: {
    en: "An earlier refund has no amount, so what is left of its payment is unknown. Before another refund, record its amount under “Payments and refunds”, once it has been paid out. If it is held, release or dismiss it.",
    es: "Un reembolso anterior no tiene importe, así que no se sabe cuánto queda del pago. Antes de otro reembolso, registre su importe en “Pagos y reembolsos”, una vez devuelto. Si está retenido, libérelo o descártelo.",
    pt: "Um reembolso anterior não tem valor, então não se sabe quanto resta do pagamento. Antes de outro reembolso, registre o valor em “Pagamentos e reembolsos”, depois de devolvido. Se estiver retido, libere-o ou dispense-o.",
  },
});
