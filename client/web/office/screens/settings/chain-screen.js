// @ts-check
// The replicated settings that are business decisions. Capacity and retention are for the operator's CLI.

import { h } from "../../../shared/elements.js";
import { number, parseNumber } from "../../../shared/locale.js";
import { request, write } from "../../data/client.js";
import { may } from "../../data/viewer.js";
import { text as catalog } from "../../messages/messages-office-catalog.js";
import { text as common } from "../../messages/messages-office.js";
import { text } from "../../messages/setup/messages-office-settings.js";
import { InputError, checkbox, choice, field, input, optional } from "../../parts/fields.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { card, hint, sideBySide } from "../../parts/layout.js";
import { settingsPage } from "./settings-page.js";

/** @typedef {{ requireKnownStores?: number, defaultOrderTtlMs?: number, maxTtlMs: number }} ChainSettings */

const MINUTE_MS = 60_000;
/** An operator can set a time that is not a whole number of minutes. */
const MINUTE_DECIMALS = 2;

/** @param {number} ms */
const inMinutes = (ms) =>
  ms % MINUTE_MS === 0 ? number(ms / MINUTE_MS) : number(Math.ceil((ms * 10 ** MINUTE_DECIMALS) / MINUTE_MS), MINUTE_DECIMALS);

/** @type {import("../../app/router.js").Screen} */
export async function chainScreen() {
  /** @type {ChainSettings} */
  const config = await request("/config");
  const ttl = config.defaultOrderTtlMs ? text.minutes({ minutes: inMinutes(config.defaultOrderTtlMs) }) : text.noLimit();
  return settingsPage(
    [may.administer() && dialogAction("edit-chain", catalog.edit(), () => openChainSettings(config), "primary")],
    sideBySide(
      card(text.knownStores(), h("p", {}, config.requireKnownStores ? text.on() : text.off()), hint(text.knownStoresHint())),
      card(text.timeToPay(), h("p", {}, ttl), hint(text.timeToPayHint())),
    ),
  );
}

/** @param {ChainSettings} config */
function openChainSettings({ requireKnownStores, defaultOrderTtlMs, maxTtlMs }) {
  const known = checkbox("known-stores", Boolean(requireKnownStores));
  const ttl = input("minutes", { inputmode: "numeric", value: defaultOrderTtlMs ? inMinutes(defaultOrderTtlMs) : "" });
  function readTtlMs() {
    const minutes = optional(ttl) ? parseNumber(ttl.value) : 0;
    const most = Math.floor(maxTtlMs / MINUTE_MS);
    if (minutes === null || minutes > most) throw new InputError(text.badMinutes({ most }), ttl);
    return minutes * MINUTE_MS;
  }
  openDialog(text.chainSettings(), {
    content: [choice(known, text.knownStores(), text.knownStoresHint()), field(text.timeToPay(), ttl, text.minutesHint())],
    submit: common.save(),
    async act({ key }) {
      // Only edited fields are sent, so that a colleague's change of another stays.
      const changes = {
        ...(known.checked !== known.defaultChecked && { requireKnownStores: Number(known.checked) }),
        ...(ttl.value !== ttl.defaultValue && { defaultOrderTtlMs: readTtlMs() }),
      };
      if (Object.keys(changes).length > 0) await write(key, "PUT", "/config", changes);
      return { message: text.settingsSaved() };
    },
  });
}
