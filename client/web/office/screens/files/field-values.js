// @ts-check
// Words the settings of a row and the parts of a catalog entry, for the previews of an upload and of an undo.

import { day } from "../../../shared/locale.js";
import { amount } from "../../data/catalog.js";
import { costText, exactCostOf } from "../../data/costs.js";
import { text } from "../../messages/messages-office-files.js";
import { fieldName } from "./file-messages.js";

const SETTINGS = ["safetyStock", "backorderLimit", "lowStockAt", "retired"];

/** @type {(field: string, value: any, item: string) => string} */
export function fieldValue(field, value, item) {
  if (value === null || value === undefined || value.length === 0) return "—";
  if (typeof value === "boolean") return value ? text.yes() : text.no();
  if (typeof value === "number") return amount(value, item);
  if (typeof value === "string") return value;
  if (field === "costHistory")
    return [...value].map((it) => (costText(exactCostOf(it)) ?? "—") + (Date.parse(it.from) > 0 ? ` (${day(it.from)})` : "")).join(", ");
  if (Array.isArray(value))
    return value.map(({ code, itemId, qty }) => (code ?? itemId) + (qty === 1 ? "" : ` × ${amount(qty, itemId ?? item)}`)).join(", ");
  if (field === "cost") return costText(value) ?? "";
  if (field === "attributes")
    return Object.entries(value)
      .map((pair) => pair.join(": "))
      .join(", ");
  return value.name ?? value.reason;
}

/** @type {(before: Record<string, any> | null, after: Record<string, any>, item: string) => string} */
export const settingChanges = (before, after, item) =>
  SETTINGS.filter((field) => (before ? before[field] !== after[field] : after[field]))
    .map((field) => `${fieldName(field)}: ${fieldValue(field, before?.[field], item)} → ${fieldValue(field, after[field], item)}`)
    .join("; ");
