// The members, who leads, whether they agree, and how fast the cluster is.

import { leadButton } from "./actions.js";
import { poll } from "./api.js";
import { byId, bytes, count, failure, fill, h, note, number, s, short } from "./dom.js";
import { hasFailure, lacksQuorum, letterCounts } from "./operator/operator-health.js";

/** Between two looks at the members, in milliseconds. */
const EVERY_MS = 1000;
/** Rates that are kept for the line behind the figure. */
const KEPT = 90;
/** A member that lacks fewer entries than this is as good as level: they are on their way. */
const LEVEL_ENTRIES = 64;

const rates = [];
let last = null;

/** Shows the members from now on. `seen` is told the last record of all of them. */
export function startCluster(seen) {
  poll("/cluster/nodes", EVERY_MS, (body) => show(body.nodes, seen), (error) => {
    if (error.status === 401) health("wait", "Sign in to see the cluster");
    else health("bad", error.status === 403 ? "This key may not see the cluster" : "This node does not answer");
    fill(byId("nodes"), failure(error));
  });
  poll("/readyz", 5 * EVERY_MS, () => whoami(""), (error) => whoami(error.status === 503 ? "not ready" : ""));
}

let own = "";
let unready = "";

function whoami(state) {
  unready = state;
  byId("whoami").textContent = [own, unready].filter(Boolean).join(" · ");
}

function health(state, text) {
  const badge = byId("health");
  badge.dataset.state = state;
  // What did not change is not announced again.
  const place = byId("health-text");
  if (place.textContent !== text) place.textContent = text;
}

function show(nodes, seen) {
  const told = nodes.filter((node) => node.status);
  const leader = told.filter((node) => node.status.role === "LEADER").sort((a, b) => b.status.term - a.status.term)[0];
  const differ = disagreement(told);
  judge(nodes, told, leader, differ);
  fill(byId("nodes"), nodes.length === 0 ? note("No cluster yet", "This node waits for its peers, or to be added to a cluster.") : nodes.map((node) => card(node, leader)));
  const first = leader ?? told[0];
  if (!first) return;
  const mine = nodes.find((node) => node.http === location.host);
  own = `cluster ${first.status.epoch || "?"} · shown by ${mine ? `node ${mine.id}` : location.host}`;
  whoami(unready);
  const seq = Math.max(...told.map((node) => node.status.appliedSeq));
  measure(seq);
  figures(first.status, seq);
  seen(seq);
}

/** Whether two members that have applied the same have different digests. */
function disagreement(told) {
  const digests = new Map();
  for (const { status } of told) {
    const known = digests.get(status.appliedIndex);
    if (known !== undefined && known !== status.digest.total) return true;
    digests.set(status.appliedIndex, status.digest.total);
  }
  return false;
}

function judge(nodes, told, leader, differ) {
  const stopped = told.find((node) => node.status.stopped);
  const running = told.filter((node) => !node.status.stopped).length;
  if (differ) health("bad", "Members differ: their digests are not equal");
  else if (!leader) health("bad", nodes.length === 0 ? "No cluster yet" : "No leader: nothing can be changed");
  else if (lacksQuorum(leader.id)) health("bad", "No quorum: nothing can be changed");
  else if (stopped) health("warn", `Node ${stopped.id} has stopped by itself`);
  else if (running < nodes.length) health("warn", `${running} of ${nodes.length} nodes answer`);
  else if (hasFailure()) health("warn", `A health check fails, node ${leader.id} leads`);
  else health("good", `All ${nodes.length === 1 ? "is" : `${nodes.length} nodes are`} well, node ${leader.id} leads`);
}

function measure(seq) {
  const now = performance.now();
  if (last && seq >= last.seq && now - last.at < 5 * EVERY_MS) rates.push(((seq - last.seq) * 1000) / (now - last.at));
  if (rates.length > KEPT) rates.shift();
  last = { seq, at: now };
}

function spark() {
  const most = Math.max(1, ...rates);
  const x = (place) => ((place + KEPT - rates.length) * 100) / (KEPT - 1);
  const line = rates.map((rate, place) => `${x(place).toFixed(1)},${(38 - (rate * 36) / most).toFixed(1)}`);
  const drawing = s("svg", { class: "spark", viewBox: "0 0 100 40", preserveAspectRatio: "none", "aria-hidden": "true" });
  if (rates.length > 1) {
    drawing.append(s("path", { class: "area", d: `M${x(0).toFixed(1)},40 L${line.join(" L")} L100,40 Z` }), s("path", { d: `M${line.join(" L")}` }));
  }
  return drawing;
}

function figures(status, seq) {
  const recent = rates.slice(-5);
  const rate = recent.reduce((sum, one) => sum + one, 0) / Math.max(1, recent.length);
  const figure = (title, value, more = {}, ...rest) => h("dl", { class: "figure", ...more }, h("dt", {}, title), h("dd", {}, value), rest);
  const worry = (value) => (value > 0 ? { "data-state": "warn" } : {});
  const failures = letterCounts?.failures ?? status.deadLetters;
  fill(
    byId("figures"),
    figure("Records a second", rate >= 10 || rate === 0 ? short(Math.round(rate)) : rate.toFixed(1), {}, spark()),
    figure("Last record", number(seq)),
    figure("Stock rows", short(status.rows)),
    figure("Open holds", short(status.holdsOpen)),
    figure("Dead letters", short(failures), worry(failures)),
  );
}

function role(status) {
  const words = { LEADER: "leads", FOLLOWER: "follows", LEARNER: "learns, no vote", CANDIDATE: "seeks votes", WAITING: "waits", STOPPED: "stopped" };
  const state = { LEADER: "good", STOPPED: "bad", CANDIDATE: "warn", WAITING: "warn" }[status.role];
  return h("span", { class: "tag", "data-state": state }, words[status.role] ?? status.role.toLowerCase());
}

function card(node, leader) {
  const { status } = node;
  const title = h("header", {}, h("b", {}, `Node ${node.id}`), status ? role(status) : h("span", { class: "tag", "data-state": "bad" }, "does not answer"), h("span", { class: "mono" }, node.http));
  if (!status) return h("article", { class: "node", "data-state": "bad" }, title, h("p", {}, node.error));
  const end = Math.max(leader?.status.lastLogIndex ?? 0, status.appliedIndex);
  const behind = end - status.appliedIndex;
  const item = (name, value, small) => h("div", {}, h("dt", {}, name), h("dd", {}, value, small ? h("small", {}, ` ${small}`) : null));
  return h(
    "article",
    { class: "node", "data-leads": node === leader ? "true" : undefined, "data-state": status.stopped ? "bad" : undefined },
    title,
    status.stopped ? h("p", {}, status.stopped) : null,
    h(
      "dl",
      {},
      item("Term", number(status.term)),
      item("Applied", number(status.appliedIndex)),
      item("Behind", behind < LEVEL_ENTRIES ? "level" : count(behind, "entry", "entries")),
      item("Queue", number(status.queued)),
      item("Log", bytes(status.logSizeBytes)),
      item("Snapshot", status.snapshotSizeBytes ? bytes(status.snapshotSizeBytes) : "none"),
      item("Ledger", bytes(status.ledgerSizeBytes)),
      item("Digest", h("span", { class: "mono", title: status.digest.total }, status.digest.total.slice(0, 8))),
    ),
    leadButton(node, leader),
  );
}
