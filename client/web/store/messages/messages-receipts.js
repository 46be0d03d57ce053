// @ts-check
// Deliveries and their receipts.

import { messages } from "../../shared/locale.js";

export const text = messages({
  goodsToReceive: { en: "Goods to receive", es: "Mercadería por recibir", pt: "Mercadorias a receber" },
  listHint: {
    en: "Scan a delivery note to open it. For goods that nobody announced, scan the item.",
    es: "Escanee un remito para abrirlo. Si la mercadería llegó sin aviso, escanee el artículo.",
    pt: "Escaneie uma nota de entrega para abri-la. Se a mercadoria chegou sem aviso, escaneie o item.",
  },
  nothingComing: { en: "Nothing is on its way", es: "No hay nada en camino", pt: "Não há nada a caminho" },
  nothingComingHint: {
    en: "Transfers from other stores and announced deliveries appear here.",
    es: "Aquí aparecen los envíos de otras tiendas y los anunciados por proveedores.",
    pt: "Aqui aparecem as remessas de outras lojas e as anunciadas por fornecedores.",
  },
  aSupplier: { en: "a supplier", es: "un proveedor", pt: "um fornecedor" },
  from: { en: "From {sender}", es: "De {sender}", pt: "De {sender}" },
  expectedAt: { en: "expected {time}", es: "previsto: {time}", pt: "previsão: {time}" },
  lines: {
    en: { one: "{count} line", other: "{count} lines" },
    es: { one: "{count} línea", other: "{count} líneas" },
    pt: { one: "{count} linha", other: "{count} linhas" },
  },
  open: { en: "Open", es: "Abrir", pt: "Abrir" },
  delivery: { en: "{reference} from {sender}", es: "{reference} de {sender}", pt: "{reference} de {sender}" },
  openDelivery: { en: "Open {reference} from {sender}", es: "Abrir {reference} de {sender}", pt: "Abrir {reference} de {sender}" },
  chooseSender: {
    en: "Several deliveries have this number. Open the one that has arrived.",
    es: "Varios envíos tienen este número. Abra el que llegó.",
    pt: "Várias remessas têm este número. Abra a que chegou.",
  },
  linesToReceive: {
    en: { one: "{count} line to receive", other: "{count} lines to receive" },
    es: { one: "{count} línea por recibir", other: "{count} líneas por recibir" },
    pt: { one: "{count} linha a receber", other: "{count} linhas a receber" },
  },
  deliveryHint: {
    en: "Scan each case or unit, or scan one and enter the number.",
    es: "Escanee cada caja o unidad, o escanee una e ingrese la cantidad.",
    pt: "Escaneie cada caixa ou unidade, ou escaneie uma e digite a quantidade.",
  },
  expected: { en: "{qty} expected", es: "{qty} por recibir", pt: "{qty} a receber" },
  alreadyReceived: { en: "{qty} already received", es: "ya recibido: {qty}", pt: "já recebido: {qty}" },
  blocked: { en: "Blocked", es: "Bloqueado", pt: "Bloqueado" },
  nothingLeft: { en: "Nothing left to receive", es: "No queda nada por recibir", pt: "Não há mais nada a receber" },
  nothingLeftHint: {
    en: "This delivery has no open lines.",
    es: "Este envío no tiene líneas pendientes.",
    pt: "Esta remessa não tem linhas pendentes.",
  },
  isKit: {
    en: "{name} is a kit. Scan its parts.",
    es: "{name} es un kit. Escanee sus componentes.",
    pt: "{name} é um kit. Escaneie os componentes.",
  },
  receive: { en: "Receive", es: "Recibir", pt: "Receber" },
  receiveLine: { en: "Receive {name} from {sender}", es: "Recibir {name} de {sender}", pt: "Receber {name} de {sender}" },
  receiveTitle: { en: "Receive goods", es: "Recibir mercadería", pt: "Receber mercadoria" },
  arrived: { en: "Quantity that arrived", es: "Cantidad que llegó", pt: "Quantidade que chegou" },
  expectedFrom: { en: "{qty} expected from {sender}", es: "{qty} por recibir de {sender}", pt: "{qty} a receber de {sender}" },
  allExpected: { en: "All {qty} arrived", es: "Llegó todo: {qty}", pt: "Chegou tudo: {qty}" },
  closeRest: {
    en: "The rest will never arrive: record it as missing",
    es: "El resto no llegará: registrarlo como faltante",
    pt: "O restante não vai chegar: registrar como falta",
  },
  excessNote: {
    en: "{qty} more than expected. All of them are added to the stock.",
    es: "{qty} más de lo previsto. Todo se suma al stock.",
    pt: "{qty} a mais que o previsto. Tudo entra no estoque.",
  },
  changedMeanwhile: {
    en: "Somebody has just received or changed this line, which now expects {qty}. Your {goods} are added to the stock as well.",
    es: "Alguien acaba de recibir o cambiar esta línea, que ahora tiene {qty} por recibir. Esto suma además {goods} al stock.",
    pt: "Alguém acabou de receber ou alterar esta linha, que agora tem {qty} a receber. Isto soma mais {goods} ao estoque.",
  },
  enterArrived: {
    en: "Enter how many arrived, or record them all as missing.",
    es: "Ingrese cuánto llegó o registre todo como faltante.",
    pt: "Informe quanto chegou ou registre tudo como falta.",
  },
  arriveBlocked: {
    en: "These units are blocked. Keep them off the shelf.",
    es: "Estas unidades están bloqueadas. No las ponga en el estante.",
    pt: "Estas unidades estão bloqueadas. Não as coloque na prateleira.",
  },
  someArriveBlocked: {
    en: "Some units are blocked. Keep them off the shelf.",
    es: "Algunas unidades están bloqueadas. No las ponga en el estante.",
    pt: "Algumas unidades estão bloqueadas. Não as coloque na prateleira.",
  },
  damagedLabel: { en: "Of these, damaged", es: "Cantidad dañada", pt: "Quantidade avariada" },
  damagedHint: {
    en: "Not in cases. They are blocked, and cannot be sold.",
    es: "No en cajas. Es parte de lo anterior y se bloquea.",
    pt: "Não em caixas. Faz parte do total acima e é bloqueada.",
  },
  tooManyDamaged: {
    en: "At most the {qty} that arrived can be damaged.",
    es: "Lo dañado no puede superar lo que llegó: {qty}.",
    pt: "O avariado não pode passar do que chegou: {qty}.",
  },
  received: { en: "received {goods}", es: "recepción de {goods}", pt: "recebimento de {goods}" },
  excess: { en: "{qty} more than expected", es: "{qty} más de lo previsto", pt: "{qty} a mais que o previsto" },
  missing: { en: "{qty} missing", es: "faltante de {qty}", pt: "falta de {qty}" },
  damaged: { en: "{qty} damaged", es: "{qty} con daños", pt: "{qty} com avaria" },
  receiveAll: { en: "Receive all", es: "Recibir todo", pt: "Receber tudo" },
  restMissing: { en: "The rest did not arrive", es: "El resto no llegó", pt: "O restante não chegou" },
  recordMissing: { en: "Record as missing", es: "Registrar como faltante", pt: "Registrar como falta" },
  total: {
    en: { one: "{count} line with {units}", other: "{count} lines with {units}" },
    es: { one: "{count} línea con {units}", other: "{count} líneas con {units}" },
    pt: { one: "{count} linha com {units}", other: "{count} linhas com {units}" },
  },
  confirmArrived: {
    en: "Confirm that {total} arrived, complete and undamaged.",
    es: "Confirme la llegada de {total}, sin faltantes ni daños.",
    pt: "Confirme a chegada de {total}, sem faltas nem avarias.",
  },
  confirmMissing: {
    en: "Confirm that {total} will never arrive.",
    es: "Confirme que esto no llegará: {total}.",
    pt: "Confirme que isto não vai chegar: {total}.",
  },
  restArrived: {
    en: "The rest of what was short has arrived too: {goods}",
    es: "También llegó lo que faltaba: {goods}",
    pt: "O que faltava também chegou: {goods}",
  },
  onlyShortLeft: {
    en: "Only lines that were short are left. Tick the box if their rest has arrived.",
    es: "Solo quedan líneas incompletas. Marque la casilla si llegó lo que faltaba.",
    pt: "Só restam linhas incompletas. Marque a opção se o que faltava chegou.",
  },
  receivedAll: { en: "received {reference}, {total}", es: "recepción de {reference}, {total}", pt: "recebimento de {reference}, {total}" },
  missingAll: { en: "missing from {reference}, {total}", es: "faltante de {reference}, {total}", pt: "falta em {reference}, {total}" },
  unannounced: { en: "Unannounced delivery", es: "Recepción sin aviso", pt: "Recebimento sem aviso" },
  deliveryNote: { en: "Delivery note (optional)", es: "Remito (opcional)", pt: "Nota de entrega (opcional)" },
  isAnnounced: {
    en: "{qty} of this item are announced. If these are those, cancel and receive them there, or they stay expected.",
    es: "Hay un envío anunciado con {qty} de este artículo. Si es este, cancele y recíbalo allí, o seguirá pendiente.",
    pt: "Há uma remessa anunciada com {qty} deste item. Se for esta, cancele e receba por lá, ou ela continuará pendente.",
  },
  addsItem: { en: "This adds the item to the store.", es: "Esto agrega el artículo a la tienda.", pt: "Isto adiciona o item à loja." },
  sameGoods: {
    en: "The same goods: my number includes them",
    es: "La misma mercadería: mi cantidad la incluye",
    pt: "A mesma mercadoria: minha quantidade a inclui",
  },
  furtherGoods: {
    en: "Further goods: add my number to them",
    es: "Mercadería adicional: sumar mi cantidad",
    pt: "Mercadoria adicional: somar minha quantidade",
  },
  alreadyBooked: { en: "{qty} already booked", es: "ya registrado: {qty}", pt: "já registrado: {qty}" },
  exceptReported: {
    en: "Units that the till or the shop has reported are booked only once.",
    es: "Las unidades que informó la caja o la tienda en línea se registran una sola vez.",
    pt: "As unidades que o caixa ou a loja virtual informou são registradas só uma vez.",
  },
});
