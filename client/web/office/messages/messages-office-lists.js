// @ts-check
// Searching, sorting and downloading a list.

import { messages } from "../../shared/locale.js";

export const text = messages({
  search: { en: "Search this list", es: "Buscar en la lista", pt: "Buscar na lista" },
  searchesItems: { en: "Name, id or barcode", es: "Nombre, ID o código de barras", pt: "Nome, ID ou código de barras" },
  searchesOrders: { en: "Reference or customer id", es: "Referencia o ID de cliente", pt: "Referência ou ID do cliente" },
  searchesTransfers: { en: "Reference or supplier", es: "Referencia o proveedor", pt: "Referência ou fornecedor" },
  moreFilters: { en: "More filters", es: "Más filtros", pt: "Mais filtros" },
  created: { en: "Created", es: "Creación", pt: "Criação" },
  booked: { en: "Booked", es: "Registro", pt: "Registro" },
  from: { en: "{what}: from", es: "{what}: desde", pt: "{what}: de" },
  to: { en: "{what}: to", es: "{what}: hasta", pt: "{what}: até" },
  rows: {
    en: { one: "{count} row", other: "{count} rows" },
    es: { one: "{count} fila", other: "{count} filas" },
    pt: { one: "{count} linha", other: "{count} linhas" },
  },
  thisMonth: { en: "This month", es: "Este mes", pt: "Este mês" },
  lastMonth: { en: "Last month", es: "Mes pasado", pt: "Mês passado" },
  rowsOf: { en: "{count} of {total} rows", es: "{count} de {total} filas", pt: "{count} de {total} linhas" },
  firstRows: { en: "The first {count} rows", es: "Las primeras {count} filas", pt: "As primeiras {count} linhas" },
  searchedPart: {
    en: "Only a part of the list has been searched. Found so far: {count}.",
    es: "Solo se buscó en una parte de la lista. Resultados hasta ahora: {count}.",
    pt: "Apenas parte da lista foi pesquisada. Resultados até agora: {count}.",
  },
  noMatches: {
    en: "Nothing in this list matches the search or the dates.",
    es: "Nada en esta lista coincide con la búsqueda o las fechas.",
    pt: "Nada nesta lista corresponde à busca ou às datas.",
  },
  nothingHere: { en: "Nothing here.", es: "No hay nada aquí.", pt: "Não há nada aqui." },
  showMore: { en: "Show more", es: "Mostrar más", pt: "Mostrar mais" },
  searchFurther: { en: "Search further", es: "Seguir buscando", pt: "Continuar buscando" },
  tryAgain: { en: "Try again", es: "Reintentar", pt: "Tentar de novo" },
  readingRows: { en: "Reading… {count} rows", es: "Leyendo… {count} filas", pt: "Lendo… {count} linhas" },
  readingStopped: {
    en: "The download was stopped, because you changed or left its list.",
    es: "La descarga se detuvo porque usted cambió la lista o salió de ella.",
    pt: "O download foi interrompido porque você alterou a lista ou saiu dela.",
  },
  tooManyToSort: {
    en: "This list is not sorted, because it has more than {most} rows. Filter it first, or download it.",
    es: "La lista no se ordenó porque tiene más de {most} filas. Fíltrela primero o descárguela.",
    pt: "A lista não foi ordenada porque tem mais de {most} linhas. Filtre-a primeiro ou baixe-a.",
  },
  tooManyToRead: {
    en: "This list has more than {most} rows to go through. Clear the search, or choose a store or fewer days.",
    es: "Esta lista tiene más de {most} filas por revisar. Borre la búsqueda, o elija una tienda o menos días.",
    pt: "Esta lista tem mais de {most} linhas a percorrer. Limpe a busca, ou escolha uma loja ou menos dias.",
  },
  download: { en: "Download", es: "Descargar", pt: "Baixar" },
  preparing: { en: "Preparing…", es: "Preparando…", pt: "Preparando…" },
  tooManyRows: {
    en: "A download has at most {most} rows. Choose a store, fewer days or another filter first.",
    es: "Una descarga tiene como máximo {most} filas. Elija primero una tienda, menos días u otro filtro.",
    pt: "Um download tem no máximo {most} linhas. Escolha primeiro uma loja, menos dias ou outro filtro.",
  },
  showLines: { en: "Show each line", es: "Mostrar cada línea", pt: "Mostrar cada linha" },
  refunded: { en: "Refunded", es: "Reembolsado", pt: "Reembolsado" },
  uncataloged: { en: "No catalog entry", es: "Sin ficha en el catálogo", pt: "Sem cadastro no catálogo" },
  continueIn: { en: "Search further in {list}", es: "Seguir buscando en {list}", pt: "Continuar buscando em {list}" },
  mayHaveMore: {
    en: "There may be more results than these.",
    es: "Puede haber más resultados que estos.",
    pt: "Pode haver mais resultados além destes.",
  },
});
