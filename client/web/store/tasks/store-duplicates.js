// @ts-check
// Warns of goods that are also on another delivery from their sender, and asks first if that one has been received.

import { duplicatesQuery, possibleDuplicates } from "../../shared/duplicate-deliveries.js";
import { tail } from "../../shared/ids.js";
import { text as unreceived } from "../../shared/messages/messages-unreceived.js";
import { isOnline, request } from "../data/store-connection.js";
import { copy, hasStoreRecords } from "../data/store-copy.js";
import { transfers } from "../data/store-records.js";
import { text } from "../messages/messages-receipts.js";
import { notice } from "../store-dom.js";

/** @typedef {import("../data/store-api.js").Transfer} Transfer */

/** @param {Transfer[]} lines */
const referencesOf = (lines) => [...new Set(lines.map(({ reference, transferId }) => reference ?? tail(transferId)))].join("; ");

/** @param {Transfer[]} lines Of one delivery. Saving never waits for the search, and without it only the open deliveries are known. */
export function duplicateWarning(lines) {
  const element = notice();
  /** @type {Transfer[]} */
  let duplicates = [];

  /** @param {Transfer[]} latest */
  function show(latest) {
    duplicates = possibleDuplicates(lines, transfers(), latest);
    element.hidden = duplicates.length === 0;
    const explanation = unreceived.alsoOnOtherDelivery({ count: duplicates.length });
    element.textContent = element.hidden ? "" : `${explanation} ${referencesOf(duplicates)}. ${unreceived.receiveOnlyOne()}`;
  }
  show([]);
  if (isOnline() && hasStoreRecords())
    request(`/transfers?${new URLSearchParams(duplicatesQuery(copy.store, lines))}`).then(
      (page) => show(page.transfers),
      () => {},
    );

  function question() {
    const received = duplicates.filter((line) => line.received > 0);
    return received.length > 0 ? text.receivedOnOtherDelivery({ references: referencesOf(received) }) : null;
  }
  return { element, question };
}
