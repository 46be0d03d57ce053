// @ts-check
// The lines of a transfer, delivery or return to a supplier: scanned, searched for or pasted.

import { userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { canBeId, newUuid } from "../../../shared/ids.js";
import { parseNumber } from "../../../shared/locale.js";
import { text as viewText } from "../../../shared/messages/messages-view.js";
import { localDate } from "../../../shared/time-zone.js";
import { amount, decimalsOf, entryOf, identify, loadItems, nameOf } from "../../data/catalog.js";
import { write } from "../../data/client.js";
import { failureText } from "../../data/failures.js";
import { isStopped, stateOfStore } from "../../data/off-sale.js";
import { storeName } from "../../data/stores.js";
import { text as catalog } from "../../messages/messages-office-catalog.js";
import { text } from "../../messages/messages-office-goods.js";
import { text as common } from "../../messages/messages-office.js";
import { invoiceCostInput } from "../../parts/cost-fields.js";
import { InputError, field, input, quantityInput } from "../../parts/fields.js";
import { itemPicker } from "../../parts/item-picker.js";
import { action } from "../../parts/layout.js";
import { marked } from "../../parts/links.js";
import { stopBadge } from "../../parts/marks.js";
import { tableFrame } from "../../parts/table.js";
import { markAsList } from "../../parts/typing.js";

/** @typedef {import("../../../shared/api-types.d.ts").CatalogItem} CatalogItem */
/** @typedef {{ received: number, isRemovable: boolean, cost?: import("../../data/costs.js").ItemCost | null }} Booked */

/** An atomic batch of this many lines fits one log entry with room to spare. */
const MAX_LINES = 500;

/** @param {string} prefix The field of a new document's reference, with a suggestion such as TR-261124-7F3A. */
export function referenceInput(prefix) {
  const value = `${prefix}-${localDate(Date.now()).slice(2).replaceAll("-", "")}-${newUuid().slice(-4).toUpperCase()}`;
  return input("reference", { required: true, maxlength: 120, value });
}

/** @param {string} line An id may contain spaces, and a quantity a decimal comma, so a comma separates only if nothing else does. */
function parseLine(line) {
  const [, typed = "", count = ""] =
    /^(.*?)\s*[\t;]\s*([^\t;]+)$/.exec(line) ?? /^(.*?),?\s+(\S+)$/.exec(line) ?? /^([^,]*),(.+)$/.exec(line) ?? [];
  return { line, typed, count };
}

/**
 * @param {() => Promise<string>} readSource Resolves to the sending store, if there is one.
 * @param {{ showsOnHand?: boolean, hasCosts?: boolean, booked?: (Booked & { itemId: string, qty: number })[] }} [options]
 *   `showsOnHand` shows the source's units on hand, and not those for sale. `booked` has the lines of a document that is amended.
 *   `hasCosts` gives each line an optional invoice cost.
 */
export function lineEditor(readSource, { showsOnHand = false, hasCosts = false, booked = [] } = {}) {
  /**
   * @type {Map<string, { row: HTMLElement, qty: ReturnType<typeof quantityInput>, cost?: ReturnType<typeof invoiceCostInput>,
   *   controls: HTMLInputElement[], stock: HTMLElement }>}
   */
  const lines = new Map();
  const [body, status, stockHeading] = [
    h("tbody"),
    h("p", { class: "o-status", role: "status", "data-state": "bad" }),
    h("th", { scope: "col", class: "number" }),
  ];
  const head = h(
    "tr",
    {},
    h("th", { scope: "col" }, common.item()),
    stockHeading,
    h("th", { scope: "col" }, common.quantity()),
    hasCosts && h("th", { scope: "col" }, catalog.invoiceCost()),
    h("th", { scope: "col" }, common.actions()),
  );
  const table = Object.assign(tableFrame(common.items(), h("thead", {}, head), body), { hidden: true });

  /** @param {string[]} items */
  async function showStock(items) {
    const store = await readSource().catch(() => "");
    // Goods can leave a store that is not open, or under a stop-sale, although nothing of them is for sale.
    const isOnHand = showsOnHand || stateOfStore(store) !== "OPEN";
    stockHeading.textContent = store ? (isOnHand ? text.onHandIn : text.forSaleIn)({ store: storeName(store) }) : common.itemId();
    /** @type {(row: { onHand: number, sellable: number }, item: string) => string} */
    function stockOf({ onHand, sellable }, item) {
      if (isOnHand) return amount(onHand, item);
      return isStopped(item) ? text.onHandOnly({ amount: amount(onHand, item) }) : amount(sellable, item);
    }
    /** @type {import("../../../shared/api-types.d.ts").Availability | null} The figures are only a help, so a failure leaves them out. */
    const found =
      store && items.length > 0
        ? await write(newUuid(), "POST", "/availability", { itemIds: items, storeIds: [store] }).catch(() => null)
        : null;
    items.forEach((item, position) => {
      const row = found?.items[position]?.stores[0];
      const cell = lines.get(item)?.stock;
      cell?.setAttribute("data-title", stockHeading.textContent);
      cell?.replaceChildren(!store ? userText(item) : row ? stockOf(row, item) : found ? text.notStocked() : "");
    });
  }

  /** @type {(entry: CatalogItem, qty: number | null) => Promise<void>} A second scan adds to the line. */
  async function add(entry, qty) {
    const item = entry.mergedInto ?? entry.itemId;
    await loadItems([item]);
    if (entry.components.length > 0 || entry.tracked === false) throw new InputError(text.hasNoStock({ item: nameOf(item) }));
    const known = lines.get(item);
    if (known) return known.qty.set((parseNumber(known.qty.control.value, decimalsOf(item)) ?? 0) + (qty ?? 0));
    if (lines.size >= booked.length + MAX_LINES) throw new InputError(text.tooManyLines({ most: MAX_LINES }));
    addRow(item, qty);
  }

  /** @type {(item: string, qty: number | null, state?: Booked) => void} */
  function addRow(item, count, { received, isRemovable, cost: shown } = { received: 0, isRemovable: true }) {
    const qty = quantityInput(item, count, text.quantityOf({ item: nameOf(item) }));
    const cost = hasCosts ? invoiceCostInput(item, shown) : undefined;
    const line = { row: h("tr"), qty, cost, controls: [qty.control, ...(cost?.controls ?? [])], stock: h("td", { class: "number" }) };
    const remove = action("remove-line", common.remove(), () => (lines.delete(item), line.row.remove(), (table.hidden = lines.size === 0)));
    const arrived = received > 0 && h("small", {}, `${text.received()}: ${amount(received, item)}`);
    line.row.append(
      h("td", {}, marked(userText(nameOf(item)), stopBadge(item))),
      line.stock,
      h("td", { "data-title": common.quantity() }, line.qty.element, arrived),
      ...(cost ? [h("td", { "data-title": catalog.invoiceCost() }, cost.element)] : []),
      h("td", {}, isRemovable && remove),
    );
    // Enter leads back to the search for the next line, and does not submit half a document.
    for (const control of line.controls)
      control.addEventListener("keydown", (event) => event.key === "Enter" && (event.preventDefault(), picker.control.focus()));
    lines.set(item, line);
    body.append(line.row);
    table.hidden = false;
  }

  for (const line of booked) addRow(line.itemId, line.qty, line);

  const showAllStock = () => showStock([...lines.keys()]);

  /** @type {(entry: CatalogItem, qty: number) => void} A weighed item has no default quantity. */
  function addScan(entry, qty) {
    status.textContent = "";
    add(entry, decimalsOf(entry.itemId) > 0 && qty === 1 ? null : qty).then(
      showAllStock,
      (error) => (status.textContent = failureText(error)),
    );
  }
  const picker = itemPicker(addScan);

  /** @type {HTMLTextAreaElement} */
  const pasted = h("textarea", { name: "pasted", rows: 4, spellcheck: "false" });
  const addPasted = action("add-pasted", text.addLines(), async () => {
    const [left, problems] = [[], []].map(() => /** @type {string[]} */ ([]));
    addPasted.disabled = pasted.readOnly = true;
    const parsed = pasted.value
      .split("\n")
      .map((one) => one.trim())
      .filter(Boolean)
      .map(parseLine);
    // Ids are looked up together. If that fails, each line reports it.
    await loadItems(parsed.map(({ typed }) => typed).filter(canBeId)).catch(() => {});
    for (const { line, typed, count } of parsed) {
      try {
        const entry = entryOf(typed);
        const found = entry ? { entry, qty: 1 } : typed ? await identify(typed) : null;
        if (found?.isUncertain) throw new InputError(viewText.uncertainQuantity());
        const qty = found && parseNumber(count, found.qty > 1 ? 0 : decimalsOf(found.entry.itemId));
        if (found && !qty && /^\d+[.,]\d{3}$/.test(count)) throw new InputError(common.ambiguousNumber({ text: count }));
        if (!found || !qty) throw new InputError(found || !typed ? text.badLine({ line }) : common.noItemFound({ text: typed }));
        await add(found.entry, qty * found.qty);
      } catch (error) {
        left.push(line);
        problems.push(failureText(error));
      }
    }
    [pasted.value, status.textContent] = [left.join("\n"), [...new Set(problems)].slice(0, 5).join(" ")];
    addPasted.disabled = pasted.readOnly = false;
    void showAllStock();
  });
  const paste = h("details", {}, h("summary", {}, text.pasteLines()), field(text.pasteLabel(), pasted, text.pasteHint()), addPasted);

  function read() {
    if (pasted.value.trim() || addPasted.disabled) {
      paste.open = true;
      throw new InputError(text.pastedLeft(), pasted);
    }
    if (lines.size === 0 && booked.length === 0) throw new InputError(text.noLines(), picker.control);
    return [...lines].map(([itemId, { qty, cost }]) => ({
      itemId,
      qty: qty.read(booked.length > 0 ? 0 : 1),
      ...(cost && { cost: cost.read() ?? undefined }),
    }));
  }

  /** @returns {[item: string, fields: string][]} Tabs separate the quantity and the parts of the cost. */
  const asTyped = () => [...lines].map(([item, { controls }]) => [item, controls.map(({ value }) => value).join("\t")]);

  /** @param {ReturnType<typeof asTyped>} saved */
  async function restore(saved) {
    await loadItems(saved.map(([item]) => item));
    for (const [item, fields] of saved) {
      await add(entryOf(item) ?? { itemId: item, name: null, codes: [], components: [] }, null).catch(
        (error) => (status.textContent = failureText(error)),
      );
      fields.split("\t").forEach((value, at) => Object.assign(lines.get(item)?.controls[at] ?? {}, { value }));
    }
    void showAllStock();
  }
  markAsList(body, {
    read: asTyped,
    write(rows) {
      for (const [item, { row }] of lines) if (!rows.some(([kept]) => kept === item)) (lines.delete(item), row.remove());
      return restore(rows);
    },
  });
  return { elements: [field(text.addLine(), picker.element), paste, status, table], addScan, read, showAllStock, asTyped, restore };
}
