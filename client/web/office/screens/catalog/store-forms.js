// @ts-check
// The dialogs that add, rename, pause, close and reopen a store, and stop monitoring it.

import { h } from "../../../shared/elements.js";
import { canBeId } from "../../../shared/ids.js";
import { instantOf, localTime, pageZone } from "../../../shared/time-zone.js";
import { at, write, writeOver } from "../../data/client.js";
import { checkOnce } from "../../data/precondition.js";
import { allStores, folded, rememberStores, storeName } from "../../data/stores.js";
import { text as catalog } from "../../messages/messages-office-catalog.js";
import { text } from "../../messages/messages-office-trading.js";
import { text as common } from "../../messages/messages-office.js";
import { text as setup } from "../../messages/setup/messages-office-settings.js";
import { InputError, field, input, optional } from "../../parts/fields.js";
import { openDialog } from "../../parts/forms.js";
import { banner, hint } from "../../parts/layout.js";

/** @typedef {import("../../../shared/api-types.d.ts").StoreStatus} StoreStatus */
/** @typedef {import("../../../shared/api-types.d.ts").StoreChange} StoreChange */
/** @typedef {import("../../parts/forms.js").Attempt} Attempt */

/** @type {(attempt: Attempt, shown: Pick<StoreStatus, "storeId" | "version">, change: StoreChange) => Promise<void>} */
const put = async (attempt, shown, change) => rememberStores([await writeOver(attempt, at`/stores/${shown.storeId}`, shown, change)]);

/** @type {(shown: StoreStatus, change: () => StoreChange, message: string) => import("../../parts/forms.js").Form["act"]} */
const changeState = (shown, change, message) => {
  /** @type {StoreChange} A retry sends the same times, even if they have passed since. */
  let body;
  return async (attempt) => {
    if (!attempt.isRetry) body = change();
    await put(attempt, shown, body);
    return { message };
  };
};

export function openNewStore() {
  const [id, name] = [input("id", { required: true }), input("name", { maxlength: 120 })];
  /** @param {Attempt} attempt */
  async function act(attempt) {
    const store = id.value.trim().normalize("NFC");
    if (!canBeId(store)) throw new InputError(catalog.badId(), id);
    // A store that has only rows has no version.
    await checkOnce(attempt, async () => {
      const existing = (await allStores()).find((known) => folded(known) === folded(store));
      if (existing) throw new InputError(text.storeExists({ store: existing }), id);
      return true;
    });
    await put(attempt, { storeId: store }, { name: optional(name) });
    return { message: text.storeAdded(), url: at`/stores/${store}` };
  }
  openDialog(text.addStore(), {
    content: [field(text.storeId(), id, text.storeIdHint()), field(text.nameOptional(), name)],
    submit: text.addStore(),
    act,
  });
}

/** @param {StoreStatus} status */
export function openRename(status) {
  const { storeId, name } = status;
  const control = input("name", { value: name, maxlength: 120 });
  openDialog(text.renameStore({ store: storeName(storeId) }), {
    content: [field(common.name(), control, text.renameHint({ store: storeId }))],
    submit: common.save(),
    async act(attempt) {
      await put(attempt, status, { name: optional(control) ?? null });
      return { message: text.renamed() };
    },
  });
}

/** @param {StoreStatus} status */
export function openPauseStore(status) {
  /** @type {(name: string, time: string | null | undefined) => HTMLInputElement} */
  const timeInput = (name, time) => input(name, { type: "datetime-local", value: time && localTime(time).slice(0, 16) });
  const [from, until] = [timeInput("from", status.pausedFrom), timeInput("until", status.pausedUntil)];
  /** @returns {StoreChange} */
  function change() {
    const [start, end] = [from, until].map(({ value }) => (value ? instantOf(value) : null));
    if (end && start && end <= start) throw new InputError(text.endsBeforeStart(), until);
    if (end && end <= new Date()) throw new InputError(text.endsInPast(), until);
    return { tradingState: "PAUSED", pausedFrom: start?.toISOString(), pausedUntil: end?.toISOString() };
  }
  openDialog(text.pauseStore({ store: storeName(status.storeId) }), {
    content: [
      h("p", {}, text.pauseExplained()),
      h("div", { class: "o-pair" }, field(text.pausedFrom(), from, text.fromHint()), field(text.pausedUntil(), until, text.untilHint())),
      hint(text.timesIn({ zone: pageZone() })),
    ],
    submit: text.pause(),
    dismiss: text.goBack(),
    act: changeState(status, change, text.pauseSaved()),
  });
}

/** @param {StoreStatus} status */
export const openCloseStore = (status) =>
  openDialog(text.closeStore({ store: storeName(status.storeId) }), {
    content: [h("p", {}, text.closeExplained()), banner("warn", text.closeWarning())],
    submit: text.closeAction(),
    dismiss: text.goBack(),
    isDangerous: true,
    act: changeState(status, () => ({ tradingState: "CLOSED" }), text.closed()),
  });

/** @type {(status: StoreStatus, label: string) => void} It also cancels a pause that has yet to begin. */
export const openReopenStore = (status, label) =>
  openDialog(label, {
    content: [h("p", {}, text.reopenExplained({ store: storeName(status.storeId) }))],
    submit: label,
    dismiss: text.goBack(),
    act: changeState(status, () => ({ tradingState: "OPEN" }), text.reopened()),
  });

/** @param {string} store */
export const openStopMonitoring = (store) =>
  openDialog(setup.stopMonitoring(), {
    content: [h("p", {}, setup.stopMonitoringExplained())],
    submit: setup.stopMonitoring(),
    dismiss: text.goBack(),
    async act({ key }) {
      await write(key, "DELETE", at`/stores/${store}/heartbeat`, {});
      return { message: setup.monitoringStopped() };
    },
  });
