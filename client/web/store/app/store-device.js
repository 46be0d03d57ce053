// @ts-check
// What the page shows about the device itself: who is using it, its conflicts, and whether its storage is safe.

import { h, s } from "../../shared/elements.js";
import { redraw } from "../data/store-copy.js";
import { conflicts } from "../data/store-outbox.js";
import { SHIFT_HOURS, staffName, startShift } from "../data/store-staff.js";
import { text } from "../messages/messages-device.js";
import { button, linkButton, userText } from "../store-dom.js";
import { textField } from "../tasks/store-fields.js";
import { openSheet } from "../tasks/store-sheet.js";
import { mayBeEvicted } from "./store-install.js";

const PERSON = "M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM4 21a8 6 0 0 1 16 0";

function askForName() {
  function form() {
    const name = textField({ name: "staff", label: text.yourName(), value: staffName() });
    const [write, done] = [() => (name.read(), null), () => startShift(name.read())];
    return { body: [name.element, h("p", { class: "s-hint" }, text.nameHint({ hours: SHIFT_HOURS }))], write, done };
  }
  openSheet({ title: text.whoIsWorking(), subject: text.thisDevice(), submit: text.save(), form });
}

/** The header's button for the staff name. */
export function staffButton() {
  const [element, name] = [button("", askForName, { class: "s-staff", id: "store-staff" }), userText("")];
  element.append(s("svg", { class: "s-icon", viewBox: "0 0 24 24", "aria-hidden": "true" }, s("path", { d: PERSON })), name);
  function update() {
    name.textContent = staffName() || text.name();
    element.setAttribute("aria-label", `${text.yourName()} ${staffName()}`.trim());
  }
  update();
  document.addEventListener("store-changed", update);
  addEventListener("storage", redraw);
  return element;
}

/**
 * The warning about storage can last for good, so it stays off the screens of tasks.
 * @param {import("../store-route.js").Route} route
 */
export function deviceBanners({ store, tab, item, q }) {
  const count = tab === "pending" ? 0 : conflicts().length;
  const look = linkButton(text.look(), { store, tab: "pending" }, { class: "s-secondary" });
  const hasSpace = !item && !q && ["stock", "pending"].includes(tab);
  return [
    count > 0 && h("div", { class: "s-banner", "data-key": "conflicts" }, h("p", {}, text.conflictCount({ count })), look),
    hasSpace &&
      mayBeEvicted() &&
      h("p", { class: "aside s-storage", "data-key": "storage" }, isSecureContext ? text.notPersistent() : text.notPersistentOverHttp()),
  ];
}
