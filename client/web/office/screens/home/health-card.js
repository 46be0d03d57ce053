// @ts-check
// The findings of `holdfast doctor`. The cluster words them in English, so each check has a message here, with the original below it.

import { badge, patch, userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { pollWhileShown } from "../../app/polling.js";
import { request } from "../../data/client.js";
import { failureText } from "../../data/failures.js";
import { seesChain } from "../../data/viewer.js";
import { checks, text } from "../../messages/setup/messages-office-health.js";
import { hint } from "../../parts/layout.js";
import { link, storeLink } from "../../parts/links.js";

/** @typedef {import("../../../shared/api-types.d.ts").HealthFinding} Finding */

/** Each check asks every member, and many people leave the home page open. */
const POLL_MS = 30_000;

/** @param {AbortSignal} signal */
export async function healthCard(signal) {
  if (!seesChain()) return hint(text.needsAllStores());
  const element = h("section", { class: "o-card", "data-list": "health" }, await check());
  pollWhileShown(signal, POLL_MS, async () => {
    const content = await check();
    const opened = new Set([...element.querySelectorAll("details")].filter(({ open }) => open).map(({ dataset }) => dataset.key));
    patch(element, content);
    for (const details of element.querySelectorAll("details")) details.open = opened.has(details.dataset.key);
  });
  return element;
}

/** @param {HTMLElement | false} state */
const heading = (state) => h("div", { class: "o-title" }, h("h2", {}, text.health()), state);

async function check() {
  /** @type {Finding[]} */
  let findings;
  try {
    ({ findings } = await request("/cluster/health"));
  } catch (error) {
    return [heading(badge(text.cannotCheck(), "warn")), hint(failureText(error))];
  }
  const codes = [...new Set(findings.map(({ code }) => code))];
  return [
    heading(codes.length === 0 && badge(text.allPass(), "good")),
    ...codes.map((code) => checkEntry(findings.filter((finding) => finding.code === code))),
  ];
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
