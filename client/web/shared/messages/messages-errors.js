// @ts-check
// Failed requests, by the error codes that any screen can meet. A task words the refusals that are particular to it.

import { messages } from "../locale.js";

export const text = messages({
  other: {
    en: "The request failed. Show this code to a supervisor: {code}",
    es: "El servidor rechazó la operación. Muestre este código a un supervisor: {code}",
    pt: "O servidor recusou a operação. Mostre este código a um supervisor: {code}",
  },
  invalid: {
    en: "One of the values is not valid. Check what you entered.",
    es: "Uno de los datos no es válido. Revise lo que escribió.",
    pt: "Um dos dados não é válido. Confira o que você digitou.",
  },
  tooMany: {
    en: "That is more than can be saved at once.",
    es: "Es más de lo que se puede guardar de una vez.",
    pt: "É mais do que se pode salvar de uma vez.",
  },
  exists: { en: "This already exists.", es: "Esto ya existe.", pt: "Isto já existe." },
  ended: {
    en: "This has already ended, and cannot be changed.",
    es: "Esto ya terminó y no se puede modificar.",
    pt: "Isto já foi encerrado e não pode ser alterado.",
  },
  exceeds: {
    en: "That is more than the document has left.",
    es: "Es más de lo que queda en el documento.",
    pt: "É mais do que resta no documento.",
  },
  blocked: { en: "Only blocked units are left.", es: "Solo quedan unidades bloqueadas.", pt: "Só restam unidades bloqueadas." },
  needsUpgrade: {
    en: "This needs an upgrade of Holdfast to be finished. Ask your operator.",
    es: "Para esto hay que terminar de actualizar Holdfast. Avise al equipo técnico.",
    pt: "Para isso é preciso concluir a atualização do Holdfast. Avise a equipe técnica.",
  },
  unreachable: { en: "This node does not answer.", es: "El servidor no responde.", pt: "O servidor não responde." },
  busy: {
    en: "The cluster cannot do this right now.",
    es: "El servidor no puede atender esto en este momento.",
    pt: "O servidor não pode atender agora.",
  },
  unauthenticated: {
    en: "This key is not known, or not good any more.",
    es: "Esta clave no existe o ya no es válida.",
    pt: "Esta chave não existe ou não é mais válida.",
  },
  forbidden: {
    en: "This key may not do this.",
    es: "Esta clave no tiene permiso para esto.",
    pt: "Esta chave não tem permissão para isso.",
  },
  unknownItem: {
    en: "The store does not carry this item.",
    es: "La tienda no tiene este artículo.",
    pt: "A loja não trabalha com este item.",
  },
  unknownRecord: { en: "This record does not exist.", es: "Este registro no existe.", pt: "Este registro não existe." },
  retired: { en: "This item is off sale.", es: "Este artículo está fuera de venta.", pt: "Este item está fora de venda." },
  insufficient: {
    en: "The records have too few units.",
    es: "El sistema no tiene suficientes unidades.",
    pt: "O sistema não tem unidades suficientes.",
  },
  tooOld: {
    en: "This happened too long ago to be booked.",
    es: "Pasó demasiado tiempo para registrarlo.",
    pt: "Passou tempo demais para registrar isso.",
  },
  irreversible: {
    en: "This cannot be undone. Count the shelf instead.",
    es: "Esto no se puede deshacer. Cuente el estante.",
    pt: "Não é possível desfazer. Conte a prateleira.",
  },
  outOfRange: {
    en: "The quantity is too large or too small.",
    es: "La cantidad es demasiado grande o demasiado pequeña.",
    pt: "A quantidade é grande ou pequena demais.",
  },
  saleStopped: {
    en: "The sale of this item is stopped.",
    es: "La venta de este artículo está detenida.",
    pt: "A venda deste item está suspensa.",
  },
  storePaused: {
    en: "The store is paused, and takes no new orders.",
    es: "La tienda está en pausa y no acepta pedidos nuevos.",
    pt: "A loja está pausada e não aceita novos pedidos.",
  },
  storeClosed: { en: "The store is closed.", es: "La tienda está cerrada.", pt: "A loja está fechada." },
  periodClosed: {
    en: "This would change a closed period. Use a date after the last close, or ask an administrator to reopen the period.",
    es: "Esto cambiaría un período cerrado. Use una fecha posterior al último cierre, o pida a un administrador que reabra el período.",
    pt: "Isto alteraria um período fechado. Use uma data posterior ao último fechamento, ou peça a um administrador que reabra o período.",
  },
  periodConflict: {
    en: "The period cannot be closed or reopened now. The chain needs a time zone, the last day must have ended, and no other close may be running. Reload the page to see the latest periods.",
    es: "El período no se puede cerrar ni reabrir ahora. La cadena necesita una zona horaria, el último día debe haber terminado y no puede haber otro cierre en curso. Recargue la página para ver los períodos actuales.",
    pt: "O período não pode ser fechado nem reaberto agora. A rede precisa de um fuso horário, o último dia deve ter terminado e não pode haver outro fechamento em andamento. Recarregue a página para ver os períodos atuais.",
  },
  unknownStore: {
    en: "This store is not known. Check its id, or have it added in the back office.",
    es: "Esta tienda no existe. Revise su ID, o pida que la agreguen en la administración.",
    pt: "Esta loja não existe. Confira o ID, ou peça que seja adicionada na administração.",
  },
  lookAlikeStore: {
    en: "The store “{existing}” exists, and this id differs from it only in capitals, accents or spaces. Use that store, or choose a distinct id.",
    es: "La tienda “{existing}” ya existe, y este ID solo difiere en mayúsculas, acentos o espacios. Use esa tienda, o elija un ID distinto.",
    pt: "A loja “{existing}” já existe, e este ID só difere em maiúsculas, acentos ou espaços. Use essa loja, ou escolha um ID diferente.",
  },
  paymentRevoked: {
    en: "The payment of this order was revoked. Do not hand its goods over until it has been paid again.",
    es: "El pago de este pedido fue revocado. No entregue la mercadería hasta que se vuelva a pagar.",
    pt: "O pagamento deste pedido foi revogado. Não entregue a mercadoria até que ele seja pago de novo.",
  },
  notStarted: {
    en: "The launch of this item has not started.",
    es: "El lanzamiento de este artículo aún no comenzó.",
    pt: "O lançamento deste item ainda não começou.",
  },
  ownerLimit: {
    en: "That exceeds this item's limit per customer.",
    es: "Eso supera el límite por cliente de este artículo.",
    pt: "Isso excede o limite por cliente deste item.",
  },
  ownerRequired: {
    en: "This item has a limit per customer, so the order needs a customer id.",
    es: "Este artículo tiene un límite por cliente, así que el pedido necesita un ID de cliente.",
    pt: "Este item tem um limite por cliente, então o pedido precisa de um ID do cliente.",
  },
  tooManyOwners: {
    en: "The launch of this item takes no more customers.",
    es: "El lanzamiento de este artículo no admite más clientes.",
    pt: "O lançamento deste item não aceita mais clientes.",
  },
  beforeShipment: { en: "The date is before the shipment.", es: "La fecha es anterior al envío.", pt: "A data é anterior ao envio." },
  notShipped: {
    en: "These goods are only requested. The sending store must ship them first.",
    es: "Esta mercadería solo está solicitada. La tienda de origen debe enviarla primero.",
    pt: "Esta mercadoria só foi solicitada. A loja de origem deve enviá-la primeiro.",
  },
});
