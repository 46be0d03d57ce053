// @ts-check
// Today's counts.

import { messages } from "../../shared/locale.js";

export const text = messages({
  title: { en: "Today's counts", es: "Conteos de hoy", pt: "Contagens de hoje" },
  titleWith: { en: "Today's counts ({count})", es: "Conteos de hoy ({count})", pt: "Contagens de hoje ({count})" },
  back: { en: "Count", es: "Contar", pt: "Contar" },
  progress: { en: "{done} of {total} counted", es: "Contados: {done} de {total}", pt: "Contados: {done} de {total}" },
  hint: {
    en: "Scan or tap an item, and count all of it, including the back room.",
    es: "Escanee o toque un artículo y cuente todas sus unidades, también las del depósito.",
    pt: "Escaneie ou toque em um item e conte todas as unidades, inclusive as do depósito.",
  },
  blind: { en: "Count blind", es: "Contar a ciegas", pt: "Contar às cegas" },
  onHand: { en: "The records have {qty}", es: "El sistema tiene {qty}", pt: "O sistema tem {qty}" },
  counted: { en: "Counted", es: "Contado", pt: "Contado" },
  notListed: { en: "{name} is not on today's list.", es: "{name} no está en la lista de hoy.", pt: "{name} não está na lista de hoje." },
  older: {
    en: "This list is not today's ({time}). The new one comes when it can be loaded.",
    es: "Esta lista no es la de hoy ({time}). La nueva aparecerá en cuanto se pueda cargar.",
    pt: "Esta lista não é a de hoje ({time}). A nova aparece assim que puder ser carregada.",
  },
  nothingLeft: { en: "Nothing left to count today", es: "No queda nada por contar hoy", pt: "Não há mais nada para contar hoje" },
  tomorrow: { en: "There is a new list each day.", es: "Cada día hay una lista nueva.", pt: "Todo dia há uma lista nova." },
  none: { en: "No list yet", es: "Todavía no hay lista", pt: "Ainda não há lista" },
  later: { en: "Look again later.", es: "Vuelva a consultar más tarde.", pt: "Consulte de novo mais tarde." },
});
