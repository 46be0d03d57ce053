// @ts-check
// The optional question under a picked line whose row is nearly empty: how many are left?

import { h } from "../../shared/elements.js";
import { REASONS } from "../../shared/store-reasons.js";
import { notify } from "../../shared/store-toast.js";
import { amount, decimalsOf, unitOf } from "../data/store-amounts.js";
import { hasRole, unitsInStore } from "../data/store-api.js";
import { nameOf, units } from "../data/store-catalog.js";
import { redraw } from "../data/store-copy.js";
import { text } from "../messages/messages-shelves.js";
import { actions, button, notice } from "../store-dom.js";
import { addGap } from "./store-gap-list.js";
import { picked, withCurrentLine } from "./store-picking.js";
import { enterRemainder, remainderOf, saveRemainder } from "./store-remainder.js";

/** A picker sees this many units at a glance. */
const MAX_LEFT = 5;

/**
 * By item, the records just after its pick for the open order.
 * @type {Map<string, import("./store-remainder.js").Remainder & { isAsked: boolean }>}
 */
let offered = new Map();

/** A new map, so that a late undo cannot bring a question into another order. */
export function forgetPickChecks() {
  offered = new Map();
}

/**
 * Called after each pick. It waits for the whole line, because until then the picker may hold units that are not scanned.
 * @type {(caller: import("../data/store-api.js").Caller, orderId: string, item: string) => void}
 */
export function offerPickCheck(caller, orderId, item) {
  offered.delete(item);
  withCurrentLine(orderId, item, (order, line) => {
    if (!hasRole(caller, "floor") || picked(order, line) < Math.max(1, unitsInStore(line))) return;
    const remainder = remainderOf(item);
    offered.set(item, { ...remainder, isAsked: remainder.left <= MAX_LEFT * 10 ** decimalsOf(item) });
  });
}

/** @type {(item: string) => HTMLElement | null} */
export function pickCheck(item) {
  const [questions, remainder] = [offered, offered.get(item)];
  if (!remainder) return null;
  // The worst errors are those where only the picker can see that the row is nearly empty.
  if (!remainder.isAsked) {
    const ask = () => {
      remainder.isAsked = true;
      redraw();
    };
    return h(
      "div",
      { class: "s-remainder", "data-key": "few-left" },
      actions(button(text.fewLeft(), ask, { class: "s-secondary", "data-action": "few-left" })),
    );
  }
  const check = {
    remainder,
    reason: REASONS.PICK_CHECK,
    close() {
      questions.delete(item);
      redraw();
    },
    reopen() {
      if (!questions.has(item)) questions.set(item, remainder);
      redraw();
    },
  };
  const listAsGap = () => {
    addGap(remainder);
    check.close();
    notify(text.listedUnderCount({ name: nameOf(item) }), "good");
  };
  const expected = Math.max(0, remainder.left);
  const answers = unitOf(item) ? [...new Set([0, expected])] : [...Array(MAX_LEFT + 1).keys()];
  /** @param {number} qty */
  const answer = (qty) =>
    button(amount(qty, item), () => saveRemainder(check, qty), {
      class: qty === expected ? undefined : "s-secondary",
      "data-action": `left-${qty}`,
      "aria-label": text.answer({ goods: units(qty, item) }),
    });
  return h(
    "div",
    { class: "s-remainder", role: "group", "aria-label": `${text.whatIsLeft()}: ${nameOf(item)}`, "data-key": "pick-check" },
    h("p", {}, h("strong", {}, text.howManyLeft()), " ", h("small", {}, text.checkHint({ qty: amount(expected, item) }))),
    h("div", { class: "s-answers" }, answers.map(answer)),
    actions(
      expected > 0 && button(text.shelfIsEmpty(), listAsGap, { class: "s-secondary", "data-action": "left-later" }),
      button(text.otherAmount(), () => enterRemainder({ ...check, remainder: remainderOf(item) }), {
        class: "s-secondary",
        "data-action": "left-other",
      }),
    ),
    remainderOf(item).left !== remainder.left && notice(text.movedSincePick()),
  );
}
