// @ts-check
// Who counts in a stocktake. A device's reports queue behind its tallies, so one that has finished has also sent everything.

import { h } from "../../shared/elements.js";
import { randomHex } from "../../shared/ids.js";
import { notify } from "../../shared/store-toast.js";
import { stocktakePath } from "../data/store-api.js";
import { enqueue, waiting } from "../data/store-outbox.js";
import { staffName } from "../data/store-staff.js";
import { text } from "../messages/messages-counting.js";
import { badge, card, userText } from "../store-dom.js";
import { stocktakeName } from "./store-stocktaking.js";

/** @typedef {import("../data/store-api.js").Stocktake} Stocktake */
/** @typedef {keyof typeof SUMMARIES} Status */

const SUMMARIES = { COUNTING: text.joinedNamed, FINISHED: text.finishedNamed, SUBMITTED: text.submittedNamed };
const ID_KEY = "holdfast-counter";
const freshId = randomHex(8);

/** Several phones may share an API key, so each has an id of its own. */
function ownId() {
  try {
    const id = localStorage.getItem(ID_KEY) ?? freshId;
    localStorage.setItem(ID_KEY, id);
    return id;
  } catch {
    return freshId;
  }
}

/** @type {Map<string, Status>} This page's last report on each stocktake, which the stream may not have brought back yet. */
const reported = new Map();

/** @param {string} stocktakeId */
const reportPath = (stocktakeId) => `${stocktakePath(stocktakeId)}/counters`;

/** @type {(stocktake: Stocktake) => Status | undefined} */
export const ownStatus = ({ stocktakeId, counters = [] }) =>
  waiting().findLast(({ path }) => path === reportPath(stocktakeId))?.body.status ??
  reported.get(stocktakeId) ??
  counters.find(({ counterId }) => counterId === ownId())?.status;

/** @type {(stocktake: Stocktake, status: Status) => { write: () => import("../data/store-write.js").Write, done: () => void }} */
export const statusReport = (stocktake, status) => ({
  write: () => ({
    path: reportPath(stocktake.stocktakeId),
    body: { counterId: ownId(), name: staffName() || undefined, status },
    summary: SUMMARIES[status]({ name: stocktakeName(stocktake) }),
    hasOwnIds: true,
  }),
  done: () => reported.set(stocktake.stocktakeId, status),
});

/** @type {(stocktake: Stocktake, status: Status) => void} */
export function reportStatus(stocktake, status) {
  if (ownStatus(stocktake) === status) return;
  const { write, done } = statusReport(stocktake, status);
  enqueue(write()).stored.then(done, (error) => notify(error.message, "bad"));
}

/** @param {Stocktake} stocktake */
const otherCounters = ({ counters = [] }) =>
  counters
    .filter(({ counterId }) => counterId !== ownId())
    .map(({ counterId, name, by, status }) => ({
      status,
      name: name && by ? `${name} (${by})` : (name ?? by ?? text.device({ id: counterId.slice(-4) })),
    }));

/** @param {Stocktake} stocktake */
export const unfinishedNames = (stocktake) => otherCounters(stocktake).flatMap(({ name, status }) => (status === "COUNTING" ? name : []));

/** @param {Stocktake} stocktake */
export function countersCard(stocktake) {
  const counters = [{ name: text.thisDevice(), status: ownStatus(stocktake) }, ...otherCounters(stocktake)].filter(({ status }) => status);
  const entries = counters.map(({ name, status }) =>
    h("li", {}, userText(name), status === "COUNTING" ? badge(text.counting(), "warn") : badge(text.finished(), "good")),
  );
  return entries.length > 0 && card("counters", text.counters(), h("ul", { class: "s-lines", id: "store-counters" }, entries));
}
