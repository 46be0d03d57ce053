// @ts-check
// The panel of the stores that send heartbeats. It reads the node's own state, so it needs no sync service.

import { poll } from "../api.js";
import { byId, count, failure, fill, h, note, number } from "../dom.js";
import { storeLink, withAllStores } from "./operator-stores.js";
import { time } from "./operator-time.js";

/**
 * @typedef {object} StoreStatus
 * @property {string} storeId
 * @property {boolean} silent
 * @property {boolean} duplicateAgents
 * @property {string} [warning]
 * @property {string} [silentSince]
 * @property {string} lastHeartbeatAt
 * @property {number} backlog
 * @property {{ agentId: string }[]} [agents]
 */

/** A local read, because the panel must also work without a leader. */
const PATH = "/heartbeats?limit=10000&consistency=local";
/** The interval at which agents send heartbeats. */
const REFRESH_MS = 5000;
/** How long the last list stays when the node does not respond. */
const KEEP_MS = 15_000;
/** The most stores that are listed, so that a large chain does not slow the page down. */
const MAX_LISTED = 200;

export function startHeartbeats() {
  poll(PATH, REFRESH_MS, showAllPages, showFailure, KEEP_MS);
}

/** @param {{ stores: StoreStatus[], next: string | null }} first */
function showAllPages(first) {
  withAllStores(first, PATH).then((all) => show(all.stores), showFailure);
}

/** @param {unknown} error */
function showFailure(error) {
  fill(byId("heartbeats-summary"));
  fill(byId("heartbeats"), failure(error));
}

/** @param {StoreStatus[]} stores */
function show(stores) {
  fill(byId("heartbeats-summary"), summary(stores));
  if (stores.length === 0) {
    fill(byId("heartbeats"), note("No store sends heartbeats", "A store appears here once its agent runs."));
    return;
  }
  const listed = stores.toSorted(byUrgency).slice(0, MAX_LISTED);
  const omitted = stores.length - listed.length;
  const more =
    omitted > 0
      ? h("p", { class: "more" }, `And ${number(omitted)} more. `, h("code", {}, "holdfast store status"), " lists them all.")
      : null;
  fill(byId("heartbeats"), h("ul", { class: "list" }, listed.map(entry)), more);
}

/** @param {StoreStatus[]} stores */
function summary(stores) {
  const silent = stores.filter((store) => store.silent).length;
  const duplicated = stores.filter((store) => store.duplicateAgents).length;
  return [
    duplicated > 0 ? tag("warn", `${number(duplicated)} with duplicate agents`) : null,
    stores.length > 0 ? tag(silent > 0 ? "bad" : "good", `${number(silent)} of ${number(stores.length)} silent`) : null,
  ];
}

/**
 * The longest silence comes first, then duplicate agents or a warning, then the largest backlog.
 * @param {StoreStatus} a
 * @param {StoreStatus} b
 */
function byUrgency(a, b) {
  const since = (/** @type {StoreStatus} */ store) => (store.silentSince ? Date.parse(store.silentSince) : Number.MAX_SAFE_INTEGER);
  const troubled = (/** @type {StoreStatus} */ store) => Number(store.duplicateAgents || store.warning !== undefined);
  return since(a) - since(b) || troubled(b) - troubled(a) || b.backlog - a.backlog;
}

/** @param {StoreStatus} store */
function entry(store) {
  const when = store.silentSince ? ["Silent since ", time(store.silentSince)] : ["Last heartbeat ", time(store.lastHeartbeatAt)];
  const agents = (store.agents ?? []).flatMap(({ agentId }, index) => [index > 0 ? ", " : "", h("bdi", { class: "mono" }, agentId)]);
  return h(
    "li",
    {},
    h("span", {}, storeLink(store.storeId)),
    store.silent ? tag("bad", "silent") : tag("good", "live"),
    h("small", { class: "wide" }, when, ` · backlog of ${count(store.backlog, "event", "events")}`),
    store.duplicateAgents ? h("small", { class: "wide" }, tag("warn", "duplicate agents"), " Latest senders: ", agents) : null,
    store.warning ? h("small", { class: "wide" }, tag("warn", "warning"), " ", h("bdi", {}, store.warning)) : null,
  );
}

/**
 * @param {"good" | "warn" | "bad"} state
 * @param {string} text
 */
function tag(state, text) {
  return h("span", { class: "tag", "data-state": state }, text);
}
