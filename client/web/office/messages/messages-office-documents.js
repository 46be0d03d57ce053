// @ts-check
// A transfer or a delivery as one document: amending, receiving and printing it, and entering its number twice.

import { messages } from "../../shared/locale.js";

export const text = messages({
  deliveryNamed: { en: "Supplier order {reference}", es: "Pedido a proveedor {reference}", pt: "Pedido a fornecedor {reference}" },
  transferNamed: { en: "Transfer {reference}", es: "Transferencia {reference}", pt: "Transferência {reference}" },
  route: { en: "From {from} to {to}", es: "De {from} a {to}", pt: "De {from} para {to}" },
  documents: { en: "Documents", es: "Documentos", pt: "Documentos" },
  lines: { en: "Lines", es: "Líneas", pt: "Linhas" },
  partlyReceived: { en: "Partly received", es: "Recibido en parte", pt: "Recebido em parte" },
  tooLong: {
    en: "This reference has too many lines for one document, so this is only one of them.",
    es: "Esta referencia tiene demasiadas líneas para un documento, así que esta es solo una de ellas.",
    pt: "Esta referência tem linhas demais para um documento, então esta é só uma delas.",
  },
  goBack: { en: "Go back", es: "Volver", pt: "Voltar" },
  cancelDelivery: { en: "Cancel the order", es: "Cancelar el pedido", pt: "Cancelar o pedido" },
  cancelTransfer: { en: "Cancel the transfer", es: "Cancelar la transferencia", pt: "Cancelar a transferência" },
  cancelTransferExplained: {
    en: "The goods never left, and go back into the stock of {store}.",
    es: "La mercadería nunca salió, y vuelve al stock de {store}.",
    pt: "A mercadoria nunca saiu, e volta ao estoque de {store}.",
  },
  cancelAsShipped: {
    en: "Date it at the shipment ({time})",
    es: "Usar la fecha del envío ({time})",
    pt: "Usar a data do envio ({time})",
  },
  cancelAsShippedHint: {
    en: "Reports then show no goods in transit from that time on.",
    es: "Así los informes no muestran mercadería en tránsito desde ese momento.",
    pt: "Assim os relatórios não mostram mercadoria em trânsito a partir desse momento.",
  },
  addedOn: {
    en: "When the units that you add left, if not today. Those that were shipped already keep their date.",
    es: "Cuándo salieron las unidades que agregue, si no fue hoy. Las ya enviadas conservan su fecha.",
    pt: "Quando saíram as unidades que você acrescentar, se não foi hoje. As já enviadas mantêm a sua data.",
  },
  linesCancelled: {
    en: { one: "{count} line was cancelled.", other: "{count} lines were cancelled." },
    es: { one: "Se canceló {count} línea.", other: "Se cancelaron {count} líneas." },
    pt: { one: "{count} linha foi cancelada.", other: "{count} linhas foram canceladas." },
  },
  closeRest: { en: "Close the rest", es: "Cerrar lo pendiente", pt: "Encerrar o restante" },
  linesOpen: {
    en: { one: "{count} line has not arrived in full.", other: "{count} lines have not arrived in full." },
    es: { one: "{count} línea no llegó completa.", other: "{count} líneas no llegaron completas." },
    pt: { one: "{count} linha não chegou completa.", other: "{count} linhas não chegaram completas." },
  },
  closeDeliveryExplained: {
    en: "The store will no longer expect what is missing. It is not a loss.",
    es: "La tienda ya no esperará lo que falta. No cuenta como pérdida.",
    pt: "A loja não vai mais esperar o que falta. Não conta como perda.",
  },
  closeTransferExplained: {
    en: "What is missing has left the other store, so it is booked as lost.",
    es: "Lo que falta salió de la otra tienda, así que se registra como pérdida.",
    pt: "O que falta saiu da outra loja, então é registrado como perda.",
  },
  costStays: {
    en: "The cost of {item} can be changed, but not removed.",
    es: "El costo de {item} se puede cambiar, pero no quitar.",
    pt: "O custo de {item} pode ser alterado, mas não removido.",
  },
  restClosed: { en: "The rest was closed.", es: "Se cerró lo pendiente.", pt: "O restante foi encerrado." },
  amend: { en: "Amend", es: "Modificar", pt: "Alterar" },
  amendExplained: {
    en: "Each quantity is the total, including what has arrived.",
    es: "Cada cantidad es el total, incluido lo que ya llegó.",
    pt: "Cada quantidade é o total, incluindo o que já chegou.",
  },
  amendsRequest: {
    en: "Further units are requested from {store}.",
    es: "Las unidades que agregue se solicitan a {store}.",
    pt: "As unidades adicionadas são solicitadas a {store}.",
  },
  amendsShipment: {
    en: "Further units leave the stock of {store} now, unless you enter an earlier date. Removed ones go back into it.",
    es: "Las unidades que agregue salen ahora del stock de {store}, salvo que indique una fecha anterior. Las que quite vuelven a él.",
    pt: "As unidades adicionadas saem agora do estoque de {store}, a menos que você informe uma data anterior. As removidas voltam para ele.",
  },
  amendsLine: {
    en: "Further units leave the stock of {store} with the date {day}. Removed ones go back into it.",
    es: "Las unidades que agregue salen del stock de {store} con fecha {day}. Las que quite vuelven a él.",
    pt: "As unidades adicionadas saem do estoque de {store} com a data {day}. As removidas voltam para ele.",
  },
  onlyAdds: {
    en: "Your role can add goods, but cannot remove any or change the date.",
    es: "Su rol permite agregar mercadería, pero no quitarla ni cambiar la fecha.",
    pt: "Sua função permite adicionar mercadoria, mas não removê-la nem mudar a data.",
  },
  belowLeast: {
    en: "{item} cannot go below {amount}, because its receipt has begun or it travels blocked. Close what will not arrive.",
    es: "{item} no puede bajar de {amount}, porque ya se empezó a recibir o viaja bloqueado. Cierre lo que no vaya a llegar.",
    pt: "{item} não pode ficar abaixo de {amount}, porque o recebimento já começou ou viaja bloqueado. Encerre o que não vai chegar.",
  },
  needsReference: {
    en: "A document without a reference has only one item. Create another for the rest.",
    es: "Un documento sin referencia tiene un solo artículo. Cree otro para los demás.",
    pt: "Um documento sem referência tem um só item. Crie outro para os demais.",
  },
  cancelInstead: {
    en: "No line would be left. Go back and cancel the document instead.",
    es: "No quedaría ninguna línea. Vuelva al documento y cancélelo.",
    pt: "Não restaria nenhuma linha. Volte ao documento e cancele-o.",
  },
  nothingChanged: {
    en: "There is no change to an open line to save.",
    es: "No hay cambios que guardar en las líneas pendientes.",
    pt: "Não há alterações a salvar nas linhas pendentes.",
  },
  saveChanges: { en: "Save the changes", es: "Guardar los cambios", pt: "Salvar as alterações" },
  amended: { en: "The changes were saved.", es: "Se guardaron los cambios.", pt: "As alterações foram salvas." },
  receive: { en: "Receive", es: "Recibir", pt: "Receber" },
  receiveExplained: {
    en: "Enter what arrives now, including damaged units, which are blocked. For an item that is not listed, amend the document first.",
    es: "Indique lo que llega ahora, incluidas las unidades dañadas, que quedan bloqueadas. Si llega un artículo que no figura, modifique antes el documento.",
    pt: "Informe o que chega agora, incluindo as unidades danificadas, que ficam bloqueadas. Para um item que não consta, altere antes o documento.",
  },
  fillExpected: { en: "Fill in what is expected", es: "Completar con lo esperado", pt: "Preencher com o esperado" },
  fillZero: { en: "Set all to 0", es: "Poner todo en 0", pt: "Zerar tudo" },
  alreadyReceived: { en: "Already received", es: "Ya recibido", pt: "Já recebido" },
  arrivesNow: { en: "Arrives now", es: "Llega ahora", pt: "Chega agora" },
  arrivedOf: { en: "Arrives now: {item}", es: "Llega ahora: {item}", pt: "Chega agora: {item}" },
  damaged: { en: "Of which damaged", es: "De eso, dañado", pt: "Disso, danificado" },
  damagedOf: { en: "Damaged: {item}", es: "Dañado: {item}", pt: "Danificado: {item}" },
  arrivesBlocked: { en: "Travels blocked", es: "Viaja bloqueado", pt: "Viaja bloqueado" },
  difference: { en: "Difference", es: "Diferencia", pt: "Diferença" },
  excess: { en: "{amount} extra", es: "{amount} de más", pt: "{amount} a mais" },
  short: { en: "{amount} short", es: "{amount} de menos", pt: "{amount} a menos" },
  confirmExcess: {
    en: {
      one: "I confirm that more arrived than expected on {count} line",
      other: "I confirm that more arrived than expected on {count} lines",
    },
    es: { one: "Confirmo que llegó más de lo esperado en {count} línea", other: "Confirmo que llegó más de lo esperado en {count} líneas" },
    pt: {
      one: "Confirmo que chegou mais que o esperado em {count} linha",
      other: "Confirmo que chegou mais que o esperado em {count} linhas",
    },
  },
  excessUnconfirmed: {
    en: "That is more than expected. Correct the quantity, or confirm it.",
    es: "Es más de lo esperado. Corrija la cantidad o confírmela.",
    pt: "É mais que o esperado. Corrija a quantidade ou confirme-a.",
  },
  restWillNotArrive: {
    en: "The rest will not arrive: close it",
    es: "El resto no llegará: cerrarlo",
    pt: "O restante não vai chegar: encerrar",
  },
  tooManyDamaged: {
    en: "{item} has more damaged units than arrive.",
    es: "{item} tiene más unidades dañadas que las que llegan.",
    pt: "{item} tem mais unidades danificadas do que as que chegam.",
  },
  nothingArrived: {
    en: "Enter what has arrived of at least one item.",
    es: "Indique lo que llegó de al menos un artículo.",
    pt: "Informe o que chegou de pelo menos um item.",
  },
  bookReceipt: { en: "Book the receipt", es: "Registrar la recepción", pt: "Registrar o recebimento" },
  linesReceived: {
    en: { one: "{count} line was received.", other: "{count} lines were received." },
    es: { one: "Se recibió {count} línea.", other: "Se recibieron {count} líneas." },
    pt: { one: "{count} linha foi recebida.", other: "{count} linhas foram recebidas." },
  },
  damagedBlocked: {
    en: "The damaged units are blocked.",
    es: "Las unidades dañadas quedaron bloqueadas.",
    pt: "As unidades danificadas ficaram bloqueadas.",
  },
  receivedMeanwhile: {
    en: "Your receipt was not saved, because somebody received or changed some lines first. Those are now 0 or gone, and the others have your figures.",
    es: "Su recepción no se guardó, porque alguien recibió o cambió antes algunas líneas. Esas están ahora en 0 o ya no figuran, y las demás conservan sus cifras.",
    pt: "Seu recebimento não foi salvo, porque alguém recebeu ou alterou algumas linhas antes. Essas agora estão em 0 ou não constam mais, e as outras mantêm seus números.",
  },
  nothingToReceive: {
    en: "Nothing of this document is on its way, so there is nothing to receive.",
    es: "Este documento no tiene nada en camino, así que no hay nada que recibir.",
    pt: "Este documento não tem nada a caminho, então não há nada a receber.",
  },
  print: { en: "Print", es: "Imprimir", pt: "Imprimir" },
  deliveryNote: { en: "Delivery note {reference}", es: "Nota de entrega {reference}", pt: "Nota de entrega {reference}" },
  transferNote: { en: "Transfer note {reference}", es: "Nota de transferencia {reference}", pt: "Nota de transferência {reference}" },
  lineNumber: { en: "No.", es: "N.º", pt: "N.º" },
  printedOn: { en: "Printed on", es: "Fecha de impresión", pt: "Data de impressão" },
  deliveredBy: {
    en: "Delivered by (name, date and signature)",
    es: "Entregado por (nombre, fecha y firma)",
    pt: "Entregue por (nome, data e assinatura)",
  },
  receivedBy: {
    en: "Received by (name, date and signature)",
    es: "Recibido por (nombre, fecha y firma)",
    pt: "Recebido por (nome, data e assinatura)",
  },
  numberExists: {
    en: "{reference} already exists for this store ({sender} · {status}). Amend it instead of entering it again.",
    es: "{reference} ya existe para esta tienda ({sender} · {status}). Modifique ese documento en vez de ingresarlo de nuevo.",
    pt: "{reference} já existe para esta loja ({sender} · {status}). Altere esse documento em vez de digitá-lo de novo.",
  },
  numberShared: {
    en: "{sender} also has a document {reference} for this store. Yours will be a separate one.",
    es: "{sender} también tiene un documento {reference} para esta tienda. El suyo se guardará aparte.",
    pt: "{sender} também tem um documento {reference} para esta loja. O seu será salvo à parte.",
  },
  openExisting: { en: "Open {reference}", es: "Abrir {reference}", pt: "Abrir {reference}" },
  isOtherSupplier: { en: "Mine is from a different supplier", es: "El mío es de otro proveedor", pt: "O meu é de outro fornecedor" },
  duplicateRefused: {
    en: "Nothing was saved, because this number already exists. Open that document, or change the reference.",
    es: "No se guardó nada, porque este número ya existe. Abra ese documento o cambie la referencia.",
    pt: "Nada foi salvo, porque este número já existe. Abra esse documento ou mude a referência.",
  },
  enteredTwice: {
    en: "A colleague entered this document at the same time. Its lines were saved once.",
    es: "Otra persona ingresó este documento al mismo tiempo. Sus líneas se guardaron una sola vez.",
    pt: "Outra pessoa digitou este documento ao mesmo tempo. As linhas foram salvas uma só vez.",
  },
  referenceMissing: {
    en: "Enter the document's number as its reference.",
    es: "Ingrese el número del documento como referencia.",
    pt: "Digite o número do documento como referência.",
  },
});
