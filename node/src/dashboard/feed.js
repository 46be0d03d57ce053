// The stream of records, as it comes from this node's feed.

import { ask } from "./api.js";
import { byId, clock, failure, fill, h, note, number, rowButton, tail } from "./dom.js";
import { kindLabel, quantityLabel } from "./operator/operator-movements.js";
import { follow } from "./stream.js";

/** Records that are shown. */
const SHOWN = 80;
/** Between two changes of the table, in milliseconds: more than that nobody can read. */
const PAINT_MS = 250;

/** Records that come together are set off when there are no more than these: else all of them would be. */
const NOTICED = 12;

const TONES = {
  RESERVED: "hold", EXTENDED: "hold", COMMITTED: "hold", BLOCKED: "hold",
  CONFIRMED: "sold", SOLD: "sold",
  RELEASED: "back", EXPIRED: "back", SHORTFALL: "back", WRITTEN_OFF: "back", REVERSED: "back",
  CREATED: "", RECEIVED: "", ADJUSTED: "", COUNTED: "", TRANSFER_OUT: "", TRANSFER_IN: "", POLICY: "", RETIRED: "", REACTIVATED: "", EXPECTED: "",
};

let records = [];
let waiting = [];
let isPaused = false;
let isLive = false;

/** Shows the last records before `seq`, and what comes from then on. */
export async function startFeed(seq) {
  byId("feed-pause").addEventListener("click", pause);
  const found = await past(seq);
  if (found === null) return;
  records = found;
  const now = async () => (await ask("/cluster")).appliedSeq;
  follow(records[0]?.seq ?? seq, (record) => waiting.push(record), state, now);
  paint(true);
  setInterval(paint, PAINT_MS);
}

/** Says that nobody is signed in. */
export function closeFeed() {
  const error = { status: 401 };
  state(false, error);
  fill(byId("feed"), failure(error));
}

/** The last records before `seq`, newest first; null when they are not for whoever looks. Asks until it is answered. */
async function past(seq) {
  const after = Math.max(0, seq - SHOWN);
  for (;;) {
    try {
      const page = await ask(`/movements?after=${after}&limit=${SHOWN}&consistency=local`);
      return page.movements.reverse();
    } catch (error) {
      // A ledger that was trimmed begins later: what comes is shown all the same.
      if (error.status === 410) return [];
      fill(byId("feed"), failure(error));
      if (error.status === 401 || error.status === 403) return state(false, error);
      await new Promise((done) => setTimeout(done, 1000));
    }
  }
}

/** Tells whether it is live, or why it is not. Returns null. */
function state(live, error) {
  isLive = live;
  const tag = byId("feed-state");
  const broken = { 401: "signed out", 403: "not for this key" }[error?.status] ?? "reconnecting";
  tag.textContent = isPaused ? "paused" : live ? "live" : broken;
  tag.dataset.state = isPaused ? "warn" : live ? "good" : "bad";
  return null;
}

function pause() {
  isPaused = !isPaused;
  const button = byId("feed-pause");
  button.setAttribute("aria-pressed", String(isPaused));
  button.textContent = isPaused ? "Go on" : "Pause";
  state(isLive);
  paint();
}

function paint(isFirst = false) {
  if (isPaused) {
    if (waiting.length > SHOWN) waiting = waiting.slice(-SHOWN);
    return;
  }
  if (waiting.length === 0 && !isFirst) return;
  const fresh = new Set(waiting.length <= NOTICED ? waiting.map((record) => record.seq) : []);
  records = [...waiting.reverse(), ...records].slice(0, SHOWN);
  waiting = [];
  if (records.length === 0) {
    fill(byId("feed"), note("Nothing has happened yet", "Each change of the stock appears here at once."));
    return;
  }
  const head = ["Time", "What", "Where", "Qty", "Available", "Reserved", "For"];
  const classes = ["optional", "", "", "number", "number", "number optional", "optional"];
  fill(
    byId("feed"),
    h(
      "table",
      {},
      h("thead", {}, h("tr", {}, head.map((name, place) => h("th", { scope: "col", class: classes[place] }, name)))),
      h("tbody", {}, records.map((record) => line(record, fresh.has(record.seq)))),
    ),
  );
}

/** A kind of record in words, with its colour. */
export function kind(record) {
  const tone = TONES[record.kind] ?? "order";
  return h("span", { class: "kind", "data-tone": tone }, kindLabel(record));
}

function line(record, isFresh) {
  const row = h("tr", { class: isFresh ? "fresh" : undefined }, h("td", { class: "time optional" }, clock(record.at)), h("td", {}, kind(record)));
  if (record.storeId === undefined) {
    row.append(h("td", { colspan: 4 }, h("span", { class: "mono", title: record.orderId }, tail(record.orderId)), ` is ${record.status.toLowerCase().replaceAll("_", " ")}`));
    row.append(h("td", { class: "optional" }, record.reference ?? ""));
    return row;
  }
  const cause = record.orderId ?? record.holdId ?? record.transferId ?? record.eventId;
  row.append(
    h("td", {}, rowButton(record.storeId, record.itemId)),
    h("td", { class: "number" }, quantityLabel(record)),
    h("td", { class: `number ${record.available < 0 ? "oversold" : ""}` }, number(record.available)),
    h("td", { class: "number optional" }, number(record.reserved)),
    h("td", { class: "optional" }, cause ? h("span", { class: "mono", title: cause }, [...cause].length > 12 ? tail(cause) : cause) : (record.reason ?? "")),
  );
  return row;
}
