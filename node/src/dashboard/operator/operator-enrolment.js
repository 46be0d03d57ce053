// @ts-check
// The card with an enrolment's QR code and link, which `operator-devices.js` shows until the code is used or expires.

import { qrCode } from "../../../../client/web/shared/qr-code.js";
import { h } from "../dom.js";
import { time } from "./operator-time.js";

/** @typedef {{ name: string, storeId: string, code: string, expiresAt: string }} Enrolment */

const LOOPBACK = /^(localhost|.*\.localhost|127\..*|\[::1\])$/;

/**
 * @param {Enrolment} enrolment
 * @param {boolean} isStoreEmpty
 * @returns {HTMLElement}
 */
export function enrolmentCard({ name, storeId, code, expiresAt }, isStoreEmpty) {
  const link = `${location.origin}/#enrol=${code}`;
  const warnings = [
    isStoreEmpty && "This store has no stock rows. Check its id.",
    LOOPBACK.test(location.hostname) &&
      "This link works only on this computer. For another device, open the dashboard at an address that it can reach.",
    !isSecureContext &&
      "Without HTTPS, the device's key travels in clear text, and it can neither use its camera nor open the page offline.",
  ];
  const details = h(
    "div",
    {},
    h("h3", {}, h("bdi", {}, name), " for store ", h("bdi", {}, storeId)),
    h("p", {}, "Scan the code with the device's camera, or open the link on it. It works once, until ", time(expiresAt), "."),
    h("p", {}, h("code", { id: "enrolment-link" }, link)),
    warnings.filter(Boolean).map((text) => h("p", { class: "aside" }, text)),
  );
  return h("div", { class: "enrolment" }, qrCode(link, "QR code of the enrolment link"), details);
}
