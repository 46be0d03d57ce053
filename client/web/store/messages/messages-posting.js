// @ts-check
// Submitting, posting and discarding a stocktake.

import { messages } from "../../shared/locale.js";

export const text = messages({
  submitTitle: { en: "Submit the stocktake", es: "Enviar el inventario a revisión", pt: "Enviar o inventário para revisão" },
  submit: { en: "Submit", es: "Enviar", pt: "Enviar" },
  submitHint: {
    en: "A supervisor will review and post it. The stock does not change until then.",
    es: "Un supervisor lo revisará y lo contabilizará. Hasta entonces, el stock no cambia.",
    pt: "Um supervisor vai revisá-lo e lançá-lo. Até lá, o estoque não muda.",
  },
  postTitle: { en: "Post the stocktake", es: "Contabilizar el inventario", pt: "Lançar o inventário" },
  postLateTitle: { en: "Post late tallies", es: "Contabilizar conteos tardíos", pt: "Lançar contagens atrasadas" },
  post: { en: "Post", es: "Contabilizar", pt: "Lançar" },
  posted: { en: "posted {name}", es: "se contabilizó {name}", pt: "lançamento de {name}" },
  unsent: {
    en: "This phone has changes that are not sent yet. Try again once they are.",
    es: "Este teléfono tiene cambios sin enviar. Reintente cuando se hayan enviado.",
    pt: "Este celular tem alterações não enviadas. Tente de novo após o envio.",
  },
  needsConnection: {
    en: "Posting needs a connection.",
    es: "Para contabilizar se necesita conexión.",
    pt: "É preciso ter conexão para lançar.",
  },
  unfinished: {
    en: {
      one: "{names} has not finished, and may have tallies that are not sent yet.",
      other: "{names} have not finished, and may have tallies that are not sent yet.",
    },
    es: { one: "{names} no terminó y puede tener conteos sin enviar.", other: "{names} no terminaron y pueden tener conteos sin enviar." },
    pt: {
      one: "{names} não terminou e pode ter contagens não enviadas.",
      other: "{names} não terminaram e podem ter contagens não enviadas.",
    },
  },
  notWaiting: { en: "This posts without waiting.", es: "Esto contabiliza sin esperar.", pt: "Isto lança sem esperar." },
  lateKept: {
    en: "A phone that joined without a connection is not known yet. Tallies that arrive later are kept.",
    es: "Si un teléfono se unió sin conexión, aún no figura. Los conteos que lleguen después se conservan.",
    pt: "Um celular que entrou sem conexão ainda não aparece. As contagens que chegarem depois são mantidas.",
  },
  noChange: { en: "This changes no stock.", es: "Esto no cambia el stock.", pt: "Isto não altera o estoque." },
  corrects: {
    en: {
      one: "This corrects {count} item: it adds {added} and removes {removed}.",
      other: "This corrects {count} items: it adds {added} and removes {removed}.",
    },
    es: {
      one: "Esto corrige {count} artículo: suma {added} y resta {removed}.",
      other: "Esto corrige {count} artículos: suma {added} y resta {removed}.",
    },
    pt: {
      one: "Isto corrige {count} item: soma {added} e retira {removed}.",
      other: "Isto corrige {count} itens: soma {added} e retira {removed}.",
    },
  },
  largeList: { en: "The largest corrections", es: "Las mayores correcciones", pt: "As maiores correções" },
  moreLarge: {
    en: { one: "There is {count} more large correction.", other: "There are {count} more large corrections." },
    es: { one: "Hay {count} corrección grande más.", other: "Hay {count} correcciones grandes más." },
    pt: { one: "Há mais {count} correção grande.", other: "Há mais {count} correções grandes." },
  },
  makesLarge: {
    en: { one: "This makes {count} large correction.", other: "This makes {count} large corrections." },
    es: { one: "Esto hace {count} corrección grande.", other: "Esto hace {count} correcciones grandes." },
    pt: { one: "Isto faz {count} correção grande.", other: "Isto faz {count} correções grandes." },
  },
  superseded: {
    en: {
      one: "{count} item is superseded by a later count, which stands: {names}",
      other: "{count} items are superseded by a later count, which stands: {names}",
    },
    es: {
      one: "{count} artículo tiene un conteo posterior, que prevalece: {names}",
      other: "{count} artículos tienen un conteo posterior, que prevalece: {names}",
    },
    pt: {
      one: "{count} item tem uma contagem posterior, que prevalece: {names}",
      other: "{count} itens têm uma contagem posterior, que prevalece: {names}",
    },
  },
  alsoOpen: {
    en: "Also open in this store: {names}. Tallies of different stocktakes do not add up: an item's later count stands.",
    es: "También en curso en esta tienda: {names}. Los conteos de distintos inventarios no se suman: prevalece el último de cada artículo.",
    pt: "Também em andamento nesta loja: {names}. Contagens de inventários diferentes não se somam: prevalece a última de cada item.",
  },
  zeroScope: {
    en: "Set every uncounted item of this stocktake to 0",
    es: "Poner en 0 todos los artículos sin contar de este inventario",
    pt: "Zerar todos os itens não contados deste inventário",
  },
  zeroStore: {
    en: "Set every uncounted item of the whole store to 0",
    es: "Poner en 0 todos los artículos sin contar de toda la tienda",
    pt: "Zerar todos os itens não contados da loja inteira",
  },
  readingUncounted: {
    en: "Working out what that would remove…",
    es: "Calculando cuánto se restaría…",
    pt: "Calculando quanto seria retirado…",
  },
  empties: {
    en: {
      one: "This removes {removed} of {count} item that nobody counted.",
      other: "This removes {removed} of {count} items that nobody counted.",
    },
    es: {
      one: "Esto resta {removed} de {count} artículo que nadie contó.",
      other: "Esto resta {removed} de {count} artículos que nadie contó.",
    },
    pt: {
      one: "Isto retira {removed} de {count} item que ninguém contou.",
      other: "Isto retira {removed} de {count} itens que ninguém contou.",
    },
  },
  mostUncounted: {
    en: "Most items were not counted, and a stocktake's name does not limit it to an aisle. Items to be emptied: {count}.",
    es: "La mayoría de los artículos no se contó, y el nombre de un inventario no lo limita a un pasillo. Artículos que quedarán en 0: {count}.",
    pt: "A maioria dos itens não foi contada, e o nome de um inventário não o limita a um corredor. Itens que serão zerados: {count}.",
  },
  typeCount: {
    en: "To confirm, type the number of items to be emptied",
    es: "Para confirmar, escriba cuántos artículos quedarán en 0",
    pt: "Para confirmar, digite quantos itens serão zerados",
  },
  typeCorrected: {
    en: "This is a large change. To confirm, type the number of items that it corrects: {count}",
    es: "Es un cambio grande. Para confirmar, escriba cuántos artículos corrige: {count}",
    pt: "É uma alteração grande. Para confirmar, digite quantos itens ela corrige: {count}",
  },
  toBeEmptied: {
    en: "Items to be emptied: {count}.",
    es: "Artículos que quedarán en 0: {count}.",
    pt: "Itens que serão zerados: {count}.",
  },
  discardTitle: { en: "Discard the stocktake", es: "Descartar el inventario", pt: "Descartar o inventário" },
  discard: { en: "Discard", es: "Descartar", pt: "Descartar" },
  discardHint: {
    en: "The tallies of all phones are thrown away, and the stock stays as it is.",
    es: "Se descartan los conteos de todos los teléfonos y el stock queda como está.",
    pt: "As contagens de todos os celulares são descartadas, e o estoque fica como está.",
  },
  discarded: { en: "discarded {name}", es: "se descartó {name}", pt: "descarte de {name}" },
  changedSinceReview: {
    en: "Somebody has changed this stocktake since you reviewed it. Review it again, and then post it.",
    es: "Alguien cambió este inventario después de su revisión. Revíselo de nuevo y luego aplíquelo.",
    pt: "Alguém alterou este inventário depois da sua revisão. Revise-o de novo e depois lance-o.",
  },
});
