// @ts-check
// The systems that report a hand-over or a receipt, each with its total.

import { messages } from "../locale.js";

export const totals = messages({
  TILL: { en: "Till: {qty}", es: "Caja: {qty}", pt: "Caixa: {qty}" },
  STAFF: { en: "Staff: {qty}", es: "Personal: {qty}", pt: "Equipe: {qty}" },
  SYSTEM: { en: "Shop or ERP: {qty}", es: "Tienda en línea o ERP: {qty}", pt: "Loja virtual ou ERP: {qty}" },
});
