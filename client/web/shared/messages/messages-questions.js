// @ts-check
// The questions before a change of stock is saved. The page adds its own request to confirm.

import { messages } from "../locale.js";

export const text = messages({
  sameNote: {
    en: "Delivery note {reference} has already been received for this item: {qty} ({when}).",
    es: "Este artículo ya se recibió con el documento {reference}: {qty} ({when}).",
    pt: "Este item já foi recebido com a nota {reference}: {qty} ({when}).",
  },
  sameEntry: {
    en: "The same entry was saved a few minutes ago: {qty} ({when}).",
    es: "Hace unos minutos ya se registró lo mismo: {qty} ({when}).",
    pt: "O mesmo lançamento foi salvo há poucos minutos: {qty} ({when}).",
  },
  farMore: {
    en: "{qty} is far more than is usual for this item.",
    es: "{qty} es mucho más de lo habitual para este artículo.",
    pt: "{qty} é muito mais do que o normal para este item.",
  },
  farLess: {
    en: "{qty} is far less than is usual for this item.",
    es: "{qty} es mucho menos de lo habitual para este artículo.",
    pt: "{qty} é muito menos do que o normal para este item.",
  },
  checkDigits: {
    en: "You entered {qty}. Check the digits.",
    es: "Ingresó {qty}. Revise que esté bien escrito.",
    pt: "Você digitou {qty}. Confira os dígitos.",
  },
});
