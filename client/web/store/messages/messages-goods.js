// @ts-check
// Shelf counts, blocks, waste and shipments.

import { messages } from "../../shared/locale.js";

export const text = messages({
  quantity: { en: "Quantity", es: "Cantidad", pt: "Quantidade" },
  reason: { en: "Reason", es: "Motivo", pt: "Motivo" },
  reasonTooLong: {
    en: "The reason is too long. Shorten it.",
    es: "El motivo es demasiado largo. Acórtelo.",
    pt: "O motivo é longo demais. Encurte-o.",
  },
  onHandAfter: { en: "{qty} on hand.", es: "{qty} en tienda.", pt: "{qty} na loja." },
  countShelf: { en: "Count the shelf", es: "Contar el estante", pt: "Contar a prateleira" },
  saveCount: { en: "Save count", es: "Guardar conteo", pt: "Salvar contagem" },
  inStore: { en: "Quantity in the store", es: "Cantidad en la tienda", pt: "Quantidade na loja" },
  countNow: {
    en: "Count now, and include {kinds} units that are still in the store.",
    es: "Cuente ahora e incluya las unidades {kinds} que sigan en la tienda.",
    pt: "Conte agora e inclua as unidades {kinds} que ainda estão na loja.",
  },
  setAsideKinds: {
    en: "held, committed and blocked",
    es: "reservadas, comprometidas y bloqueadas",
    pt: "reservadas, comprometidas e bloqueadas",
  },
  recordsSetAside: {
    en: "The records have {units} of that kind.",
    es: "El sistema tiene {units} en esa situación.",
    pt: "O sistema tem {units} nessa situação.",
  },
  countIsDated: {
    en: "Sales and deliveries from now until you save are applied on top of your count.",
    es: "Las ventas y recepciones desde ahora hasta que guarde se aplican sobre su conteo.",
    pt: "As vendas e os recebimentos de agora até você salvar são aplicados sobre a sua contagem.",
  },
  counted: { en: "counted {goods}", es: "conteo de {goods}", pt: "contagem de {goods}" },
  blockTitle: { en: "Block damaged goods", es: "Bloquear mercadería dañada", pt: "Bloquear mercadoria avariada" },
  block: { en: "Block", es: "Bloquear", pt: "Bloquear" },
  blockIntro: {
    en: "Blocked units stay in the store but cannot be sold, until you release them or write them off.",
    es: "Las unidades bloqueadas quedan en la tienda sin venderse, hasta que las libere o las dé de baja.",
    pt: "As unidades bloqueadas ficam na loja sem ser vendidas, até você liberá-las ou dar baixa.",
  },
  toBlock: { en: "Quantity to block", es: "Cantidad a bloquear", pt: "Quantidade a bloquear" },
  nothingToBlock: {
    en: "The records show no units left to block. If there are some, count the shelf first.",
    es: "El sistema no tiene más unidades para bloquear. Si las hay, cuente primero el estante.",
    pt: "O sistema não tem mais unidades para bloquear. Se houver, conte primeiro a prateleira.",
  },
  whyBlocked: {
    en: "Say why these units must not be sold.",
    es: "Indique por qué no deben venderse estas unidades.",
    pt: "Informe por que estas unidades não devem ser vendidas.",
  },
  promised: {
    en: "Some of these units are promised to customers, whose orders will be short.",
    es: "Algunas de estas unidades están prometidas a clientes, cuyos pedidos quedarán incompletos.",
    pt: "Algumas destas unidades estão prometidas a clientes, cujos pedidos ficarão incompletos.",
  },
  blocked: { en: "blocked {goods}", es: "bloqueo de {goods}", pt: "bloqueio de {goods}" },
  blockedFor: { en: "{qty} blocked: {reason}", es: "Bloqueo de {qty}: {reason}", pt: "Bloqueio de {qty}: {reason}" },
  releaseTitle: { en: "Put back on sale", es: "Volver a poner en venta", pt: "Recolocar à venda" },
  release: { en: "Release", es: "Liberar", pt: "Liberar" },
  releaseIntro: {
    en: "The units can be sold again at once.",
    es: "Las unidades se pueden volver a vender de inmediato.",
    pt: "As unidades podem voltar a ser vendidas imediatamente.",
  },
  released: { en: "released {goods}", es: "liberación de {goods}", pt: "liberação de {goods}" },
  writeOff: { en: "Write off", es: "Dar de baja", pt: "Dar baixa" },
  writeOffIntro: {
    en: "The units leave the stock for good. Take them out of the store.",
    es: "Las unidades salen del stock definitivamente. Retírelas de la tienda.",
    pt: "As unidades saem do estoque definitivamente. Retire-as da loja.",
  },
  writeOffBelowZero: {
    en: "The records have fewer units in the store. Release any that were already gone at the last count. This takes the stock below zero.",
    es: "El sistema tiene menos unidades en la tienda. Libere las que ya faltaban en el último conteo. Esto deja el stock en negativo.",
    pt: "O sistema tem menos unidades na loja. Libere as que já faltavam na última contagem. Isto deixa o estoque negativo.",
  },
  wroteOff: { en: "wrote off {goods}", es: "baja de {goods}", pt: "baixa de {goods}" },
  wasteTitle: { en: "Record waste", es: "Registrar merma", pt: "Registrar perda" },
  saveWaste: { en: "Save waste", es: "Guardar merma", pt: "Salvar perda" },
  whyWaste: { en: "Say why these units are waste.", es: "Indique el motivo de la merma.", pt: "Informe o motivo da perda." },
  useWriteOff: {
    en: "For units that are already blocked, use Write off instead.",
    es: "Para unidades ya bloqueadas, use Dar de baja.",
    pt: "Para unidades já bloqueadas, use Dar baixa.",
  },
  wasted: { en: "waste of {goods}", es: "merma de {goods}", pt: "perda de {goods}" },
  beyondAvailable: {
    en: "The records have only {goods} that are not ordered or blocked, and this takes {qty}.",
    es: "Fuera de pedidos y bloqueos, el sistema solo tiene {goods}, y esto resta {qty}.",
    pt: "Fora de pedidos e bloqueios, o sistema só tem {goods}, e isto retira {qty}.",
  },
  sendTitle: { en: "Send to another store", es: "Enviar a otra tienda", pt: "Enviar para outra loja" },
  send: { en: "Send", es: "Enviar", pt: "Enviar" },
  destination: { en: "To the store with this id", es: "Código de la tienda de destino", pt: "Código da loja de destino" },
  enterDestination: { en: "Enter the store that the units go to.", es: "Ingrese la tienda de destino.", pt: "Informe a loja de destino." },
  sameStore: {
    en: "That is this store. Enter the store that the units go to.",
    es: "Esa es esta tienda. Ingrese la tienda de destino.",
    pt: "Essa é esta loja. Informe a loja de destino.",
  },
  noSuchStore: {
    en: "No store with that id carries this item. Check the id: capital letters matter.",
    es: "Ninguna tienda con ese código tiene este artículo. Revise el código, incluidas las mayúsculas.",
    pt: "Nenhuma loja com esse código tem este item. Confira o código, inclusive as maiúsculas.",
  },
  storeUnchecked: {
    en: "Without a connection, it cannot be checked that the store's id is exactly “{store}”.",
    es: "Sin conexión no se puede comprobar que el código de la tienda sea exactamente “{store}”.",
    pt: "Sem conexão, não é possível conferir se o código da loja é exatamente “{store}”.",
  },
  retiredThere: {
    en: "That store has taken this item off sale.",
    es: "Esa tienda retiró este artículo de la venta.",
    pt: "Essa loja retirou este item de venda.",
  },
  fewerToSend: {
    en: "The records have fewer units in the store. Send fewer, or count the shelf first.",
    es: "El sistema tiene menos unidades en la tienda. Envíe menos o cuente primero el estante.",
    pt: "O sistema tem menos unidades na loja. Envie menos ou conte primeiro a prateleira.",
  },
  parcel: { en: "Parcel number (optional)", es: "Número de bulto (opcional)", pt: "Número do volume (opcional)" },
  sendBlockIntro: {
    en: "The units leave this store's stock now, and are still blocked when they arrive.",
    es: "Las unidades salen ahora del stock de esta tienda y llegan bloqueadas.",
    pt: "As unidades saem agora do estoque desta loja e chegam bloqueadas.",
  },
  sent: { en: "sent {goods} to {store}", es: "envío de {goods} a {store}", pt: "envio de {goods} para {store}" },
});
