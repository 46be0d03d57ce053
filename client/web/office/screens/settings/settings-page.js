// @ts-check
// The heading and tabs that the screens under Settings share.

import { h } from "../../../shared/elements.js";
import { may, seesChain } from "../../data/viewer.js";
import { text as access } from "../../messages/setup/messages-office-access.js";
import { text } from "../../messages/setup/messages-office-settings.js";
import { page, tabs } from "../../parts/layout.js";

/** @typedef {import("../../../shared/components.js").Child | undefined} Child */

/** @type {(actions: Child[], ...content: Child[]) => import("../../app/router.js").Page} */
export function settingsPage(actions, ...content) {
  /** @type {[path: string, label: string, isShown: boolean][]} */
  const views = [
    ["/settings", text.chain(), true],
    ["/settings/groups", text.groups(), seesChain()],
    ["/settings/scale-labels", text.scaleLabels(), true],
    ["/settings/devices", access.devices(), may.administer()],
    ["/settings/keys", access.keys(), may.administer()],
  ];
  const shown = views.filter(([, , isShown]) => isShown);
  return page(text.settings(), { actions }, tabs(shown.map(([path, label]) => [path, label, path === location.pathname])), ...content);
}

/** @type {(record: string, ...buttons: (HTMLElement | false)[]) => HTMLElement} A screen reader hears which record each button is for. */
export function rowActions(record, ...buttons) {
  for (const control of buttons) if (control) control.ariaLabel = `${control.textContent}: ${record}`;
  return h("div", { class: "o-actions o-row-actions", "data-record": record }, buttons);
}
