// @ts-check
// Runs the planner, and lets the viewer accept some of its suggestions. Nothing changes until then.

import { badge } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { localDate } from "../../../shared/time-zone.js";
import { RequestError } from "../../../shared/transport.js";
import { loadItems, nameOf } from "../../data/catalog.js";
import { failureText } from "../../data/failures.js";
import { runJob } from "../../data/jobs.js";
import { chainSize, storeName } from "../../data/stores.js";
import { requiredStore, seesChain } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text } from "../../messages/messages-office-insight.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, field, input, storeInput } from "../../parts/fields.js";
import { openDialog } from "../../parts/forms.js";
import { failureDetails } from "../../parts/english.js";
import { action, banner, card, page, tabs } from "../../parts/layout.js";
import { link } from "../../parts/links.js";
import { progressBar } from "../../parts/progress.js";
import { itemColumns, storeColumn } from "../../parts/table.js";
import { documentUrl } from "../goods/transfer-records.js";
import { planKinds } from "./plan-kinds.js";
import { supplierList } from "./plan-suppliers.js";

/** @typedef {import("./plan-kinds.js").Suggestion} Suggestion */
/**
 * @typedef {object} Plan
 * @property {Suggestion[]} lines
 * @property {number} unlistedLines
 * @property {{ closedStores: string[], stoppedItems: string[] }} leftOut
 * @property {string[]} [pausedStores]
 * @property {import("./plan-suppliers.js").SupplierTotal[]} [suppliers]
 */

/** An older plan describes stock that has moved on, and cannot be accepted. */
const PLAN_LIFETIME_MINUTES = 30;
const PAGE_SIZE = 100;
/** A plan takes one of the server's few job slots, so the screen starts one by itself only where that is brief. */
const MOST_ROWS_PLANNED_AT_ONCE = 10_000;
/** A note names this many stores or items, and counts the rest. */
const MOST_NAMED = 10;

/** @param {Plan} plan */
async function omissions({ leftOut: { closedStores, stoppedItems }, pausedStores = [] }) {
  await loadItems(stoppedItems.slice(0, MOST_NAMED));
  /** @type {(message: (values: { names: string }) => string, ids: string[], name: (id: string) => string) => string[]} */
  function note(message, ids, name) {
    const [names, count] = [ids.slice(0, MOST_NAMED).map(name).join(", "), ids.length - MOST_NAMED];
    return ids.length === 0 ? [] : [message({ names: count > 0 ? text.andOthers({ names, count }) : names })];
  }
  return [
    ...note(text.leftOutStores, closedStores, storeName),
    ...note(text.leftOutItems, stoppedItems, nameOf),
    ...note(text.pausedStores, pausedStores, storeName),
  ];
}

/** @type {(kind: import("./plan-kinds.js").PlanKind, lines: Suggestion[], notes: string[]) => Promise<HTMLElement>} */
async function suggestions(kind, lines, notes) {
  const plannedAt = Date.now();
  /** @type {Map<Suggestion, { box: HTMLInputElement, result: HTMLElement }>} The lines that are shown, and can still be accepted. */
  const open = new Map();
  const selected = () => [...open].flatMap(([line, { box }]) => (box.checked ? [line] : []));
  // A search takes the other lines out of the document.
  const isAllSelected = () => selected().length > 0 && [...open.values()].every(({ box }) => box.checked || !box.isConnected);
  const confirm = action("accept", "", accept, "primary");
  const all = action("select-all", text.selectAll(), () => {
    const isClearing = isAllSelected();
    for (const { box } of open.values()) box.checked = !isClearing && (box.checked || box.isConnected);
    update();
  });
  function update() {
    const count = selected().length;
    [confirm.textContent, confirm.disabled] = [count > 0 ? text.acceptCount({ count }) : text.accept(), count === 0];
    all.textContent = isAllSelected() ? text.selectNone() : text.selectAll();
  }

  /** @param {Suggestion} line */
  function selector(line) {
    if (!kind.mayAccept(line)) return null;
    const [box, result] = [
      input("line", { type: "checkbox", "aria-label": `${nameOf(line.itemId)}, ${line.storeId}`, onchange: update }),
      h("span"),
    ];
    open.set(line, { box, result });
    return h("span", { class: "o-selector" }, box, result);
  }

  function accept() {
    const chosen = selected();
    const { content, accept: write } = kind.confirmation(chosen, localDate(plannedAt));
    /** @param {import("../../parts/forms.js").Attempt} attempt */
    async function act(attempt) {
      if (!attempt.isRetry && Date.now() - plannedAt > PLAN_LIFETIME_MINUTES * 60_000)
        throw new InputError(text.planIsOld({ minutes: PLAN_LIFETIME_MINUTES }));
      const outcomes = await write(attempt);
      outcomes.forEach(({ isDone, message, transferId }, position) => {
        const entry = open.get(chosen[position]);
        entry?.result.replaceChildren(isDone ? badge(message, "good") : h("small", { "data-state": "bad" }, message));
        if (transferId) entry?.result.append(h("small", { class: "o-below" }, link(documentUrl(transferId), common.document())));
        if (entry) Object.assign(entry.box, { checked: false, hidden: isDone });
        if (isDone) open.delete(chosen[position]);
      });
      update();
      const failed = outcomes.filter(({ isDone }) => !isDone).length;
      const earlier = outcomes.filter(({ wasDone }) => wasDone).length;
      return {
        message:
          text.acceptedCount({ count: outcomes.filter(({ isDone, wasDone }) => isDone && !wasDone).length }) +
          (earlier > 0 ? ` ${text.earlierCount({ count: earlier })}` : "") +
          (failed > 0 ? ` ${text.refusedCount({ count: failed })}` : ""),
        keepsScreen: true,
      };
    }
    openDialog(text.acceptCount({ count: chosen.length }), { content, submit: text.accept(), act }, { refreshes: false });
  }

  const mayAccept = lines.some(kind.mayAccept);
  const list = await listCard({
    name: kind.name,
    title: text.suggestionCount({ count: lines.length }),
    about: notes.join(" ") || undefined,
    source: lines,
    items: ({ itemId }) => [itemId],
    pageSize: PAGE_SIZE,
    actions: mayAccept ? [all, confirm] : undefined,
    empty: text.noSuggestions(),
    columns: [
      mayAccept && { title: text.accept(), show: selector },
      ...itemColumns(
        (/** @type {Suggestion} */ line) => line.itemId,
        (line) => line.storeId,
      ),
      storeColumn((/** @type {Suggestion} */ line) => line.storeId),
      ...kind.columns,
    ],
  });
  update();
  list.addEventListener("list-change", update);
  return list;
}

/** @type {import("../../app/router.js").Screen} */
export async function planScreen({ ids: [name = "replenishment"], query, signal }) {
  const kinds = planKinds();
  const kind = kinds.find((known) => known.name === name);
  if (!kind) throw new RequestError(404);
  const [store, options] = [
    await storeInput("store", { chosen: requiredStore(query), none: seesChain() ? common.allStores() : undefined }),
    kind.options(),
  ];
  const [start, result] = [h("button", { "data-action": "plan" }, text.makePlan()), h("div", { class: "o-stack", id: "plan-result" })];
  const form = h("form", { class: "o-filters" }, field(common.store(), store.element), options.elements, start);
  const plan = async () => {
    const progress = progressBar();
    [start.disabled, result.ariaBusy] = [true, "true"];
    result.replaceChildren(card(text.planning(), progress.element));
    try {
      /** @type {Plan} */
      const report = await runJob(kind.name, { store: await store.read(), ...options.read() }, { ...progress, signal });
      const total = kind.changes?.(report) ?? report.lines.length + report.unlistedLines;
      const unlisted = total > report.lines.length ? [text.unlisted({ count: total - report.lines.length })] : [];
      result.replaceChildren(
        await suggestions(kind, report.lines.slice(0, total), [...(await omissions(report)), ...unlisted]),
        ...(report.suppliers?.length ? [await supplierList(report.suppliers)] : []),
      );
    } catch (error) {
      result.replaceChildren(Object.assign(banner("bad", failureText(error), failureDetails(error)), { role: "alert" }));
    }
    [start.disabled, result.ariaBusy] = [false, null];
  };
  form.addEventListener("submit", async (/** @type {Event} */ event) => {
    event.preventDefault();
    await plan();
    // On a phone, the options fill half of the window.
    if (matchMedia("(width < 48rem)").matches) result.scrollIntoView();
  });
  const { rows } = await chainSize();
  if (rows > 0 && rows <= MOST_ROWS_PLANNED_AT_ONCE) void plan();
  return page(
    common.planning(),
    { detail: kind.about },
    tabs(kinds.map((one) => [`/plan/${one.name}`, one.title, one === kind])),
    form,
    result,
  );
}
