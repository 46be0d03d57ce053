// @ts-check
// The figures, the chart and the problems of the home page, and the list of low stock.

import { messages } from "../../shared/locale.js";

export const text = messages({
  stockValue: { en: "Stock value", es: "Valor del stock", pt: "Valor do estoque" },
  atCost: { en: "At cost", es: "Al costo", pt: "A custo" },
  inTransit: { en: "Plus {value} in transit", es: "Más {value} en tránsito", pt: "Mais {value} em trânsito" },
  withoutCost: { en: "Some items have no cost", es: "Hay artículos sin costo", pt: "Há itens sem custo" },
  asOf: { en: "As of {time}", es: "A las {time}", pt: "Às {time}" },
  tooLarge: { en: "Too much to add up here", es: "Demasiado para sumarlo aquí", pt: "Demais para somar aqui" },
  unreadable: { en: "Could not be read", es: "No se pudo leer", pt: "Não foi possível ler" },
  stillAdding: { en: "Still being added up", es: "Aún se está sumando", pt: "Ainda está sendo somado" },
  fourWeeks: { en: "In the last 4 weeks", es: "En las últimas 4 semanas", pt: "Nas últimas 4 semanas" },
  knownSince: { en: "Known since {time}", es: "Con datos desde {time}", pt: "Com dados desde {time}" },
  lowStock: { en: "Low stock", es: "Stock bajo", pt: "Estoque baixo" },
  lowOrSoldOut: { en: "Low or sold out", es: "Bajo o agotado", pt: "Baixo ou esgotado" },
  lowInAStore: { en: "Low or sold out in a store", es: "Bajo o agotado en una tienda", pt: "Baixo ou esgotado em uma loja" },
  lowAbout: {
    en: "To see an item here before it sells out, open it and set its low-stock level under Levels.",
    es: "Para ver aquí un artículo antes de que se agote, ábralo y fije su nivel de stock bajo en Niveles.",
    pt: "Para ver um item aqui antes que se esgote, abra-o e defina o nível de estoque baixo em Níveis.",
  },
  noneLow: { en: "No stock is low.", es: "No hay stock bajo.", pt: "Não há estoque baixo." },
  planRestock: { en: "Plan what to reorder", es: "Planificar la reposición", pt: "Planejar a reposição" },
  openOrders: { en: "Open orders", es: "Pedidos abiertos", pt: "Pedidos abertos" },
  notHandedOver: { en: "Not yet handed over", es: "Aún sin entregar", pt: "Ainda não entregues" },
  soldPerDay: { en: "Items sold per day", es: "Artículos vendidos por día", pt: "Itens vendidos por dia" },
  soldOn: { en: "{day}: {count}", es: "{day}: {count}", pt: "{day}: {count}" },
  lastWeek: {
    en: "{count} in the 7 days to yesterday",
    es: "{count} en los 7 días hasta ayer",
    pt: "{count} nos 7 dias até ontem",
  },
  againstWeekBefore: {
    en: "{change} on the week before",
    es: "{change} frente a la semana anterior",
    pt: "{change} sobre a semana anterior",
  },
  noSales: {
    en: "Nothing was sold in the last 4 weeks.",
    es: "No se vendió nada en las últimas 4 semanas.",
    pt: "Nada foi vendido nas últimas 4 semanas.",
  },
  monthInMoney: { en: "The month in money", es: "El mes en dinero", pt: "O mês em dinheiro" },
  noProblems: { en: "Nothing needs your attention.", es: "Nada requiere su atención.", pt: "Nada requer a sua atenção." },
  notChecked: { en: "Not checked. Open the list.", es: "Sin comprobar. Abra la lista.", pt: "Não verificado. Abra a lista." },
  warnings: {
    en: { one: "{count} warning", other: "{count} warnings" },
    es: { one: "{count} aviso", other: "{count} avisos" },
    pt: { one: "{count} aviso", other: "{count} avisos" },
  },
});
