// @ts-check
// One lot: its recall, the stores that have had it, and the orders that may have had it.

import { badge, userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { canBeId } from "../../../shared/ids.js";
import { dateTime, number } from "../../../shared/locale.js";
import { amount, loadItems, nameOf } from "../../data/catalog.js";
import { at, request, write } from "../../data/client.js";
import { lotsOf } from "../../data/lot-sources.js";
import { may } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text as catalog } from "../../messages/messages-office-catalog.js";
import { text as goods } from "../../messages/messages-office-goods.js";
import { lotStatuses, text } from "../../messages/messages-office-lots.js";
import { text as trading } from "../../messages/messages-office-trading.js";
import { text as common } from "../../messages/messages-office.js";
import { actorName, loadAuthors } from "../../parts/authors.js";
import { InputError, checkbox, choice, field, input, optional } from "../../parts/fields.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { banner, figures, page } from "../../parts/layout.js";
import { itemUrl } from "../../parts/links.js";
import { balanceColumn, expiryColumn, leftColumns, lotUrl } from "../../parts/lot-columns.js";
import { quantityColumn, timeColumn } from "../../parts/table.js";
import { orderLists, stopBanner } from "../catalog/stop-sale.js";
import { lotCodeInput } from "../stock/lot-inputs.js";

/** @typedef {import("../../../shared/api-types.d.ts").LotTrace} LotTrace */
/** @typedef {import("../../../shared/api-types.d.ts").LotStay & { itemId: string }} Stay */

/** The codes of this many of the stores' lots are suggested. */
const SUGGESTED_LOTS = 2000;

/** @type {(item: string, lot: string) => Promise<LotTrace>} */
const traceOf = (item, lot) => request(at`/catalog/${item}/lots/${lot}`);

/** @type {(item: string, named?: string) => Promise<void>} */
async function openRecall(item, named = "") {
  const known = await lotsOf(null, { itemId: item })(undefined, SUGGESTED_LOTS).catch(() => null);
  const code = lotCodeInput(known?.records ?? [], { value: named, required: true });
  const reason = input("reason", { required: true, maxlength: 120, spellcheck: "true" });
  const confirmed = checkbox("unknown-lot");
  const confirmation = Object.assign(choice(confirmed, text.recallAnyway()), { hidden: true });
  code.control.addEventListener("input", () => ([confirmed.checked, confirmation.hidden] = [false, true]));
  openDialog(text.recallOf({ item: nameOf(item) }), {
    content: [
      h("p", {}, text.recallExplained()),
      field(text.lot(), code.element),
      field(common.reason(), reason, trading.reasonHint()),
      confirmation,
    ],
    submit: text.recall(),
    isDangerous: true,
    async act({ key }) {
      const lot = code.read() ?? "";
      if (!canBeId(lot)) throw new InputError(text.badCode(), code.control);
      if (!optional(reason)) throw new InputError(trading.reasonNeeded(), reason);
      const isUnknown = (await traceOf(item, lot)).stores.length === 0;
      confirmation.hidden = !isUnknown;
      if (isUnknown && !confirmed.checked) throw new InputError(text.neverHad({ lot }), code.control);
      await write(key, "PUT", at`/catalog/${item}/lots/${lot}/stop-sale`, { reason: optional(reason) });
      return { message: text.recalled(), url: lotUrl(item, lot) };
    },
  });
}

/** @type {(item: string, lot: string) => void} */
const openEnd = (item, lot) =>
  openDialog(text.endRecall(), {
    content: [h("p", {}, text.endExplained({ lot }))],
    submit: text.endRecall(),
    isDangerous: true,
    async act({ key }) {
      await write(key, "DELETE", at`/catalog/${item}/lots/${lot}/stop-sale`, {});
      return { message: text.ended() };
    },
  });

/** @type {(item: string, lot?: string) => HTMLElement | false} */
export const recallAction = (item, lot) =>
  may.editCatalog() && dialogAction("recall-lot", lot ? text.recall() : text.recallALot(), () => openRecall(item, lot));

/** @param {NonNullable<LotTrace["stopSale"]>} stop */
async function recallNotice({ since, by, reason }) {
  await loadAuthors([{ actor: by }]);
  const heading = h("strong", {}, text.recalledSince({ time: dateTime(since) }));
  return banner("bad", h("p", {}, heading, by && [" · ", userText(actorName(by))]), h("p", {}, userText(reason)));
}

/** @type {(stays: Stay[], isRecalled: boolean) => HTMLElement} */
function totals(stays, isRecalled) {
  /** @param {"receivedQty" | "likelyQty" | "maxQty" | "blockedQty" | "writtenOffQty"} name */
  const sum = (name) =>
    amount(
      stays.reduce((total, stay) => total + stay[name], 0),
      stays[0].itemId,
    );
  const toCheck = new Set(stays.filter(({ blockedQty }) => blockedQty > 0).map(({ storeId }) => storeId)).size;
  return figures([
    isRecalled && [text.storesToCheck(), number(toCheck), toCheck > 0 && "warn"],
    [goods.received(), sum("receivedQty")],
    [text.likely(), sum("likelyQty")],
    [catalog.blocked(), sum("blockedQty")],
    [text.writtenOff(), sum("writtenOffQty")],
  ]);
}

/** @type {(trace: LotTrace, stays: Stay[]) => Promise<HTMLElement>} */
function stayList({ itemId, lot, stopSale }, stays) {
  const isToCheck = (/** @type {Stay} */ { blockedQty }) => Boolean(stopSale) && blockedQty > 0;
  /** @type {(title: string, name: keyof Stay & `${string}Qty`) => import("../../parts/table.js").Column<Stay>} */
  const flowColumn = (title, name) => ({
    ...quantityColumn(title, (/** @type {Stay} */ stay) => stay[name]),
    isHidden: !stays.some((stay) => stay[name] > 0),
  });
  return listCard({
    name: "lot-stores",
    title: text.whereItWent(),
    about: text.staysExplained(),
    source: stays.toSorted((one, other) => Number(isToCheck(other)) - Number(isToCheck(one))),
    subject: () => [itemId, lot],
    columns: [
      balanceColumn(itemId),
      {
        title: common.status(),
        value: (stay) => [isToCheck(stay) && text.toCheck(), stay.byDate && text.byDate()].filter(Boolean).join("; "),
        show: (stay) =>
          h("span", { class: "o-badges" }, isToCheck(stay) && badge(text.toCheck(), "warn"), stay.byDate && badge(text.byDate())),
      },
      expiryColumn(),
      {
        ...timeColumn(text.arrived(), (/** @type {Stay} */ { from }) => from),
        show: ({ from, reference }) => [
          h("time", { datetime: from }, dateTime(from)),
          reference ? h("small", { class: "o-below" }, userText(reference)) : null,
        ],
      },
      { title: common.reference(), value: ({ reference }) => reference, isHidden: true },
      { ...timeColumn(text.goneBy(), (/** @type {Stay} */ { until }) => until), isHidden: !stays.some(({ until }) => until) },
      quantityColumn(goods.received(), (/** @type {Stay} */ stay) => stay.receivedQty),
      flowColumn(text.fromStores(), "transferredInQty"),
      flowColumn(text.toStores(), "transferredOutQty"),
      flowColumn(text.sold(), "soldQty"),
      flowColumn(text.writtenOff(), "writtenOffQty"),
      ...leftColumns(),
    ],
  });
}

/** @type {import("../../app/router.js").Screen} */
export async function lotScreen({ ids: [named, code], query }) {
  const trace = await traceOf(named, code);
  const { itemId, lot, stopSale, ledgerStartsAt } = trace;
  await loadItems([itemId]);
  const stays = trace.stores.map((stay) => ({ ...stay, itemId }));
  const [notice, itemNotice, stores, orders] = await Promise.all([
    stopSale && recallNotice(stopSale),
    stopBanner(itemId),
    stays.length > 0 && stayList(trace, stays),
    stays.length > 0 ? orderLists(itemId, query, lot) : [],
  ]);
  const end = may.editCatalog() && dialogAction("end-recall", text.endRecall(), () => openEnd(itemId, lot));
  return page(
    text.lotOf({ lot, item: nameOf(itemId) }),
    {
      back: [itemUrl(itemId), nameOf(itemId)],
      badges: [stopSale && badge(lotStatuses.RECALLED(), "bad")],
      actions: [stopSale ? end : recallAction(itemId, lot)],
    },
    notice,
    itemNotice,
    ledgerStartsAt ? banner("warn", text.earlierArchived({ time: dateTime(ledgerStartsAt) })) : null,
    stays.length > 0 ? totals(stays, Boolean(stopSale)) : banner("warn", text.neverHad({ lot })),
    stores,
    ...orders,
  );
}
