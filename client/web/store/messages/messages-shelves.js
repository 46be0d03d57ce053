// @ts-check
// The text of the check after a pick, and of the scan of empty shelves.

import { messages } from "../../shared/locale.js";

export const text = messages({
  whatIsLeft: { en: "What is left", es: "Lo que queda", pt: "O que resta" },
  fewLeft: { en: "Only a few left?", es: "¿Queda poco?", pt: "Resta pouco?" },
  howManyLeft: {
    en: "What was left, back room included?",
    es: "¿Cuánto quedó, incluido el depósito?",
    pt: "Quanto restou, incluindo o depósito?",
  },
  checkHint: {
    en: "Optional. The records say {qty}, without picked and blocked units.",
    es: "Opcional. El registro indica {qty}, sin lo preparado ni lo bloqueado.",
    pt: "Opcional. O registro indica {qty}, sem o que está separado ou bloqueado.",
  },
  answer: { en: "Left: {goods}", es: "Restante: {goods}", pt: "Restante: {goods}" },
  otherAmount: { en: "Other amount", es: "Otra cantidad", pt: "Outra quantidade" },
  shelfIsEmpty: { en: "Empty shelf, check later", es: "Estante vacío, revisar luego", pt: "Prateleira vazia, ver depois" },
  movedSincePick: {
    en: "The stock has moved since. Tap what was left just after your pick.",
    es: "El stock cambió después. Toque lo que quedaba justo al preparar.",
    pt: "O estoque mudou depois. Toque no que restava logo após a separação.",
  },
  left: { en: "On the shelf and in the back room", es: "En el estante y en el depósito", pt: "Na prateleira e no depósito" },
  leftHint: {
    en: "Without picked and blocked units.",
    es: "Sin lo preparado ni lo bloqueado.",
    pt: "Sem o que está separado ou bloqueado.",
  },
  setAside: { en: "Picked or blocked", es: "Preparado o bloqueado", pt: "Separado ou bloqueado" },
  maybePicked: {
    en: "Orders and transfers need {qty} more. Add any that a colleague has already picked.",
    es: "Los pedidos y las transferencias necesitan {qty} más. Sume lo que un colega ya haya preparado.",
    pt: "Os pedidos e as transferências precisam de mais {qty}. Some o que um colega já tiver separado.",
  },
  saveCount: { en: "Save count", es: "Guardar conteo", pt: "Salvar contagem" },
  counted: { en: "counted {goods}", es: "conteo de {goods}", pt: "contagem de {goods}" },
  countedBeside: {
    en: "counted {goods}, plus {qty} picked or blocked",
    es: "conteo de {goods}, más {qty} entre preparado y bloqueado",
    pt: "contagem de {goods}, mais {qty} entre separado e bloqueado",
  },
  back: { en: "Count", es: "Contar", pt: "Contar" },
  gaps: { en: "Empty shelves", es: "Estantes vacíos", pt: "Prateleiras vazias" },
  scanGaps: { en: "Scan empty shelves", es: "Escanear estantes vacíos", pt: "Escanear prateleiras vazias" },
  gapsToCheck: {
    en: "Empty shelves: {count} to check",
    es: "Estantes vacíos: {count} por revisar",
    pt: "Prateleiras vazias: {count} a conferir",
  },
  toCheck: { en: "{count} to check", es: "{count} por revisar", pt: "{count} a conferir" },
  scanEach: {
    en: "Scan the label of each empty shelf",
    es: "Escanee la etiqueta de cada estante vacío",
    pt: "Escaneie a etiqueta de cada prateleira vazia",
  },
  gapsHint: {
    en: "A scan changes no stock. Afterwards, look for the listed items in the back room and on any other display.",
    es: "Escanear no cambia el stock. Después, busque los artículos de la lista en el depósito y en otros exhibidores.",
    pt: "Escanear não muda o estoque. Depois, procure os itens da lista no depósito e em outros expositores.",
  },
  listed: { en: "{name}: check the back room.", es: "{name}: revise el depósito.", pt: "{name}: confira o depósito." },
  listedUnderCount: {
    en: "{name} is listed under Count, to check in the back room.",
    es: "{name} está en la lista de Contar, para revisar en el depósito.",
    pt: "{name} está na lista de Contar, para conferir no depósito.",
  },
  agrees: {
    en: "{name}: the records have none left either.",
    es: "{name}: en el registro tampoco queda nada.",
    pt: "{name}: no registro também não resta nada.",
  },
  inBackRoom: {
    en: "What did you find? The records say {qty}.",
    es: "¿Cuánto encontró? El registro indica {qty}.",
    pt: "Quanto você encontrou? O registro indica {qty}.",
  },
  leaveOut: {
    en: "Leave out what is picked or blocked ({qty}).",
    es: "No cuente lo preparado ni lo bloqueado ({qty}).",
    pt: "Não conte o que está separado ou bloqueado ({qty}).",
  },
  none: { en: "None", es: "Nada", pt: "Nada" },
  remove: { en: "Remove", es: "Quitar", pt: "Remover" },
  removed: {
    en: "{name} is off the list. Its stock is unchanged.",
    es: "{name} salió de la lista. Su stock no cambió.",
    pt: "{name} saiu da lista. O estoque não mudou.",
  },
  mayBeRefilled: {
    en: "The shelf may have been refilled since the scan. Look at it again.",
    es: "Es posible que hayan repuesto el estante desde el escaneo. Vuelva a mirarlo.",
    pt: "A prateleira pode ter sido reposta desde a leitura. Confira de novo.",
  },
  isKit: {
    en: "{name} is a kit. Scan its parts.",
    es: "{name} es un kit. Escanee sus componentes.",
    pt: "{name} é um kit. Escaneie os componentes.",
  },
  notCarried: { en: "This store does not carry {name}.", es: "Esta tienda no vende {name}.", pt: "Esta loja não vende {name}." },
  cannotCount: {
    en: "This key cannot correct the stock.",
    es: "Esta clave no puede corregir el stock.",
    pt: "Esta chave não pode corrigir o estoque.",
  },
});
