// @ts-check
// The messages about undoing a movement from an item's history.

import { messages } from "../../shared/locale.js";

export const text = messages({
  stillPacked: {
    en: "These units are still packed: keep them as picked",
    es: "Estas unidades siguen empacadas: mantenerlas como preparadas",
    pt: "Estas unidades ainda estão embaladas: manter como separadas",
  },
  sayMistake: { en: "Say what the mistake was.", es: "Indique cuál fue el error.", pt: "Informe qual foi o erro." },
  countEffects: {
    en: "Undo this only if the count was wrong. The stock becomes what it would be without the count, and sales and deliveries stay.",
    es: "Deshaga esto solo si el conteo estaba mal. El stock queda como sin ese conteo, y las ventas y recepciones se mantienen.",
    pt: "Desfaça isto só se a contagem estava errada. O estoque fica como seria sem ela, e as vendas e os recebimentos permanecem.",
  },
  effects: {
    en: "Undo this only if it never happened. The stock is corrected, unless a later count has already done that. An order, delivery or block is open again.",
    es: "Deshaga esto solo si nunca ocurrió. El stock se corrige, salvo que un conteo posterior ya lo haya hecho. El pedido, la recepción o el bloqueo se reabre.",
    pt: "Desfaça isto só se nunca aconteceu. O estoque é corrigido, a menos que uma contagem posterior já o tenha feito. O pedido, recebimento ou bloqueio é reaberto.",
  },
  title: { en: "Undo a mistake", es: "Deshacer un error", pt: "Desfazer um erro" },
  undo: { en: "Undo", es: "Deshacer", pt: "Desfazer" },
  damagedUnits: {
    en: { one: "{count} damaged unit", other: "{count} damaged units" },
    es: { one: "{count} unidad dañada", other: "{count} unidades dañadas" },
    pt: { one: "{count} unidade avariada", other: "{count} unidades avariadas" },
  },
  removesBlock: {
    en: "This also removes the block of {units}.",
    es: "Esto también quita el bloqueo de {units}.",
    pt: "Isto também remove o bloqueio de {units}.",
  },
  noLongerBlocked: {
    en: {
      one: "{units} is no longer blocked. Undo any write-off or shipment of it first.",
      other: "{units} are no longer blocked. Undo any write-off or shipment of them first.",
    },
    es: {
      one: "{units} ya no tiene bloqueo. Primero deshaga su baja o envío.",
      other: "{units} ya no tienen bloqueo. Primero deshaga su baja o envío.",
    },
    pt: {
      one: "{units} não está mais em bloqueio. Desfaça primeiro a baixa ou remessa.",
      other: "{units} não estão mais em bloqueio. Desfaça primeiro a baixa ou remessa.",
    },
  },
  shortfallStays: {
    en: "The shortfall of {missing} stays. When you receive this again, enter all that arrived, even if fewer are expected.",
    es: "El faltante de {missing} se mantiene. Al recibir esto de nuevo, ingrese todo lo que llegó, aunque se espere menos.",
    pt: "A falta de {missing} permanece. Ao receber de novo, registre tudo o que chegou, mesmo que se espere menos.",
  },
  expectedAgain: {
    en: "The {missing} recorded as missing will be expected again too, as a separate line.",
    es: "El faltante de {missing} también se volverá a esperar, en una línea aparte.",
    pt: "A falta de {missing} também voltará a ser esperada, em uma linha separada.",
  },
  undid: {
    en: "undid “{description}” for {name}",
    es: "se deshizo “{description}” de {name}",
    pt: "“{description}” de {name} foi desfeito",
  },
});
