// @ts-check
// An item's launch on its page: the start time and the limit per customer, and the dialogs that set and end them.

import { h } from "../../../shared/elements.js";
import { dateTime, number } from "../../../shared/locale.js";
import { instantOf, localTime, pageZone } from "../../../shared/time-zone.js";
import { amount, nameOf } from "../../data/catalog.js";
import { at, request, writeOver } from "../../data/client.js";
import { may, seesChain, viewer } from "../../data/viewer.js";
import { launchText as text, text as trading } from "../../messages/messages-office-trading.js";
import { InputError, field, input, optional, quantityInput } from "../../parts/fields.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { card, facts, hint } from "../../parts/layout.js";

/** @typedef {import("../../../shared/api-types.d.ts").CatalogItem} CatalogItem */

const zoneHint = () => hint(trading.timesIn({ zone: pageZone() }));

/** @param {CatalogItem} entry */
function openSet({ itemId, launch }) {
  const shownStart = launch?.startsAt ? localTime(launch.startsAt).slice(0, 16) : "";
  const start = input("starts-at", { type: "datetime-local", value: shownStart });
  const limit = quantityInput(itemId, launch?.limitPerOwner ?? null, text.limit());
  limit.control.required = false;

  function readStart() {
    // The field has no seconds, so an unchanged one must not move the start.
    if (start.value === shownStart) return launch?.startsAt;
    if (!start.value) return undefined;
    if (instantOf(start.value) <= new Date()) throw new InputError(text.startInPast(), start);
    return instantOf(start.value).toISOString();
  }
  openDialog(text.launchOf({ item: nameOf(itemId) }), {
    content: [
      h("p", {}, text.explained()),
      h("div", { class: "o-pair" }, field(text.start(), start, text.startHint()), field(text.limit(), limit.element, text.limitHint())),
      zoneHint(),
    ],
    submit: text.save(),
    async act(attempt) {
      const body = { startsAt: readStart(), limitPerOwner: optional(limit.control) && limit.read() };
      if (!body.startsAt && !body.limitPerOwner) throw new InputError(text.nothingEntered(), start);
      await writeOver(attempt, at`/catalog/${itemId}/launch`, launch, body);
      return { message: text.saved() };
    },
  });
}

/** @param {CatalogItem} entry */
const openEnd = ({ itemId, launch }) =>
  openDialog(text.end(), {
    content: [h("p", {}, text.endExplained({ item: nameOf(itemId) }))],
    submit: text.end(),
    dismiss: trading.goBack(),
    isDangerous: true,
    async act(attempt) {
      await writeOver(attempt, at`/catalog/${itemId}/launch`, launch);
      return { message: text.ended() };
    },
  });

/** @param {CatalogItem} entry */
const mayChange = ({ mergedInto }) => may.editCatalog() && !mergedInto;

/** @param {CatalogItem} entry An existing launch has its actions in its card. */
export const launchAction = (entry) => mayChange(entry) && !entry.launch && dialogAction("set-launch", text.plan(), () => openSet(entry));

/** @param {CatalogItem} entry */
export async function launchCard(entry) {
  const { itemId, launch } = entry;
  if (!launch) return null;
  /** @type {import("../../../shared/api-types.d.ts").LaunchStatus | null} The number of owners covers every store. */
  const status = seesChain() && !viewer.limitedRoles?.length ? await request(at`/catalog/${itemId}/launch`) : null;
  const { startsAt, limitPerOwner } = launch;
  const hasStarted = status?.started ?? (!startsAt || new Date(startsAt) <= new Date());
  return card(
    text.launch(),
    facts([
      [text.state(), hasStarted ? text.started() : text.notStarted()],
      [text.start(), startsAt && dateTime(startsAt)],
      [text.limit(), limitPerOwner ? amount(limitPerOwner, itemId) : text.noLimit()],
      [text.owners(), status && number(status.owners)],
    ]),
    // A card's own paragraphs count as what has changed when a form is stale.
    Boolean(startsAt) && h("div", {}, zoneHint()),
    mayChange(entry) &&
      h(
        "div",
        { class: "o-actions" },
        dialogAction("set-launch", text.change(), () => openSet(entry)),
        dialogAction("end-launch", text.end(), () => openEnd(entry)),
      ),
  );
}
