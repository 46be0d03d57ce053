// @ts-check
// What the home page shows until the chain has stock: the steps that open it, as far as the viewer may take them.

import { badge } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { around } from "../../../shared/locale.js";
import { isDevice, readKeys } from "../../data/api-keys.js";
import { chainZone } from "../../data/chain-zone.js";
import { may } from "../../data/viewer.js";
import { text as homeText } from "../../messages/messages-office-attention.js";
import { text as month } from "../../messages/messages-office-month.js";
import { text as trading } from "../../messages/messages-office-trading.js";
import { text as common } from "../../messages/messages-office.js";
import { text as access } from "../../messages/setup/messages-office-access.js";
import { text } from "../../messages/setup/messages-office-settings.js";
import { dialogAction } from "../../parts/forms.js";
import { actionLink, banner, hint, page } from "../../parts/layout.js";
import { zoneAction } from "../../parts/zone-form.js";
import { openNewItem } from "../catalog/item-forms.js";
import { openNewStore } from "../catalog/store-forms.js";

/** @typedef {{ title: string, detail: string, controls: (HTMLElement | false)[], isDone?: boolean }} Step */

/** @type {(hasStores: boolean) => (Step | false)[]} */
const openingSteps = (hasStores) => [
  may.administer() && {
    title: [month.timeZone(), chainZone()].filter(Boolean).join(": "),
    detail: month.zoneExplained(),
    isDone: chainZone() !== null,
    controls: [zoneAction()],
  },
  may.editCatalog() && {
    title: text.storesStep(),
    detail: text.storesStepDetail(),
    isDone: hasStores,
    controls: [
      dialogAction("add-store", trading.addStore(), openNewStore, hasStores ? "secondary" : "primary"),
      actionLink("/upload/stores", text.uploadStores()),
    ],
  },
  may.stock() && {
    title: text.stockStep(),
    detail: homeText.uploadStep(),
    controls: [
      actionLink("/upload", common.uploadFile(), hasStores ? "primary" : "secondary"),
      may.editCatalog() && dialogAction("add-item", common.addItem(), openNewItem),
    ],
  },
  may.manageKeys() && {
    title: text.accessStep(),
    detail: text.accessStepDetail(),
    controls: [actionLink("/settings/devices", access.devices()), actionLink("/settings/keys", access.keys())],
  },
  may.editCatalog() && {
    title: text.settingsStep(),
    detail: text.settingsStepDetail(),
    controls: [actionLink("/settings", text.settings())],
  },
];

/** @type {(step: Step, position: number) => HTMLElement} */
const stepCard = ({ title, detail, controls, isDone }, position) =>
  h(
    "li",
    { class: "o-card" },
    h("div", { class: "o-title" }, h("h2", {}, `${position + 1}. ${title}`), isDone && badge(text.done(), "good")),
    hint(detail),
    h("div", { class: "o-actions" }, controls),
  );

/** @type {(hasStores: boolean, health: HTMLElement) => import("../../app/router.js").Page} */
export function firstSteps(hasStores, health) {
  const cards = openingSteps(hasStores)
    .filter((step) => step !== false)
    .map(stepCard);
  const sample = around((command) => homeText.sampleStep({ command }), h("code", {}, "holdfast dev up --sample"));
  return page(
    homeText.welcome(),
    { detail: homeText.noStock() },
    cards.length > 0 ? h("ol", { class: "o-columns o-first-steps" }, cards) : hint(text.askForStock()),
    health,
    !hasStores && may.administer() && hint(sample),
  );
}

/** The step that follows the opening stock, until a device is enrolled. It reads all keys, so it is only for a small chain. */
export async function devicesReminder() {
  if (!may.manageKeys() || (await readKeys()).some(isDevice)) return null;
  return banner("good", text.nextStepDevices(), actionLink("/settings/devices", access.devices()));
}

/** For a chain that has skipped that step, or is older than it. */
export const zoneReminder = () => may.administer() && !chainZone() && banner("warn", month.noZone(), zoneAction());
