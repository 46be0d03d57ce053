// @ts-check
// Choosing a time zone, and setting the chain's.

import { deviceZone } from "../../shared/time-zone.js";
import { chainZone } from "../data/chain-zone.js";
import { request, write } from "../data/client.js";
import { checkUnchanged } from "../data/precondition.js";
import { text } from "../messages/messages-office-month.js";
import { text as common } from "../messages/messages-office.js";
import { field, select } from "./fields.js";
import { dialogAction, openDialog } from "./forms.js";
import { banner, hint } from "./layout.js";

/** @param {string} chosen By default the chain's, or else the browser's as a proposal. */
export const zoneInput = (chosen = chainZone() ?? deviceZone()) =>
  select(
    "zone",
    [...new Set([chosen, "UTC", ...Intl.supportedValuesOf("timeZone")])].map((zone) => [zone, zone]),
    chosen,
  );

function openZoneForm() {
  const [shown, control] = [chainZone(), zoneInput()];
  openDialog(text.timeZone(), {
    content: [hint(text.zoneExplained()), field(text.timeZone(), control), shown && banner("warn", text.zoneChangeWarning())],
    submit: common.save(),
    async act(attempt) {
      await checkUnchanged(attempt, [shown], async () => [(await request("/time-zone")).timeZone]);
      await write(attempt.key, "PUT", "/time-zone", { timeZone: control.value });
      return { message: text.zoneSaved({ zone: control.value }) };
    },
  });
}

export const zoneAction = () => dialogAction("set-zone", chainZone() ? text.changeZone() : text.setZone(), openZoneForm);
