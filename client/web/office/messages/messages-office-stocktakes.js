// @ts-check
// Entering, reviewing and confirming the counts of a stocktake.

import { messages } from "../../shared/locale.js";

export const text = messages({
  onlyItem: { en: "Count only {item}", es: "Contar solo {item}", pt: "Contar só {item}" },
  onlyListed: {
    en: "Count only the {count} listed items",
    es: "Contar solo los {count} artículos de la lista",
    pt: "Contar só os {count} itens da lista",
  },
  blind: { en: "Blind count", es: "Conteo a ciegas", pt: "Contagem cega" },
  blindExplained: {
    en: "The expected quantities stay hidden until the review.",
    es: "Las cantidades esperadas quedan ocultas hasta la revisión.",
    pt: "As quantidades esperadas ficam ocultas até a revisão.",
  },
  review: { en: "Review the differences", es: "Revisar las diferencias", pt: "Revisar as diferenças" },
  countList: { en: "Count list", es: "Lista de conteo", pt: "Lista de contagem" },
  countListAbout: {
    en: "The items whose stock is most likely wrong come first. The store's phones show them as today's counts.",
    es: "Primero van los artículos con más probabilidad de tener mal el stock. Los teléfonos de la tienda los muestran como los conteos de hoy.",
    pt: "Primeiro vêm os itens com mais chance de estar com o estoque errado. Os celulares da loja os mostram como as contagens de hoje.",
  },
  rankBy: { en: "Rank by", es: "Priorizar por", pt: "Priorizar por" },
  byUnits: { en: "Units", es: "Unidades", pt: "Unidades" },
  byValue: { en: "Value at cost", es: "Valor al costo", pt: "Valor a preço de custo" },
  why: { en: "Why", es: "Por qué", pt: "Por quê" },
  likelyError: { en: "Likely error", es: "Error probable", pt: "Erro provável" },
  lastCounted: { en: "Last counted", es: "Último conteo", pt: "Última contagem" },
  listCounts: {
    en: "Counts from the list, last {days} days",
    es: "Conteos de la lista, últimos {days} días",
    pt: "Contagens da lista, últimos {days} dias",
  },
  errorsFound: { en: "Found an error", es: "Encontraron un error", pt: "Encontraram um erro" },
  allCountsReport: { en: "All counts, in the report", es: "Todos los conteos, en el informe", pt: "Todas as contagens, no relatório" },
  nothingToCount: { en: "Nothing needs a count today.", es: "Hoy no hace falta contar nada.", pt: "Hoje não é preciso contar nada." },
  listIncomplete: {
    en: "The history is still being read, so this list may change in a few minutes.",
    es: "Todavía se está leyendo el historial, así que esta lista puede cambiar en unos minutos.",
    pt: "O histórico ainda está sendo lido, então esta lista pode mudar em alguns minutos.",
  },
  storeIsEmpty: {
    en: "{store} has nothing to count. Add its items or upload its stock first.",
    es: "{store} no tiene nada que contar. Primero incorpore sus artículos o cargue su stock.",
    pt: "{store} não tem nada para contar. Inclua os itens ou envie o estoque primeiro.",
  },
  limitReached: {
    en: "Too many stocktakes are open, or this one has too many items. Post or discard one, or count the whole store.",
    es: "Hay demasiados inventarios abiertos, o este tiene demasiados artículos. Aplique o descarte uno, o cuente toda la tienda.",
    pt: "Há inventários demais em aberto, ou este tem itens demais. Lance ou descarte um, ou conte a loja inteira.",
  },
  missing: { en: "Missing", es: "Faltante", pt: "Falta" },
  found: { en: "Found", es: "Sobrante", pt: "Sobra" },
  uncountedWithStock: { en: "Not counted, with stock", es: "Sin contar, con stock", pt: "Não contados, com estoque" },
  withoutCost: {
    en: { one: "The values leave out {count} item without a cost.", other: "The values leave out {count} items without a cost." },
    es: { one: "Los valores no incluyen {count} artículo sin costo.", other: "Los valores no incluyen {count} artículos sin costo." },
    pt: { one: "Os valores não incluem {count} item sem custo.", other: "Os valores não incluem {count} itens sem custo." },
  },
  rankedByValue: {
    en: "The largest values come first. Items without a cost come last, unless they look like a typo.",
    es: "Primero los valores más altos. Los artículos sin costo van al final, salvo que parezcan un error.",
    pt: "Primeiro os maiores valores. Os itens sem custo ficam por último, a menos que pareçam um erro.",
  },
  rankedByUnits: {
    en: "The largest differences come first.",
    es: "Primero las diferencias más grandes.",
    pt: "Primeiro as maiores diferenças.",
  },
  uncountedExplained: {
    en: "These differences apply only if you set uncounted items to zero when you post.",
    es: "Estas diferencias solo se registran si al aplicar pone en cero lo que no se contó.",
    pt: "Estas diferenças só são registradas se você zerar os itens não contados ao lançar.",
  },
  largest: { en: "The largest differences", es: "Las mayores diferencias", pt: "As maiores diferenças" },
  large: { en: "Large difference", es: "Diferencia grande", pt: "Diferença grande" },
  zeroed: { en: "Set to zero", es: "Puesto en cero", pt: "Zerado" },
  likelyTypo: { en: "Possible typo", es: "Posible error", pt: "Possível erro" },
  typosView: { en: "Possible typos", es: "Posibles errores", pt: "Possíveis erros" },
  likelyTypos: {
    en: { one: "{count} count may be a typo.", other: "{count} counts may be typos." },
    es: { one: "{count} conteo puede estar mal escrito.", other: "{count} conteos pueden estar mal escritos." },
    pt: { one: "{count} contagem pode ter erro de digitação.", other: "{count} contagens podem ter erro de digitação." },
  },
  typoLine: {
    en: "{item}: counted {counted}, expected {expected}.",
    es: "{item}: contado {counted}, esperado {expected}.",
    pt: "{item}: contado {counted}, esperado {expected}.",
  },
  skipped: {
    en: {
      one: "{count} count will not be posted, because the item has a later one or must be counted again.",
      other: "{count} counts will not be posted, because the items have later ones or must be counted again.",
    },
    es: {
      one: "{count} conteo no se aplicará, porque hay otro posterior o debe repetirse.",
      other: "{count} conteos no se aplicarán, porque hay otros posteriores o deben repetirse.",
    },
    pt: {
      one: "{count} contagem não será lançada, porque há outra posterior ou deve ser refeita.",
      other: "{count} contagens não serão lançadas, porque há outras posteriores ou devem ser refeitas.",
    },
  },
  changesNothing: { en: "This changes no stock.", es: "Esto no cambia el stock.", pt: "Isto não altera o estoque." },
  largePosting: {
    en: { one: "This is a large change, to {count} item.", other: "This is a large change, to {count} items." },
    es: { one: "Es un cambio grande, en {count} artículo.", other: "Es un cambio grande, en {count} artículos." },
    pt: { one: "É uma alteração grande, em {count} item.", other: "É uma alteração grande, em {count} itens." },
  },
  zeroes: {
    en: { one: "It sets {count} item that nobody counted to zero.", other: "It sets {count} items that nobody counted to zero." },
    es: { one: "Pone en cero {count} artículo que nadie contó.", other: "Pone en cero {count} artículos que nadie contó." },
    pt: { one: "Zera {count} item que ninguém contou.", other: "Zera {count} itens que ninguém contou." },
  },
  zeroScopeHint: {
    en: "Only if everything that this stocktake covers was counted.",
    es: "Solo si se contó todo lo que abarca este inventario.",
    pt: "Só se tudo o que este inventário abrange foi contado.",
  },
  postingStarted: { en: "The stocktake is being posted.", es: "Se está aplicando el inventario.", pt: "O inventário está sendo lançado." },
  salesFloor: { en: "Sales floor", es: "Piso de venta", pt: "Área de vendas" },
  backRoom: { en: "Back room", es: "Depósito", pt: "Depósito" },
  correct: { en: "Correct", es: "Corregir", pt: "Corrigir" },
  correctItem: { en: "Correct the count of {item}", es: "Corregir el conteo de {item}", pt: "Corrigir a contagem de {item}" },
  correctExplained: {
    en: "Enter what was there at the time of the count. If you have just counted again, use “Enter counts”.",
    es: "Indique lo que había en el momento del conteo. Si acaba de contar de nuevo, use “Ingresar conteos”.",
    pt: "Informe o que havia no momento da contagem. Se acabou de recontar, use “Informar contagens”.",
  },
  corrected: { en: "The count was corrected.", es: "Se corrigió el conteo.", pt: "A contagem foi corrigida." },
  exclude: { en: "Exclude", es: "Excluir", pt: "Desconsiderar" },
  excludeItem: { en: "Exclude {item}", es: "Excluir {item}", pt: "Desconsiderar {item}" },
  acceptBooks: { en: "Leave its stock as it is", es: "Dejar su stock como está", pt: "Deixar o estoque como está" },
  acceptBooksHint: {
    en: "Its count becomes {amount}, as expected. Its stock stays even if you set uncounted items to zero.",
    es: "Su conteo pasa a ser {amount}, lo esperado. Su stock se conserva aunque ponga en cero lo que no se contó.",
    pt: "A contagem passa a ser {amount}, o esperado. O estoque é mantido mesmo que você zere os itens não contados.",
  },
  withdraw: {
    en: "Withdraw its count, to count it again",
    es: "Retirar su conteo, para volver a contarlo",
    pt: "Retirar a contagem, para recontar",
  },
  withdrawHint: {
    en: "It becomes uncounted. If you set uncounted items to zero, that includes this one.",
    es: "Queda sin contar. Si pone en cero lo que no se contó, también incluye este artículo.",
    pt: "Fica como não contado. Se você zerar os itens não contados, este também será zerado.",
  },
  excluded: { en: "The line was excluded.", es: "Se excluyó la línea.", pt: "A linha foi desconsiderada." },
  enterCounts: { en: "Enter counts", es: "Ingresar conteos", pt: "Informar contagens" },
  entryHint: {
    en: "Enter units, not cases, and 0 if there is none. An item with an empty quantity is left out.",
    es: "Escriba unidades, no cajas, y 0 si no hay. Un artículo con la cantidad vacía se omite.",
    pt: "Digite unidades, não caixas, e 0 se não houver. Um item com a quantidade vazia é ignorado.",
  },
  countedAt: { en: "Counted at (optional)", es: "Momento del conteo (opcional)", pt: "Momento da contagem (opcional)" },
  countedAtHint: {
    en: "Empty means now. For an earlier count, enter its time, so that the sales since then are subtracted.",
    es: "Vacío significa ahora. Si se contó antes, indique cuándo, para que se resten las ventas posteriores.",
    pt: "Vazio significa agora. Se a contagem foi antes, informe quando, para descontar as vendas posteriores.",
  },
  badCountTime: {
    en: "The time cannot be in the future, or more than {days} days before the stocktake was opened.",
    es: "El momento no puede ser futuro, ni más de {days} días anterior a la apertura del inventario.",
    pt: "O momento não pode ser futuro, nem mais de {days} dias antes da abertura do inventário.",
  },
  countedBefore: { en: "Items that already have a count", es: "Artículos que ya tienen un conteo", pt: "Itens que já têm uma contagem" },
  replaceCount: {
    en: "Replace it: they were counted again",
    es: "Reemplazarlo: se volvieron a contar",
    pt: "Substituir: foram recontados",
  },
  addToCount: {
    en: "Add to it: these were in another place",
    es: "Sumar: estos estaban en otro lugar",
    pt: "Somar: estes estavam em outro lugar",
  },
  chooseRecount: {
    en: {
      one: "{count} item already has a count: {names}. Choose whether to replace it or add to it.",
      other: "{count} items already have a count, including {names}. Choose whether to replace it or add to it.",
    },
    es: {
      one: "{count} artículo ya tiene un conteo: {names}. Elija entre reemplazar y sumar.",
      other: "{count} artículos ya tienen un conteo, entre ellos {names}. Elija entre reemplazar y sumar.",
    },
    pt: {
      one: "{count} item já tem contagem: {names}. Escolha entre substituir e somar.",
      other: "{count} itens já têm contagem, entre eles {names}. Escolha entre substituir e somar.",
    },
  },
  noCounts: {
    en: "Enter the quantity of at least one item.",
    es: "Indique la cantidad de al menos un artículo.",
    pt: "Informe a quantidade de pelo menos um item.",
  },
  tooManyCounts: {
    en: "At most {most} counts are saved at a time, including those that they replace. Enter the list in parts.",
    es: "Se guardan como máximo {most} conteos por vez, incluidos los reemplazados. Ingrese la lista por partes.",
    pt: "São salvas no máximo {most} contagens por vez, incluindo as substituídas. Informe a lista em partes.",
  },
  cannotBeCounted: {
    en: "Nothing was saved: {item} is not part of this stocktake, or its quantity is too large.",
    es: "No se guardó nada: {item} no forma parte de este inventario, o su cantidad es demasiado grande.",
    pt: "Nada foi salvo: {item} não faz parte deste inventário, ou a quantidade é grande demais.",
  },
  countsSaved: {
    en: { one: "{count} count was saved.", other: "{count} counts were saved." },
    es: { one: "Se guardó {count} conteo.", other: "Se guardaron {count} conteos." },
    pt: { one: "{count} contagem foi salva.", other: "{count} contagens foram salvas." },
  },
});
