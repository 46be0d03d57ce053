// One row of the stock: balances, history and open holds.

import { adjustButton } from "./actions.js";
import { ask, rowPath } from "./api.js";
import { chart } from "./chart.js";
import { byId, clock, count, failure, fill, h, note, number, rowButton, span, tail } from "./dom.js";
import { kind } from "./feed.js";
import { quantityLabel } from "./operator/operator-movements.js";
import { readOffSaleTags } from "./operator/operator-off-sale.js";
import { moreRows } from "./operator/operator-paging.js";

/** Between two looks at the row that is shown, in milliseconds. */
const EVERY_MS = 3000;
/** Movements of the history that are drawn, and those of them that are listed. */
const DRAWN = 400;
const LISTED = 8;
/** Rows of a store or an item that are listed, and holds of a row. */
const ROWS = 200;
const HOLDS = 50;

let shown = null;
let turn = 0;
/** The turn that was shown whole. */
let whole = 0;

/** Lets rows be looked up: by the form, by a press on their name, by the address. */
export function startRow() {
  const [store, item] = [byId("search-store"), byId("search-item")];
  byId("search").addEventListener("submit", (event) => {
    event.preventDefault();
    lookUp(store.value.trim(), item.value.trim());
  });
  document.addEventListener("look-up", ({ detail }) => {
    lookUp(detail.store, detail.item);
    byId("row").scrollIntoView({ block: "nearest" });
  });
  document.addEventListener("keydown", (event) => {
    if (event.key !== "/" || event.ctrlKey || event.metaKey || event.target.matches("input")) return;
    event.preventDefault();
    store.focus();
    store.select();
  });
  addEventListener("hashchange", fromAddress);
  setInterval(() => {
    if (shown?.item && shown.store && !document.hidden) refresh(turn);
  }, EVERY_MS);
  fill(byId("row"), note("No row is chosen", "Give a store and an item, or press on a row anywhere on this page. A store alone, or an item alone, lists its rows."));
  fromAddress();
}

function fromAddress() {
  const asked = new URLSearchParams(location.hash.slice(1));
  if (asked.get("view") === "store") return;
  const [store, item] = [asked.get("store") ?? "", asked.get("item") ?? ""];
  if ((store || item) && (store !== shown?.store || item !== shown?.item)) lookUp(store, item);
}

function lookUp(...ids) {
  // The cluster returns ids in NFC, and they are compared with these.
  const [store, item] = ids.map((id) => id.normalize("NFC"));
  shown = { store, item };
  turn += 1;
  byId("search-store").value = store;
  byId("search-item").value = item;
  history.replaceState(null, "", `#${new URLSearchParams({ store, item })}`);
  if (!store && !item) fill(byId("row"), note("Whose row?", "Give a store, an item, or both."));
  else refresh(turn);
}

async function refresh(mine) {
  const { store, item } = shown;
  const show = store && item ? one : list;
  let parts;
  try {
    parts = await show(store, item);
    if (mine === turn) whole = mine;
  } catch (error) {
    // What is shown is better than nothing: the next look is near.
    if (error.code === "unreachable" && whole === mine) return;
    parts = [error.code === "unknown_item" ? note("There is no such row", `${store} does not stock ${item}.`) : error.status === 400 ? note("That cannot be looked up", error.message, "error") : failure(error)];
  }
  // Another one was asked for meanwhile.
  if (mine === turn) fill(byId("row"), parts);
}

async function list(store, item) {
  const path = store ? `/inventory/${encodeURIComponent(store)}/items?limit=${ROWS}` : `/items/${encodeURIComponent(item)}?limit=${ROWS}`;
  const [page, offSaleTags] = await Promise.all([ask(path), readOffSaleTags()]);
  if (page.rows.length === 0) return [note("Nothing found", store ? `Store ${store} has no rows.` : `No store has item ${item}.`)];
  const line = (row) => h("tr", {}, h("td", {}, rowButton(row.storeId, row.itemId), offSaleTags(row)), h("td", { class: "number" }, number(row.available)), h("td", { class: "number" }, number(row.reserved)));
  const lines = page.rows.map(line);
  const table = h("table", {}, h("thead", {}, h("tr", {}, h("th", { scope: "col" }, "Row"), h("th", { scope: "col", class: "number" }, "Available"), h("th", { scope: "col", class: "number" }, "Reserved"))), h("tbody", {}, lines));
  return [h("div", { class: "scroll tall", tabindex: 0, role: "region", "aria-label": "Rows found" }, table), moreRows(path, page.next, (rows) => table.tBodies[0].append(...rows.map(line)))];
}

async function one(store, item) {
  const path = rowPath(store, item);
  const query = new URLSearchParams({ storeId: store, itemId: item, limit: HOLDS });
  const [row, past, holds, offSaleTags] = await Promise.all([ask(path), ask(`${path}/movements?limit=${DRAWN}`).catch(parted), ask(`/holds?${query}`).catch(parted), readOffSaleTags()]);
  return [title(row, offSaleTags(row)), balances(row), ...drawn(past), ...reserved(holds), ...listed(past)];
}

/** A part that is refused is shown as that; without an answer there is nothing to show. */
function parted(error) {
  if (error.code === "unreachable") throw error;
  return error;
}

function title(row, offSaleTags) {
  const flag = (is, text, state) => (is ? h("span", { class: "tag", "data-state": state }, text) : null);
  return h("div", { class: "found" }, h("b", {}, h("bdi", {}, row.storeId), " / ", h("bdi", {}, row.itemId)), offSaleTags, flag(row.oversold, "oversold", "bad"), flag(row.retired, "retired", "warn"), flag(row.safetyStock > 0, `safety stock ${number(row.safetyStock)}`), flag(row.backorderLimit > 0, `backorder limit ${number(row.backorderLimit)}`), flag(row.lowStockAt !== undefined, `low at ${number(row.lowStockAt ?? 0)}`), adjustButton(row));
}

function balances(row) {
  const item = (name, value) => h("div", {}, h("dt", {}, name), h("dd", { class: value < 0 ? "oversold" : undefined }, number(value)));
  return h("dl", { class: "balances" }, item("Available", row.available), item("Reserved", row.reserved), item("On hand", row.onHand), item("Sellable", row.sellable), item("Committed", row.committed), item("Blocked", row.blocked), item("Incoming", row.incoming));
}

function drawn(past) {
  if (past instanceof Error) return [failure(past)];
  if (past.movements.length < 2) return [];
  return chart([...past.movements].reverse(), Math.max(280, byId("row").clientWidth));
}

function reserved(holds) {
  if (holds instanceof Error) return [failure(holds)];
  if (holds.total === 0) return [h("p", { class: "more" }, "No hold is open on this row.")];
  const { store, item } = shown;
  const line = (hold) => {
    const of = hold.lines.filter((line) => line.storeId === store && line.itemId === item);
    const units = of.reduce((sum, line) => sum + line.reserved, 0);
    const id = hold.orderId ?? hold.holdId;
    return h("li", {}, h("span", { class: "mono", title: id }, tail(id), hold.owner ? h("small", {}, ` ${hold.owner}`) : null), h("span", { class: "number" }, `${number(units)} `, h("small", {}, hold.kind === "BLOCK" ? `blocked: ${hold.reason}` : hold.kind === "COMMITTED" ? "committed" : hold.expiresInMs === null ? "without end" : `ends in ${span(hold.expiresInMs)}`)));
  };
  const more = holds.total - holds.holds.length;
  return [h("h3", {}, count(holds.total, "open hold", "open holds")), h("ul", { class: "list" }, holds.holds.slice(0, LISTED).map(line)), more > 0 || holds.holds.length > LISTED ? h("p", { class: "more" }, `and ${number(holds.total - Math.min(LISTED, holds.holds.length))} more`) : null];
}

function listed(past) {
  if (past instanceof Error) return [];
  const line = (movement) => h("tr", {}, h("td", { class: "time" }, clock(movement.at)), h("td", {}, kind(movement)), h("td", { class: "number" }, quantityLabel(movement)), h("td", { class: "number" }, number(movement.available)), h("td", { class: "number" }, number(movement.onHand)));
  const head = ["Time", "What", "Qty", "Available", "On hand"].map((name, place) => h("th", { scope: "col", class: place > 1 ? "number" : "" }, name));
  return [h("h3", {}, "Last movements"), h("table", {}, h("thead", {}, h("tr", {}, head)), h("tbody", {}, past.movements.slice(0, LISTED).map(line)))];
}
