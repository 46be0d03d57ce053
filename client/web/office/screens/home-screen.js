// @ts-check
// The first screen: what needs attention, and the chain's latest movements. An empty cluster gets its first steps instead.

import { icon, patch } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { around, number } from "../../shared/locale.js";
import { url } from "../../shared/navigation.js";
import { loadItems } from "../data/catalog.js";
import { listOf, request } from "../data/client.js";
import { storeList } from "../data/stores.js";
import { may, requiredStore } from "../data/viewer.js";
import { text as homeText } from "../messages/messages-office-attention.js";
import { text } from "../messages/messages-office.js";
import { dialogAction } from "../parts/forms.js";
import { actionLink, card, hint, page } from "../parts/layout.js";
import { isMovement, movementList } from "../parts/movement-list.js";
import { tableFrame, tableParts } from "../parts/table.js";
import { attentionLists } from "./attention/attention-lists.js";
import { openNewItem } from "./catalog/item-forms.js";

/** A tile counts this far, so that its cost does not grow with the chain. */
const MOST_COUNTED = 20;
const LATEST_MOVEMENTS = 10;
const POLL_MS = 4000;

/** @type {import("../app/router.js").Screen} */
export async function homeScreen({ query, signal }) {
  const store = requiredStore(query);
  if ((await storeList(undefined, 1)).records.length === 0) return firstSteps();
  const [tiles, latest] = await Promise.all([Promise.all(attentionLists(query).map(tile)), latestMovements(store, signal)]);
  const actions = [
    may.stock() && actionLink("/upload", text.uploadFile()),
    may.floor() && actionLink("/transfers/new", text.newTransfer()),
  ];
  return page(
    text.home(),
    { actions },
    h("section", {}, h("h2", { class: "o-section-title" }, text.attention()), h("ul", { class: "o-tiles" }, tiles)),
    latest,
  );
}

/** @param {import("./attention/attention-lists.js").AttentionList} list */
async function tile({ name, title, summary, source, count }) {
  // One list that cannot be read, as on a cluster below model version 7, must not take the others with it.
  const found = await source(undefined, MOST_COUNTED).catch(() => null);
  const total = found ? (count?.(found.records) ?? found.records.length) : 0;
  const figure = !found ? "?" : `${number(total)}${found.next === null ? "" : "+"}`;
  const link = h(
    "a",
    { href: `/attention/${name}`, "data-state": total > 0 && "warn" },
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
  /** @type {import("../data/client.js").Source<import("../../shared/api-types.d.ts").LedgerRecord>} */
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
  (async () => {
    while (!(await new Promise((resolve) => setTimeout(() => resolve(signal.aborted), POLL_MS)))) {
      // Rows must not move away under the pointer.
      if (!document.hidden && !body.matches(":hover, :focus-within"))
        show(
          await read().then(
            () => true,
            () => false,
          ),
        );
    }
  })();
  const title = storeId ? homeText.latestIn({ store: storeId }) : homeText.latest();
  const top = h(
    "div",
    { class: "o-card-top" },
    h("div", { class: "o-title" }, h("h2", {}, title), state),
    actionLink(url("/movements", { store: storeId }), text.allMovements()),
  );
  return h("section", { class: "o-card o-list" }, top, tableFrame(title, head, body));
}

async function firstSteps() {
  const hasItems = (await request("/catalog", { limit: 1 })).items.length > 0;
  const step = (
    /** @type {"upload" | "stock"} */ name,
    /** @type {string} */ title,
    /** @type {string} */ detail,
    /** @type {HTMLElement} */ control,
  ) => card(title, icon(name), hint(detail), control);
  const steps = [
    may.stock() && step("upload", text.uploadFile(), homeText.uploadStep(), actionLink("/upload", text.uploadFile(), "primary")),
    may.editCatalog() && step("stock", text.addItem(), homeText.addItemStep(), dialogAction("add-item", text.addItem(), openNewItem)),
  ];
  const sample =
    !hasItems && may.administer() && hint(around((command) => homeText.sampleStep({ command }), h("code", {}, "holdfast dev up --sample")));
  return page(homeText.welcome(), { detail: homeText.noStock() }, h("div", { class: "o-columns o-first-steps" }, steps), sample);
}
