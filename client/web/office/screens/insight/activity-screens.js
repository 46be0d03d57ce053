// @ts-check
// The ledger, newest first: all of it, or what one person or device did.

import { h } from "../../../shared/elements.js";
import { url } from "../../../shared/navigation.js";
import { go } from "../../app/router.js";
import { find } from "../../data/client.js";
import { listOf } from "../../data/sources.js";
import { folded, storeName } from "../../data/stores.js";
import { may, requiredStore, seesChain } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text } from "../../messages/messages-office-insight.js";
import { text as common } from "../../messages/messages-office.js";
import { actorName, authorLinks, authorUrl, isAccount, loadAuthors } from "../../parts/authors.js";
import { field, input, storeFilter, textFilter } from "../../parts/fields.js";
import { page } from "../../parts/layout.js";
import { isMovement, labelOf, movementList } from "../../parts/movement-list.js";
import { timeColumn } from "../../parts/table.js";

/** @typedef {import("../../../shared/api-types.d.ts").LedgerRecord} LedgerRecord */

/** The first screen lists the authors of this many of the latest records. */
const RECENT_RECORDS = 300;

/**
 * @type {(query: URLSearchParams, filters?: import("../../data/client.js").Parameters) =>
 *   import("../../data/sources.js").Source<LedgerRecord>}
 */
const ledger = (query, filters) => listOf("/movements", "movements", { storeId: requiredStore(query), ...filters }, "before");

/** @param {URLSearchParams} query */
const ledgerStoreFilter = (query) => storeFilter(requiredStore(query), { isRequired: !seesChain() });

/** @type {import("../../app/router.js").Screen} */
export async function movementsScreen({ query }) {
  const source = ledger(query, { documentNumber: query.get("reference") });
  const filters = [await ledgerStoreFilter(query), textFilter("reference", common.reference(), query)];
  return page(common.movements(), {}, await listCard({ ...movementList(), name: "movements", title: text.newestFirst(), source, filters }));
}

/** @type {(filter: "actor" | "staff", detail: () => string) => import("../../app/router.js").Screen} */
const authorScreen =
  (filter, detail) =>
  async ({ ids: [name], query }) => {
    const list = await listCard({
      ...movementList(),
      name: "activity",
      title: text.newestFirst(),
      about: text.notInLedger(),
      source: ledger(query, { [filter]: name }),
      empty: text.didNothing(),
      filters: [await ledgerStoreFilter(query)],
    });
    return page(filter === "actor" ? actorName(name) : name, { back: ["/activity", common.activity()], detail: detail() }, list);
  };

export const actorScreen = authorScreen("actor", text.aDevice);
export const personScreen = authorScreen("staff", text.aPerson);

/** @returns {Promise<string[]>} Only an administrator may list the keys. */
const keyNames = async () =>
  may.administer() ? ((await find("/keys"))?.keys ?? []).map((/** @type {{ name: string }} */ { name }) => name) : [];

/**
 * The ledger has exact names, and people type roughly.
 * @type {(typed: string, query: URLSearchParams, recent: import("../../parts/authors.js").Authored[]) => Promise<string>}
 */
async function urlOfAuthor(typed, query, recent) {
  const isTyped = (/** @type {string | null | undefined} */ name) => folded(name ?? "") === folded(typed);
  /** @type {(filter: "actor" | "staff") => Promise<import("../../parts/authors.js").Authored | undefined>} */
  const newest = async (filter) =>
    (await find("/movements", { storeId: requiredStore(query), [filter]: typed, before: Number.MAX_SAFE_INTEGER, limit: 1 }))?.movements[0];
  const person = recent.find(({ staff }) => isTyped(staff)) ?? (await newest("staff"));
  const actor =
    !person && ([...recent.map((author) => author.actor), ...(await keyNames())].find(isTyped) ?? (await newest("actor"))?.actor);
  return url(authorUrl(person ?? (actor ? { actor } : { staff: typed })), { store: query.get("store") });
}

/** @type {import("../../app/router.js").Screen} */
export async function activityScreen({ query, signal }) {
  const { records } = await ledger(query)(undefined, RECENT_RECORDS);
  await loadAuthors(records);
  const staffOf = (/** @type {LedgerRecord} */ record) =>
    isAccount(record.actor) ? actorName(record.actor) : (isMovement(record) && record.staff) || null;
  const authored = records
    .map((record) => ({ record, actor: record.actor, staff: staffOf(record) }))
    .filter(({ actor, staff }) => actor || staff);
  const recent = authored.filter(
    (one, position) => authored.findIndex(({ actor, staff }) => actor === one.actor && staff === one.staff) === position,
  );
  const wanted = query.get("who");
  if (wanted) await urlOfAuthor(wanted, query, recent).then((target) => void (signal.aborted || go(target, { replace: true })));

  const suggestions = h("datalist", { id: "authors" });
  const who = input("who", { list: suggestions.id, required: true });
  const suggest = (/** @type {string[]} */ keys) =>
    suggestions.append(
      ...[...new Set([...recent.flatMap(({ actor, staff }) => [staff, actor]), ...keys])].flatMap((value) =>
        value ? [h("option", { value })] : [],
      ),
    );
  who.addEventListener("focus", () => keyNames().then(suggest, () => suggest([])), { once: true });
  const form = h(
    "form",
    { class: "o-filters", "aria-label": text.whoDidWhat() },
    field(text.personOrDevice(), h("span", {}, who, suggestions)),
    h("button", {}, text.show()),
  );
  form.addEventListener("submit", (/** @type {Event} */ event) => {
    event.preventDefault();
    go(url("/activity", { who: who.value.trim(), store: query.get("store") }));
  });
  const list = await listCard({
    name: "authors",
    title: text.recentlyActive(),
    source: recent,
    filters: [await ledgerStoreFilter(query)],
    isDownloadable: false,
    empty: text.noAuthors(),
    columns: [
      { title: common.who(), show: authorLinks },
      { title: text.lastAction(), value: ({ record }) => labelOf(record) },
      {
        title: common.store(),
        value: ({ record }) => (isMovement(record) ? [record.storeId] : record.storeIds)?.map(storeName).join(", "),
      },
      timeColumn(common.when(), ({ record }) => record.at),
    ],
  });
  return page(common.activity(), {}, form, list);
}
