// @ts-check
// The findings of `holdfast doctor`. The cluster words them in English, so each check has a message here, with the original below it.

import { badge, patch, userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { pollWhileShown } from "../../app/polling.js";
import { request } from "../../data/client.js";
import { failureText } from "../../data/failures.js";
import { seesChain } from "../../data/viewer.js";
import { text as homeText } from "../../messages/messages-office-home.js";
import { checks, text } from "../../messages/setup/messages-office-health.js";
import { hint } from "../../parts/layout.js";
import { link, storeLink } from "../../parts/links.js";

/** @typedef {import("../../../shared/api-types.d.ts").HealthFinding} Finding */

/** Each check asks every member, and many people leave the home page open. */
const POLL_MS = 30_000;

/**
 * The failures, as a card that is hidden without any, and the warnings, folded into one line. Both need access to all stores.
 * @param {AbortSignal} signal
 * @param {string[]} [leftOut] The codes of warnings that the page already shows in other words.
 */
export function healthParts(signal, leftOut = []) {
  const [outage, warnings] = [h("section", { class: "o-card o-outage", role: "alert" }), h("section", { "data-list": "health" })];
  async function update() {
    const contents = await check(leftOut);
    [outage, warnings].forEach((element, position) => {
      const opened = new Set([...element.querySelectorAll("details")].filter(({ open }) => open).map(({ dataset }) => dataset.key));
      patch(element, contents[position]);
      for (const details of element.querySelectorAll("details")) details.open = opened.has(details.dataset.key);
    });
    warnings.removeAttribute("aria-busy");
  }
  if (seesChain()) {
    warnings.setAttribute("aria-busy", "true");
    void update().then(() => pollWhileShown(signal, POLL_MS, update));
  }
  return { outage, warnings };
}

/** @param {AbortSignal} signal */
export const healthCard = async (signal) => h("div", { class: "o-stack" }, Object.values(healthParts(signal)));

/** @type {(state: HTMLElement, content: HTMLElement[]) => HTMLElement} */
const folded = (state, content) =>
  h(
    "details",
    { class: "o-system", "data-key": "system" },
    h("summary", {}, text.health(), " ", state),
    h("div", { class: "o-card" }, content),
  );

/** @type {(leftOut: string[]) => Promise<[failures: HTMLElement[], warnings: HTMLElement[]]>} */
async function check(leftOut) {
  /** @type {Finding[]} */
  let findings;
  try {
    ({ findings } = await request("/cluster/health"));
  } catch (error) {
    return [[], [folded(badge(text.cannotCheck(), "warn"), [hint(failureText(error))])]];
  }
  /** @param {Finding[]} some */
  const entries = (some) => [...new Set(some.map(({ code }) => code))].map((code) => checkEntry(some.filter((one) => one.code === code)));
  const failures = entries(findings.filter(({ level }) => level === "FAILURE"));
  const warnings = entries(findings.filter(({ level, code }) => level !== "FAILURE" && !leftOut.includes(code)));
  const outage = failures.length > 0 ? [h("h2", {}, text.health()), ...failures] : [];
  if (warnings.length > 0) return [outage, [folded(badge(homeText.warnings({ count: warnings.length })), warnings)]];
  return [outage, failures.length > 0 ? [] : [hint(text.health(), " ", badge(text.allPass(), "good"))]];
}

/** @param {Finding} finding */
function subjectOf({ subject }) {
  const [kind] = subject.split(" ");
  const id = subject.slice(kind.length + 1);
  if (kind === "store") return storeLink(id);
  if (kind === "stores") return link("/stores", text.moreStores());
  if (kind === "node") return h("span", {}, text.node({ id }));
  if (kind === "link") return h("span", {}, text.nodes({ id }));
  return kind !== "cluster" && userText(subject);
}

/** @param {string} sentence With commands between backticks. */
const inEnglish = (sentence) =>
  h(
    "p",
    { class: "o-hint", lang: "en" },
    sentence.split("`").map((part, position) => (position % 2 === 1 ? h("code", {}, part) : part)),
  );

/** @param {Finding[]} findings Those of one check. A newer node can have checks that this page does not know. */
function checkEntry(findings) {
  const [{ code, level, remedy }] = findings;
  const message = checks[/** @type {keyof typeof checks} */ (code)]?.() ?? text.unknownCheck({ code });
  const original = [...findings.map((finding) => finding.message), remedy].map(inEnglish);
  return h(
    "div",
    { class: "o-finding", "data-key": code },
    level === "FAILURE" ? badge(text.failure(), "bad") : badge(text.warning(), "warn"),
    h(
      "div",
      {},
      h("p", {}, message),
      h("div", { class: "o-actions" }, findings.map(subjectOf)),
      h("details", { "data-key": code }, h("summary", {}, text.forOperator()), original),
    ),
  );
}
