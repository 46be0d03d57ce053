// @ts-check
// Warnings about a delivery or a write-off that may be booked twice. Both the store view and the back office show them.

import { messages } from "../locale.js";

export const text = messages({
  receiveFirst: {
    en: "Still expected: {amount}. If those goods are here and no till has booked them, receive them before you count, or they will be booked twice.",
    es: "Falta recibir: {amount}. Si esa mercadería ya llegó y ninguna caja la registró, recíbala antes de contar, o se registrará dos veces.",
    pt: "Falta receber: {amount}. Se essa mercadoria já chegou e nenhum caixa a registrou, receba antes de contar, ou ela será registrada duas vezes.",
  },
  surpluses: {
    en: "Items with a surplus and an open delivery ({count}): {names}. If those goods were counted, subtract them from the count, or receiving them will book them twice.",
    es: "Artículos con sobrante y una entrega pendiente ({count}): {names}. Si se contó esa mercadería, réstela del conteo, o quedará duplicada al recibirla.",
    pt: "Itens com sobra e uma entrega pendente ({count}): {names}. Se essa mercadoria foi contada, desconte da contagem, ou ela ficará duplicada no recebimento.",
  },
  receivedSince: {
    en: "Items with a surplus that have received goods since they were counted ({count}): {names}. If the count included those goods, posting books them twice. Count these items again after you post.",
    es: "Artículos con sobrante que recibieron mercadería después de contarlos ({count}): {names}. Si el conteo incluía esa mercadería, quedará duplicada. Vuelva a contar estos artículos cuando el inventario esté cerrado.",
    pt: "Itens com sobra que receberam mercadoria depois da contagem ({count}): {names}. Se a contagem incluía essa mercadoria, ela ficará duplicada. Conte esses itens de novo depois de lançar o inventário.",
  },
  receivedBetween: {
    en: "Items with a shortage that received goods while they were counted ({count}): {names}. If those goods went to a place that had been counted already, add them to the count before you post, or they will be booked as a loss.",
    es: "Artículos con faltante que recibieron mercadería mientras se contaban ({count}): {names}. Si quedó en un lugar ya contado, súmela al conteo antes de continuar, o se registrará como pérdida.",
    pt: "Itens com falta que receberam mercadoria enquanto eram contados ({count}): {names}. Se ela ficou em um local já contado, some-a à contagem antes de lançar, ou será registrada como perda.",
  },
  correctedSince: {
    en: "Items that were written off or adjusted after they were counted ({count}): {names}. If that was to explain their difference, posting books it twice. Count these items on their own pages first, and posting will leave them alone.",
    es: "Artículos dados de baja o ajustados después de contarlos ({count}): {names}. Si fue para explicar su diferencia, quedará registrada dos veces. Cuente antes cada uno desde su propia página, y el inventario no los cambiará.",
    pt: "Itens baixados ou ajustados depois da contagem ({count}): {names}. Se foi para explicar a diferença, ela será registrada duas vezes. Conte antes cada um na sua própria página, e o inventário não os mudará.",
  },
  departedSince: {
    en: "Items with a shortage that were handed over or shipped after they were counted ({count}): {names}. If those goods had left or were set aside before the count, posting removes them twice. Count these items on their own pages first, and posting will leave them alone.",
    es: "Artículos con faltante que se entregaron o enviaron después de contarlos ({count}): {names}. Si esa mercadería ya había salido o estaba apartada al contar, se restará dos veces. Cuente antes cada uno desde su propia página, y el inventario no los cambiará.",
    pt: "Itens com falta que foram entregues ou enviados depois da contagem ({count}): {names}. Se essa mercadoria já tinha saído ou estava separada na contagem, será retirada duas vezes. Conte antes cada um na sua própria página, e o inventário não os mudará.",
  },
  countMayInclude: {
    en: "A recent count may have booked these goods already:",
    es: "Es posible que un conteo reciente ya haya registrado esta mercadería:",
    pt: "Uma contagem recente pode já ter registrado esta mercadoria:",
  },
  countAgain: {
    en: "If so, count the item again after you save, or they stay booked twice.",
    es: "Si es así, vuelva a contar el artículo después de guardar, o quedará registrada dos veces.",
    pt: "Se for o caso, conte o item de novo depois de salvar, ou ficará registrada duas vezes.",
  },
  changedBeforeEntry: {
    en: "Items whose goods were written off, received or handed out while this stocktake was open ({count}): {names}. If they were counted before that and entered after it, posting undoes it. Count these items on their own pages first, and posting will leave them alone.",
    es: "Artículos con bajas, recepciones o salidas con este inventario abierto ({count}): {names}. Si se contaron antes y el conteo se ingresó después, ese cambio quedará anulado. Cuente antes cada uno desde su propia página, y el inventario no los cambiará.",
    pt: "Itens com baixas, recebimentos ou saídas com este inventário aberto ({count}): {names}. Se foram contados antes e a contagem foi digitada depois, essa mudança será desfeita. Conte antes cada um na sua própria página, e o inventário não os mudará.",
  },
  correctionsUnchecked: {
    en: "Not all movements since the count could be checked. A difference that somebody has written off or adjusted meanwhile would be booked twice.",
    es: "No se pudieron revisar todos los movimientos desde el conteo. Una diferencia que alguien ya dio de baja o ajustó quedaría registrada dos veces.",
    pt: "Não foi possível verificar todos os movimentos desde a contagem. Uma diferença que alguém já baixou ou ajustou seria registrada duas vezes.",
  },
  alsoOnOtherDelivery: {
    en: "These goods may also be on another document, such as their order or plan ({count}):",
    es: "Esta mercadería puede figurar también en otro documento, como su pedido o su plan ({count}):",
    pt: "Esta mercadoria pode constar também em outro documento, como o pedido ou o plano ({count}):",
  },
  receiveOnlyOne: {
    en: "If they are the same goods, receive only one document and have the other cancelled, or they will be booked twice.",
    es: "Si es la misma mercadería, reciba un solo documento y haga cancelar el otro, o se registrará dos veces.",
    pt: "Se for a mesma mercadoria, receba um só documento e peça o cancelamento do outro, ou ela será registrada duas vezes.",
  },
  receiveInstead: {
    en: "Still expected: {amount}. Do not add those goods with an adjustment: receive them, or they will be booked twice.",
    es: "Falta recibir: {amount}. No sume esa mercadería con un ajuste: recíbala, o se registrará dos veces.",
    pt: "Falta receber: {amount}. Não some essa mercadoria com um ajuste: receba-a, ou ela será registrada duas vezes.",
  },
  raisedMeanwhile: {
    en: "A count or an adjustment added units of these items while the delivery was expected. If those were its goods, count the item again after you receive it, or they will be booked twice:",
    es: "Un conteo o un ajuste sumó unidades de estos artículos mientras se esperaba la entrega. Si era su mercadería, vuelva a contar el artículo después de recibirla, o quedará duplicada:",
    pt: "Uma contagem ou um ajuste somou unidades destes itens enquanto a entrega era esperada. Se era a mercadoria dela, conte o item de novo depois de recebê-la, ou ela ficará duplicada:",
  },
});
