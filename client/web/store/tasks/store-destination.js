// @ts-check
// The field for the store that goods go to. Typing narrows the choice, and only a known store that is not closed is accepted.

import { h } from "../../shared/elements.js";
import { MAX_ID_BYTES } from "../../shared/ids.js";
import { isOnline } from "../data/store-connection.js";
import { changed, copy } from "../data/store-copy.js";
import { nameKey, readDirectory, storeCalled, tradingStateOf } from "../data/store-directory.js";
import { text } from "../messages/messages-goods.js";
import { button, patch, userText } from "../store-dom.js";
import { InvalidInput, textField } from "./store-fields.js";

/** @typedef {import("../data/store-api.js").StoreEntry} StoreEntry */

/** More buttons would push the rest of the sheet off a phone's screen. */
const MAX_CHOICES = 6;

/**
 * The store that was typed, then those that this device has sent goods to, and then the others.
 * @type {(typed: string) => StoreEntry[]}
 */
function choicesFor(typed) {
  const [key, first] = [nameKey(typed), [storeCalled(typed)?.storeId, ...copy.notes.destinations]];
  const rank = (/** @type {StoreEntry} */ { storeId }) => (first.includes(storeId) ? first.indexOf(storeId) : first.length);
  return (copy.directory.stores ?? [])
    .filter(({ storeId, tradingState }) => storeId !== copy.store && tradingState !== "CLOSED")
    .filter(({ storeId, name = "" }) => nameKey(storeId).includes(key) || nameKey(name).includes(key))
    .sort((a, b) => rank(a) - rank(b));
}

export function destinationField() {
  const field = textField({
    name: "to",
    label: text.destination(),
    maxBytes: 2 * MAX_ID_BYTES,
    ifEmpty: text.chooseDestination(),
    ifTooLong: text.noSuchStore(),
  });
  field.input.setAttribute("autocapitalize", "off");
  field.input.placeholder = text.findStore();
  const [choices, more] = [h("div", { class: "s-choices", id: "sheet-stores" }), h("small")];
  field.element.append(choices, more);
  const typed = () => field.input.value.trim().normalize("NFC");

  /** @param {StoreEntry} store */
  function choice(store) {
    const { storeId, name } = store;
    const isUnique = name && storeCalled(name) === store;
    function choose() {
      field.input.value = isUnique ? name : storeId;
      field.input.dispatchEvent(new Event("input", { bubbles: true }));
    }
    const isChosen = store === storeCalled(typed());
    const element = button("", choose, {
      class: isChosen ? undefined : "s-secondary",
      "data-key": storeId,
      "aria-pressed": String(isChosen),
    });
    element.append(userText(isUnique ? name : name ? `${name} (${storeId})` : storeId));
    if (tradingStateOf(store) === "PAUSED") element.append(` · ${text.paused()}`);
    return element;
  }
  function show() {
    const all = choicesFor(typed());
    patch(choices, all.slice(0, MAX_CHOICES).map(choice));
    more.textContent = all.length > MAX_CHOICES ? text.moreStores({ count: all.length - MAX_CHOICES }) : "";
  }
  field.input.addEventListener("input", show);
  show();
  // If the read fails, the stores that the device last knew are offered.
  const refreshed = isOnline() ? readDirectory().then(show, () => {}) : null;

  function read() {
    field.read();
    const store = storeCalled(typed());
    if ((store?.storeId ?? typed()) === copy.store) throw new InvalidInput(text.sameStore(), field.input);
    if (!store && copy.directory.stores) throw new InvalidInput(text.noSuchStore(), field.input);
    if (store?.tradingState === "CLOSED") throw new InvalidInput(text.storeClosed(), field.input);
    return store?.storeId ?? typed();
  }
  return {
    element: field.element,
    read,
    /** A device that has never read the directory takes any id, which `store-shipments` checks before it is sent. */
    async question() {
      if (!copy.directory.stores) await refreshed;
      const store = read();
      return copy.directory.stores ? null : text.storeUnchecked({ store });
    },
    done() {
      copy.notes.destinations = [...new Set([storeCalled(typed())?.storeId ?? typed(), ...copy.notes.destinations])];
      changed("notes");
    },
  };
}
