// @ts-check
// Sheets, the quantity control and scans.

import { messages } from "../../shared/locale.js";

export const text = messages({
  loading: { en: "Loading…", es: "Cargando…", pt: "Carregando…" },
  saving: { en: "Saving…", es: "Guardando…", pt: "Salvando…" },
  cancel: { en: "Cancel", es: "Cancelar", pt: "Cancelar" },
  goOn: { en: "Go on", es: "Continuar", pt: "Continuar" },
  isThatRight: { en: "{question} Is that right?", es: "{question} ¿Es correcto?", pt: "{question} Está certo?" },
  yesSave: { en: "Yes, save", es: "Sí, guardar", pt: "Sim, salvar" },
  notPossible: {
    en: "This cannot be done now. {cause}",
    es: "No se puede hacer ahora. {cause}",
    pt: "Não é possível fazer isso agora. {cause}",
  },
  needsConnection: { en: "It needs a connection.", es: "Se necesita conexión.", pt: "É preciso ter conexão." },
  nothingSaved: { en: "Nothing was saved. {cause}", es: "No se guardó nada. {cause}", pt: "Nada foi salvo. {cause}" },
  notSaved: { en: "Not saved: {summary}. {cause}", es: "No se guardó: {summary}. {cause}", pt: "Não foi salvo: {summary}. {cause}" },
  waiting: { en: "Waiting to be sent: {summary}.", es: "Pendiente de envío: {summary}.", pt: "Aguardando envio: {summary}." },
  saved: { en: "Saved: {summary}. {remark}", es: "Guardado: {summary}. {remark}", pt: "Salvo: {summary}. {remark}" },
  refused: { en: "Refused: {summary}. {cause}", es: "Rechazado: {summary}. {cause}", pt: "Recusado: {summary}. {cause}" },
  tooLong: { en: "This is too long. Shorten it.", es: "El texto es demasiado largo. Acórtelo.", pt: "O texto é longo demais. Encurte-o." },
  onHand: { en: "On hand", es: "En tienda", pt: "Na loja" },
  noChange: { en: "no change", es: "sin cambios", pt: "sem alteração" },
  enterWholeNumber: {
    en: "Enter a whole number, for a total from {min} to {max}.",
    es: "Ingrese un número entero, para un total de {min} a {max}.",
    pt: "Digite um número inteiro, para um total de {min} a {max}.",
  },
  enterNumber: {
    en: "Enter a number such as {example}, for a total from {min} to {max}. Use “{separator}” for decimals.",
    es: "Ingrese un número como {example}, para un total de {min} a {max}. Use “{separator}” para los decimales.",
    pt: "Digite um número como {example}, para um total de {min} a {max}. Use “{separator}” para os decimais.",
  },
  oneFewer: { en: "One fewer: {label}", es: "Uno menos: {label}", pt: "Um a menos: {label}" },
  oneMore: { en: "One more: {label}", es: "Uno más: {label}", pt: "Um a mais: {label}" },
  unitOfNumber: { en: "What the number counts", es: "Unidad del número", pt: "Unidade do número" },
  cases: { en: "Cases", es: "Cajas", pt: "Caixas" },
  casesOf: { en: "cases of {size}", es: "cajas de {size}", pt: "caixas de {size}" },
  singleUnits: { en: "Units", es: "Unidades", pt: "Unidades" },
  remove: { en: "Remove", es: "Quitar", pt: "Remover" },
  deleteDigit: { en: "Delete the last digit", es: "Borrar el último dígito", pt: "Apagar o último dígito" },
  scanIgnored: {
    en: "That was a scan of something else, so it was ignored. Finish or cancel this first.",
    es: "Se ignoró un código que no corresponde. Primero termine o cancele esto.",
    pt: "Um código que não corresponde foi ignorado. Primeiro conclua ou cancele isto.",
  },
  scanAgain: {
    en: "The last scan was not recorded: repeat it afterwards.",
    es: "El último escaneo no se registró: repítalo después.",
    pt: "A última leitura não foi registrada: repita-a depois.",
  },
  scansAbandoned: {
    en: "Not recorded: {codes}. You left the screen before it was looked up.",
    es: "No se registró: {codes}. Salió de la pantalla antes de que terminara la búsqueda.",
    pt: "Não registrado: {codes}. Você saiu da tela antes do fim da busca.",
  },
  unknownCode: {
    en: "No item, open order or open delivery has the code {code}.",
    es: "Ningún artículo, pedido abierto ni envío pendiente tiene el código {code}.",
    pt: "Nenhum item, pedido aberto ou remessa pendente tem o código {code}.",
  },
  unknownOffline: {
    en: "{code} is not known on this device, and there is no connection to look it up.",
    es: "Este dispositivo no conoce {code}, y no hay conexión para buscarlo.",
    pt: "Este dispositivo não conhece {code}, e não há conexão para buscá-lo.",
  },
  othersReported: {
    en: "Already booked from another system: {goods} ({totals}).",
    es: "Ya registrado desde otro sistema: {goods} ({totals}).",
    pt: "Já registrado por outro sistema: {goods} ({totals}).",
  },
  sameOrFurther: {
    en: "Choose whether yours are the same goods or further ones.",
    es: "Indique si es la misma mercadería o mercadería adicional.",
    pt: "Indique se é a mesma mercadoria ou mercadoria adicional.",
  },
});
