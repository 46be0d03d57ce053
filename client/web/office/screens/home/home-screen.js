// @ts-check
// The first screen: what needs attention, the cluster's health, and the chain's latest movements. A chain without stock gets its first
// steps instead.

import { patch } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { number } from "../../../shared/locale.js";
import { url } from "../../../shared/navigation.js";
import { pollWhileShown } from "../../app/polling.js";
import { loadItems } from "../../data/catalog.js";
import { PAGE_SIZE } from "../../data/client.js";
import { listOf } from "../../data/sources.js";
import { storeList } from "../../data/stores.js";
import { may, requiredStore } from "../../data/viewer.js";
import { text as homeText } from "../../messages/messages-office-attention.js";
import { text } from "../../messages/messages-office.js";
import { actionLink, page } from "../../parts/layout.js";
import { isMovement, movementList } from "../../parts/movement-list.js";
import { tableFrame, tableParts } from "../../parts/table.js";
import { attentionLists } from "../attention/attention-lists.js";
import { devicesReminder, firstSteps } from "./first-steps.js";
import { healthCard } from "./health-card.js";

/** A tile counts this far, so that its cost does not grow with the chain. */
const MOST_COUNTED = 20;
const LATEST_MOVEMENTS = 10;
const POLL_MS = 4000;

/** @type {import("../../app/router.js").Screen} */
export async function homeScreen({ query, signal }) {
  const store = requiredStore(query);
  const checking = healthCard(signal);
  const { records, next } = await storeList(undefined, PAGE_SIZE);
  const isSmall = next === null;
  if (isSmall && records.every(({ rows }) => rows === 0)) return firstSteps(records.length > 0, await checking);
  const [tiles, latest, health, reminder] = await Promise.all([
    Promise.all(attentionLists(query).map(tile)),
    latestMovements(store, signal),
    checking,
    isSmall && devicesReminder(),
  ]);
  const actions = [
    may.stock() && actionLink("/upload", text.uploadFile()),
    may.floor() && actionLink("/transfers/new", text.newTransfer()),
  ];
  const hasFailure = health.querySelector(".o-finding > [data-state=bad]") !== null;
  return page(
    text.home(),
    { actions },
    hasFailure && health,
    reminder,
    h("section", {}, h("h2", { class: "o-section-title" }, text.attention()), h("ul", { class: "o-tiles" }, tiles)),
    !hasFailure && health,
    latest,
  );
}

/** @param {import("../attention/attention-lists.js").AttentionList} list */
async function tile({ name, title, summary, source, count, isUrgent = () => true }) {
  // One list that cannot be read, as on a cluster below model version 7, must not take the others with it.
  const found = await source(undefined, MOST_COUNTED).catch(() => null);
  const total = found ? (count?.(found.records) ?? found.records.length) : 0;
  const figure = !found ? "?" : `${number(total)}${found.next === null ? "" : "+"}`;
  const link = h(
    "a",
    { href: `/attention/${name}`, "data-state": found?.records.some(isUrgent) && "warn" },
    h("b", {}, figure),
    h("span", {}, title),
    h("small", {}, summary),
  );
  return h("li", {}, link);
}

/** @type {(store: string, signal: AbortSignal) => Promise<HTMLElement>} */
async function latestMovements(storeId, signal) {
  const [{ columns, prepare }, body] = [movementList(), h("tbody")];
  const { head, row } = tableParts(columns);
  /** @type {import("../../data/sources.js").Source<import("../../../shared/api-types.d.ts").LedgerRecord>} */
  const source = listOf("/movements", "movements", { storeId }, "before");
  async function read() {
    const movements = (await source(undefined, 2 * LATEST_MOVEMENTS)).records.filter(isMovement).slice(0, LATEST_MOVEMENTS);
    await Promise.all([loadItems(movements.map(({ itemId }) => itemId)), prepare?.(movements)]);
    const rows = movements.map(row);
    rows.forEach((element, at) => (element.dataset.key = String(movements[at].seq)));
    patch(body, rows);
  }
  await read();
  const state = h("span", { class: "tag", "data-state": "good" }, homeText.live());
  /** @param {boolean} isLive */
  const show = (isLive) => ([state.dataset.state, state.textContent] = isLive ? ["good", homeText.live()] : ["warn", homeText.notLive()]);
  pollWhileShown(signal, POLL_MS, async () => {
    // Rows must not move away under the pointer.
    if (!body.matches(":hover, :focus-within"))
      await read().then(
        () => show(true),
        () => show(false),
      );
  });
  const title = storeId ? homeText.latestIn({ store: storeId }) : homeText.latest();
  const top = h(
    "div",
    { class: "o-card-top" },
    h("div", { class: "o-title" }, h("h2", {}, title), state),
    actionLink(url("/movements", { store: storeId }), text.allMovements()),
  );
  return h("section", { class: "o-card o-list" }, top, tableFrame(title, head, body));
}
