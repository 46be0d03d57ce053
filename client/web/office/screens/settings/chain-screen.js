// @ts-check
// The replicated settings that are business decisions. Capacity and retention are for the operator's CLI.

import { h } from "../../../shared/elements.js";
import { number, parseNumber } from "../../../shared/locale.js";
import { chainZone } from "../../data/chain-zone.js";
import { request, write } from "../../data/client.js";
import { checkUnchanged } from "../../data/precondition.js";
import { may } from "../../data/viewer.js";
import { text as catalog } from "../../messages/messages-office-catalog.js";
import { text as month } from "../../messages/messages-office-month.js";
import { text as common } from "../../messages/messages-office.js";
import { text } from "../../messages/setup/messages-office-settings.js";
import { InputError, checkbox, choice, field, input, optional } from "../../parts/fields.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { card, hint, sideBySide } from "../../parts/layout.js";
import { zoneAction } from "../../parts/zone-form.js";
import { settingsPage } from "./settings-page.js";

/** @typedef {{ requireKnownStores?: number, defaultOrderTtlMs?: number, defaultHoldTtlMs?: number, maxTtlMs: number }} ChainSettings */

const MINUTE_MS = 60_000;
/** An operator can set a time that is not a whole number of minutes. */
const MINUTE_DECIMALS = 2;

/** @param {number} ms */
const inMinutes = (ms) =>
  ms % MINUTE_MS === 0 ? number(ms / MINUTE_MS) : number(Math.ceil((ms * 10 ** MINUTE_DECIMALS) / MINUTE_MS), MINUTE_DECIMALS);

/** @type {{ name: "defaultHoldTtlMs" | "defaultOrderTtlMs", label: () => string, about: () => string }[]} */
const DEADLINES = [
  { name: "defaultHoldTtlMs", label: text.timeToCheckOut, about: text.timeToCheckOutHint },
  { name: "defaultOrderTtlMs", label: text.timeToPay, about: text.timeToPayHint },
];

/** @type {import("../../app/router.js").Screen} */
export async function chainScreen() {
  /** @type {ChainSettings} */
  const config = await request("/config");
  const deadlines = DEADLINES.map(({ name, label, about }) => {
    const ms = config[name];
    return card(label(), h("p", {}, ms ? text.minutes({ minutes: inMinutes(ms) }) : text.noLimit()), hint(about()));
  });
  return settingsPage(
    [
      may.administer() && zoneAction(),
      may.administer() && dialogAction("edit-chain", catalog.edit(), () => openChainSettings(config), "primary"),
    ],
    card(month.timeZone(), h("p", {}, chainZone() ?? month.noZone()), hint(month.zoneExplained())),
    card(text.knownStores(), h("p", {}, config.requireKnownStores ? text.on() : text.off()), hint(text.knownStoresHint())),
    sideBySide(...deadlines),
  );
}

/** @param {ChainSettings} config */
function openChainSettings(config) {
  const known = checkbox("known-stores", Boolean(config.requireKnownStores));
  const deadlines = DEADLINES.map(({ name, label }) => {
    const ms = config[name];
    return { name, label, ttl: input(name, { inputmode: "numeric", value: ms ? inMinutes(ms) : "" }) };
  });
  /** @param {HTMLInputElement} ttl */
  function readTtlMs(ttl) {
    const minutes = optional(ttl) ? parseNumber(ttl.value) : 0;
    const most = Math.floor(config.maxTtlMs / MINUTE_MS);
    if (minutes === null || minutes > most) throw new InputError(text.badMinutes({ most }), ttl);
    return minutes * MINUTE_MS;
  }
  openDialog(text.chainSettings(), {
    content: [
      choice(known, text.knownStores(), text.knownStoresHint()),
      deadlines.map(({ label, ttl }) => field(label(), ttl, text.minutesHint())),
    ],
    submit: common.save(),
    async act(attempt) {
      // Only edited fields are sent, so that a colleague's change of another stays.
      const edited = deadlines.filter(({ ttl }) => ttl.value !== ttl.defaultValue);
      const changes = {
        ...(known.checked !== known.defaultChecked && { requireKnownStores: Number(known.checked) }),
        ...Object.fromEntries(edited.map(({ name, ttl }) => [name, readTtlMs(ttl)])),
      };
      const editedOf = (/** @type {Record<string, unknown>} */ settings) => Object.keys(changes).map((name) => settings[name]);
      await checkUnchanged(attempt, editedOf(config), async () => editedOf(await request("/config")));
      if (Object.keys(changes).length > 0) await write(attempt.key, "PUT", "/config", changes);
      return { message: text.settingsSaved() };
    },
  });
}
