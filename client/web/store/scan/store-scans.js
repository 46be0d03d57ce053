// @ts-check
// Decides what a code stands for, and passes it to the screen on which it was scanned or opens its own.

import { hasUncertainQuantity } from "../../shared/gs1-separators.js";
import { text as errors } from "../../shared/messages/messages-errors.js";
import { text as viewText } from "../../shared/messages/messages-view.js";
import { beep, rejectScan } from "../../shared/store-toast.js";
import { unitOf } from "../data/store-amounts.js";
import { findRevokedOrder } from "../data/store-api.js";
import { isKit, matchInCluster, matchInCopy } from "../data/store-catalog.js";
import { now } from "../data/store-clock.js";
import { isOnline } from "../data/store-connection.js";
import { copy, redraw } from "../data/store-copy.js";
import { rereadStopsSoon } from "../data/store-rereads.js";
import { catchUp } from "../data/store-sync.js";
import { text } from "../messages/messages-sheet.js";
import { deliveryWithCode } from "../screens/store-deliveries.js";
import { ordersWithCode } from "../screens/store-pick.js";
import { requestWithCode } from "../screens/store-sending.js";
import { address, navigate, openItem } from "../store-route.js";
import { lotText, stopText } from "../store-warnings.js";
import { scanIntoSheet, warnInSheet } from "../tasks/store-sheet.js";

/**
 * `current` returns what is on screen. `showMatches` searches for a code that stands for nothing.
 * @typedef {{ current: () => { screen: import("../store-route.js").Screen, context: import("../store-route.js").Context },
 *   showMatches: (text: string) => void }} Host
 * @typedef {{ code: string, isScan: boolean, at: string }} Input
 */

/**
 * The place of the order, delivery or request that has this number.
 * @type {(code: string) => Partial<import("../store-route.js").Route> | null}
 */
function recordWith(code) {
  const [store, orders] = [copy.store, ordersWithCode(code)];
  if (orders.length > 0) return orders.length === 1 ? { store, tab: "pick", order: orders[0].orderId } : { store, tab: "pick", q: code };
  return deliveryWithCode(code) ?? requestWithCode(code);
}

/** @type {(match: import("../data/store-catalog.js").Match) => number} The plain code or name of a weighed item does not mean one gram. */
const unitsIn = ({ itemId, qty }) => (qty === 1 && unitOf(itemId) ? 0 : qty);

/**
 * Gives a scan to a task, which shows the warning for a stopped item beside that item. A kit is in no task, so it gets a message.
 * @type {(screen: import("../store-route.js").Screen, context: import("../store-route.js").Context,
 *   scan: import("../store-route.js").Scan) => void}
 */
export function scanInto(screen, context, scan) {
  const warning = stopText(scan.itemId);
  screen.scan?.(context, { ...scan, qty: unitsIn(scan) });
  if (warning && isKit(scan.itemId)) rejectScan(warning);
  else if (warning) beep("bad");
  const offSale = lotText(scan.itemId, scan.label);
  if (offSale && !warnInSheet(offSale)) rejectScan(offSale);
}

export class Scans {
  /** @type {Input[]} The first is being looked up in the cluster. The others were scanned since, and keep their order. */
  #queue = [];

  /** @param {Host} host */
  constructor(host) {
    this.host = host;
  }

  /** While a code is looked up, the view shows it in place of the screen, whose buttons belong to something else. */
  get lookingUp() {
    return this.#queue[0]?.code ?? null;
  }

  /** @type {(code: string, isScan: boolean) => void} */
  add(code, isScan) {
    if (scanIntoSheet(code)) return;
    // Where a scan only opens something, the latest one wins. In a task, each one counts.
    if (!this.host.current().screen.scan) this.#queue = [];
    this.#queue.push({ code, isScan, at: now() });
    if (this.#queue.length === 1) this.#work(this.#queue);
  }

  /** Called when the user goes elsewhere. */
  abandon() {
    const lost = this.host.current().screen.scan ? this.#queue.filter(({ isScan }) => isScan) : [];
    if (lost.length > 0) rejectScan(text.scansAbandoned({ codes: lost.map(({ code }) => code).join(", ") }));
    this.#queue = [];
  }

  /** @param {Input[]} queue */
  async #work(queue) {
    while (queue.length > 0) {
      const [input] = queue;
      let match = matchInCopy(input.code);
      let isChecked = false;
      let revoked = null;
      if (!match && !recordWith(input.code) && isOnline()) {
        redraw();
        const lists = catchUp().then(
          () => true,
          () => false,
        );
        const [item] = await Promise.allSettled([matchInCluster(input.code)]);
        match = item.status === "fulfilled" ? item.value : null;
        // An item opens without the lists, which a first load brings last.
        isChecked = match !== null || ((await lists) && item.status === "fulfilled");
        if (!match && !recordWith(input.code)) revoked = await findRevokedOrder(copy.store, input.code).catch(() => null);
        if (queue !== this.#queue) return;
      }
      // Opening a screen must not abandon the scans that were meant for it.
      this.#queue = [];
      queue.shift();
      this.#deliver(input, match, isChecked, revoked?.orderId);
      this.#queue = queue;
      redraw();
    }
  }

  /** @type {(input: Input, found: import("../data/store-catalog.js").Match | null, isChecked: boolean, revokedOrder?: string) => void} */
  #deliver({ code, isScan, at }, found, isChecked, revokedOrder) {
    const { screen, context } = this.host.current();
    if (scanIntoSheet(code)) return;
    if (document.querySelector("dialog[open]")) return rejectScan(text.scanIgnored());
    if ((found || !recordWith(code)) && hasUncertainQuantity(code, found && unitOf(found.itemId))) {
      if (screen.scan) screen.deselect?.();
      else if (found) navigate(address({ store: copy.store, item: found.itemId }));
      else this.host.showMatches(code);
      return rejectScan(viewText.uncertainQuantity());
    }
    // The stream does not signal a recall that blocks nothing in this store, or its end.
    if (found?.label?.lot) rereadStopsSoon();
    if (found && screen.scan) return scanInto(screen, context, { ...found, at });
    if (found && (stopText(found.itemId) || lotText(found.itemId, found.label))) beep("bad");
    if (found) return openItem({ ...found, qty: unitsIn(found) });
    const record = recordWith(code);
    if (record) return navigate(address(record));
    if (revokedOrder) {
      navigate(address({ store: copy.store, tab: "pick", order: revokedOrder }));
      return rejectScan(errors.paymentRevoked());
    }
    // A number that is entered next must not go to the item that was scanned before.
    if (isScan && screen.scan) screen.deselect?.();
    else this.host.showMatches(code);
    if (isScan) rejectScan(isChecked ? text.unknownCode({ code }) : text.unknownOffline({ code }));
  }
}
