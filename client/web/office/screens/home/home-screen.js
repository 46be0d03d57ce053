// @ts-check
// The first screen: the business's figures, the problems that exist, the latest movements, and last the system's health. A chain
// without stock gets its first steps instead.

import { patch } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { url } from "../../../shared/navigation.js";
import { pollWhileShown } from "../../app/polling.js";
import { loadItems } from "../../data/catalog.js";
import { listOf } from "../../data/sources.js";
import { chainSize, storeName } from "../../data/stores.js";
import { may, requiredStore } from "../../data/viewer.js";
import { text as homeText } from "../../messages/messages-office-attention.js";
import { text } from "../../messages/messages-office.js";
import { actionLink, page } from "../../parts/layout.js";
import { isMovement, movementList } from "../../parts/movement-list.js";
import { tableFrame, tableParts } from "../../parts/table.js";
import { devicesReminder, firstSteps, zoneReminder } from "./first-steps.js";
import { healthCard, healthParts } from "./health-card.js";
import { keyFigures } from "./key-figures.js";
import { livePart } from "./live-part.js";
import { problems } from "./problems.js";
import { salesChart, salesReader } from "./sales-chart.js";

const LATEST_MOVEMENTS = 10;
const POLL_MS = 4000;
/** A node adds up this many rows in a fraction of a second. */
const SMALL_CHAIN_ROWS = 100_000;
/** The health checks that repeat a list of Needs attention. */
const SHOWN_AS_PROBLEMS = ["store_silent", "till_differs", "write_back_paused", "refunds_held", "refund_overdue"];

/** @type {import("../../app/router.js").Screen} */
export async function homeScreen({ query, signal }) {
  const { hasStores, rows } = await chainSize();
  if (rows === 0) return firstSteps(hasStores, await healthCard(signal));
  const actions = [
    may.stock() && actionLink("/upload", text.uploadFile()),
    may.floor() && actionLink("/transfers/new", text.newTransfer()),
  ];
  const readSales = salesReader();
  const { outage, warnings } = healthParts(signal, SHOWN_AS_PROBLEMS);
  /** @param {() => Promise<HTMLElement | null>} read The page does without a part that cannot be read. */
  const optional = (read) => livePart(h("div", { class: "o-stack" }), async () => [await read().catch(() => null)]);
  return page(
    text.home(),
    { actions },
    outage,
    keyFigures(readSales, rows > SMALL_CHAIN_ROWS, signal),
    salesChart(readSales, signal),
    problems(signal),
    zoneReminder(),
    rows < Infinity && optional(devicesReminder),
    optional(() => latestMovements(requiredStore(query), signal)),
    warnings,
  );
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
  const title = storeId ? homeText.latestIn({ store: storeName(storeId) }) : homeText.latest();
  const top = h(
    "div",
    { class: "o-card-top" },
    h("div", { class: "o-title" }, h("h2", {}, title), state),
    actionLink(url("/movements", { store: storeId }), text.allMovements()),
  );
  return h("section", { class: "o-card o-list" }, top, tableFrame(title, head, body));
}
