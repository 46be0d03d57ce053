// @ts-check
// The panel of the health checks' findings, as `holdfast doctor` prints them.

import { poll } from "../api.js";
import { byId, failure, fill, h, note } from "../dom.js";

/**
 * @typedef {object} Finding
 * @property {string} code
 * @property {"WARNING" | "FAILURE"} level
 * @property {string} subject
 * @property {string} message
 * @property {string} remedy
 */

/** A node needs about this long to notice a fault. */
const REFRESH_MS = 3000;

/** @type {Finding[]} */
let findings = [];

/** @typedef {{ failures: number }} LetterCounts */

/** @type {LetterCounts | undefined} Unknown without a quorum. */
export let letterCounts;

export function startHealth() {
  poll("/cluster/health", REFRESH_MS, show, showFailure);
}

/** @param {number} nodeId */
export function lacksQuorum(nodeId) {
  return findings.some((finding) => finding.code === "no_quorum" && finding.subject === `node ${nodeId}`);
}

export function hasFailure() {
  return findings.some((finding) => finding.level === "FAILURE");
}

/** @param {{ findings: Finding[], deadLetters?: LetterCounts }} report */
function show(report) {
  findings = report.findings;
  letterCounts = report.deadLetters;
  const codes = [...new Set(findings.map((finding) => finding.code))];
  const notes = codes.map((code) => checkNote(findings.filter((finding) => finding.code === code)));
  fill(byId("findings"), notes.length > 0 ? notes : note("All checks pass", "They cover the cluster, its nodes and its stores."));
}

/** @param {unknown} error */
function showFailure(error) {
  findings = [];
  letterCounts = undefined;
  fill(byId("findings"), failure(error));
}

/** @param {Finding[]} group The findings of one check. */
function checkNote(group) {
  const { code, level, remedy } = group[0];
  const isFailure = level === "FAILURE";
  const remedyParts = remedy.split("`").map((part, index) => (index % 2 === 1 ? h("code", {}, part) : part));
  const lines = [...group.map((finding) => h("span", {}, finding.message)), h("span", {}, "Remedy: ", remedyParts)];
  return note(`${isFailure ? "Failure" : "Warning"}: ${code}`, lines, isFailure ? "error" : undefined);
}
