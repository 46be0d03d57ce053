// Holds about to expire, what is refused most, and how far the stores are.

import { poll } from "./api.js";
import { byId, count, failure, fill, h, note, number, rowButton, short, span, tail } from "./dom.js";
import { startDevices } from "./operator/operator-devices.js";
import { STORES_PATH, storeLink, withAllStores } from "./operator/operator-stores.js";

/** Lines in a list. */
const LINES = 7;
/** The most stores that are listed, so that a large chain does not slow the page down. */
const MAX_STORES = 200;
/** A hold ends soon when it has less than this left, in milliseconds. */
const SOON_MS = 60_000;

/** A list that cannot be had stays as it is for this long, in milliseconds. */
const BEAR_MS = 15_000;

/** Shows them from now on. */
export function startLists() {
  const into = (id, show) => [(body) => show(byId(id), body), (error) => fill(byId(id), failure(error)), BEAR_MS];
  poll(`/holds?limit=${LINES}&consistency=local`, 1000, ...into("due", due));
  poll(`/refusals?limit=${LINES}`, 3000, ...into("refused", refused));
  const storesFailed = (error) => fill(byId("stores"), noStores(error));
  poll(STORES_PATH, 3000, (body) => withAllStores(body).then((all) => stores(byId("stores"), all), storesFailed), storesFailed, BEAR_MS);
  startDevices();
}

function tag(id, text, state) {
  const element = byId(id);
  element.textContent = text;
  if (state) element.dataset.state = state;
  else delete element.dataset.state;
}

function due(place, { holds: open, total }) {
  const holds = open.filter((hold) => hold.expiresInMs !== null);
  tag("due-count", holds.length > 0 ? `of ${number(total)} open` : "");
  if (holds.length === 0) return fill(place, note("No hold is about to expire", "Open holds that have an end appear here, the earliest first."));
  const line = (hold) => {
    const first = hold.lines.find((line) => line.reserved > 0) ?? hold.lines[0];
    const more = hold.lines.length - 1;
    const isSoon = hold.expiresInMs < SOON_MS;
    return h("li", {}, rowButton(first.storeId, first.itemId), h("span", { class: isSoon ? "number soon" : "number" }, hold.expiresInMs > 0 ? span(hold.expiresInMs) : "now"), h("small", { class: "wide" }, h("span", { class: "mono", title: hold.holdId }, tail(hold.holdId)), ` · ${count(first.reserved, "unit", "units")}`, more > 0 ? ` and ${count(more, "line", "lines")} more` : "", hold.owner ? ` · ${hold.owner}` : ""));
  };
  fill(place, h("ul", { class: "list" }, holds.map(line)));
}

function refused(place, { codes, rows }) {
  const all = codes.reduce((sum, code) => sum + code.count, 0);
  tag("refused-count", all > 0 ? short(all) : "");
  if (all === 0) return fill(place, note("Nothing was refused", "What cannot be sold, for lack of stock or otherwise, is counted here since this node started."));
  const most = rows[0]?.count ?? 1;
  const line = (row) => {
    const meter = h("span", { class: "meter hot", "aria-hidden": "true" }, h("i", {}));
    meter.firstChild.style.width = `${(row.count * 100) / most}%`;
    return h("li", {}, rowButton(row.storeId, row.itemId), h("span", { class: "number" }, number(row.count)), meter);
  };
  const chips = codes.slice(0, LINES).map((code) => h("span", { class: "tag" }, `${code.code.replaceAll("_", " ")} ${short(code.count)}`));
  fill(place, rows.length > 0 ? h("ul", { class: "list" }, rows.map(line)) : null, h("p", { class: "chips more" }, chips));
}

function noStores(error) {
  tag("stores-count", "");
  if (error.code === "no_sync") return note("No sync service is known here", "Start this node with --sync-address HOST:PORT to see how far the stores are.");
  return error.code === "view_rebuilding" ? note("The view is being built", "The stores appear in a moment.") : failure(error);
}

function stores(place, { stores: all, lagMs }) {
  tag("stores-count", lagMs < 1000 ? "view is current" : `view ${span(lagMs)} behind`, lagMs < 5000 ? "good" : "bad");
  if (all.length === 0) return fill(place, note("No store has moved yet", "Stores appear with their first movement or webhook."));
  const worst = [...all].sort((a, b) => b.failing - a.failing || (b.behind ?? -1) - (a.behind ?? -1) || b.subscriptions - a.subscriptions || b.lastSeq - a.lastSeq);
  const line = (store) => {
    const state = store.failing > 0 ? ["bad", "does not take messages"] : store.subscriptions === 0 ? ["", "no webhook"] : store.deliveredSeq === null ? ["warn", "gets a reset"] : store.behind > 0 ? ["warn", `${number(store.behind)} behind`] : ["good", "has everything"];
    return h("li", {}, h("span", {}, storeLink(store.storeId)), h("span", { class: "tag", "data-state": state[0] }, state[1]), store.failing > 0 ? h("small", { class: "wide" }, store.lastError ?? "") : h("small", { class: "wide" }, `${count(store.kept, "movement", "movements")} kept, last record ${number(store.lastSeq)}`));
  };
  const more = worst.length > MAX_STORES ? h("p", { class: "more" }, `And ${number(worst.length - MAX_STORES)} more. Those that fail or lag come first.`) : null;
  fill(place, h("ul", { class: "list" }, worst.slice(0, MAX_STORES).map(line)), more);
}
