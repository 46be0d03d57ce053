// @ts-check
// Transfers that are requested from the store.

import { messages } from "../../shared/locale.js";

export const text = messages({
  kinds: { en: "What to pick", es: "Qué preparar", pt: "O que separar" },
  orders: { en: "Orders ({count})", es: "Pedidos ({count})", pt: "Pedidos ({count})" },
  transfers: { en: "Transfers ({count})", es: "Transferencias ({count})", pt: "Transferências ({count})" },
  title: { en: "Transfers to send", es: "Transferencias por enviar", pt: "Transferências a enviar" },
  oldestFirst: { en: "Oldest first", es: "Primero las más antiguas", pt: "As mais antigas primeiro" },
  none: { en: "Nothing to send", es: "Nada por enviar", pt: "Nada a enviar" },
  noneHint: {
    en: "Transfers appear here when they are requested from this store.",
    es: "Las transferencias aparecen aquí cuando se solicitan a esta tienda.",
    pt: "As transferências aparecem aqui quando são solicitadas a esta loja.",
  },
  ended: {
    en: "This request has been shipped or cancelled. Put back anything that you picked and that has not left.",
    es: "Esta solicitud ya se envió o se canceló. Devuelva a su lugar lo que preparó y no salió.",
    pt: "Esta solicitação já foi enviada ou cancelada. Devolva ao lugar o que separou e não saiu.",
  },
  request: { en: "Transfer", es: "Transferencia", pt: "Transferência" },
  to: { en: "To {store}", es: "A {store}", pt: "Para {store}" },
  lines: {
    en: { one: "{count} line", other: "{count} lines" },
    es: { one: "{count} línea", other: "{count} líneas" },
    pt: { one: "{count} linha", other: "{count} linhas" },
  },
  partlyPicked: { en: "Picking has begun", es: "En preparación", pt: "Em separação" },
  storeClosed: { en: "That store is closed", es: "Esa tienda está cerrada", pt: "Essa loja está fechada" },
  pick: { en: "Pick", es: "Preparar", pt: "Separar" },
  pickNamed: { en: "Pick {name}", es: "Preparar {name}", pt: "Separar {name}" },
  scanEach: {
    en: "Scan what you pack. The units stay in this store's stock until you press Ship.",
    es: "Escanee lo que empaca. Las unidades siguen en el stock de esta tienda hasta que pulse Enviar.",
    pt: "Escaneie o que embalar. As unidades ficam no estoque desta loja até você tocar em Enviar.",
  },
  progress: { en: "{have} of {wanted}", es: "{have} de {wanted}", pt: "{have} de {wanted}" },
  all: { en: "All", es: "Todo", pt: "Tudo" },
  pickAll: { en: "Pick all of {name}", es: "Preparar todo de {name}", pt: "Separar tudo de {name}" },
  enter: { en: "Quantity", es: "Cantidad", pt: "Quantidade" },
  enterFor: { en: "Quantity of {name}", es: "Cantidad de {name}", pt: "Quantidade de {name}" },
  notRequested: {
    en: "{name} is not on this request.",
    es: "{name} no está en esta solicitud.",
    pt: "{name} não está nesta solicitação.",
  },
  isKit: {
    en: "{name} is a kit. Scan its parts.",
    es: "{name} es un kit. Escanee sus componentes.",
    pt: "{name} é um kit. Escaneie os componentes.",
  },
  tooMany: {
    en: "That would be {goods}, but the request is for {qty}.",
    es: "Serían {goods}, pero la solicitud es de {qty}.",
    pt: "Seriam {goods}, mas a solicitação é de {qty}.",
  },
  stoppedAdvice: {
    en: "Send it only if head office is collecting it.",
    es: "Envíelo solo si la central lo está recogiendo.",
    pt: "Envie somente se a central estiver recolhendo o item.",
  },
  ship: { en: "Ship", es: "Enviar", pt: "Enviar" },
  shipTitle: { en: "Ship the transfer", es: "Enviar la transferencia", pt: "Enviar a transferência" },
  shipNone: { en: "Ship nothing", es: "No enviar nada", pt: "Não enviar nada" },
  nothingScanned: {
    en: "Nothing was scanned, so this ships all that was requested.",
    es: "No se escaneó nada, así que se envía todo lo solicitado.",
    pt: "Nada foi escaneado, então será enviado tudo o que foi solicitado.",
  },
  leavesNow: {
    en: "These goods leave this store's stock now. Do not include them in a count from now on.",
    es: "Esta mercadería sale ahora del stock de esta tienda. Ya no la incluya en los conteos.",
    pt: "Esta mercadoria sai agora do estoque desta loja. Não a inclua mais nas contagens.",
  },
  restIsFreed: {
    en: "The rest is no longer requested, and goes back on sale.",
    es: "El resto deja de estar solicitado y vuelve a la venta.",
    pt: "O restante deixa de ser solicitado e volta à venda.",
  },
  keepUnpicked: {
    en: "Keep the lines with nothing picked for a later shipment",
    es: "Dejar las líneas sin preparar para otro envío",
    pt: "Deixar as linhas não separadas para outro envio",
  },
  noneIntro: {
    en: "This cancels the request. Its units stay in this store, and go back on sale.",
    es: "Esto cancela la solicitud. Sus unidades quedan en esta tienda y vuelven a la venta.",
    pt: "Isto cancela a solicitação. As unidades ficam nesta loja e voltam à venda.",
  },
  shipped: { en: "shipped {goods} ({name})", es: "envío de {goods} ({name})", pt: "envio de {goods} ({name})" },
  shippedNone: { en: "shipped nothing ({name})", es: "solicitud sin envío ({name})", pt: "solicitação sem envio ({name})" },
  shippedTwice: {
    en: "A colleague had already shipped this request, and their units were not booked again. If yours are a second parcel, enter what is missing with Send away. If the shelf was counted after the goods left, count it again.",
    es: "Un colega ya había enviado esta solicitud, y sus unidades no se registraron otra vez. Si lo suyo es un segundo bulto, registre lo que falta con Transferir. Si se contó el estante después de que salió la mercadería, cuéntelo de nuevo.",
    pt: "Um colega já tinha enviado esta solicitação, e as unidades dele não foram lançadas de novo. Se o seu é um segundo volume, registre o que falta com Transferir. Se a prateleira foi contada depois que a mercadoria saiu, conte-a de novo.",
  },
});
