// @ts-check
// The card with an enrolment's QR code and link, which `operator-devices.js` shows until the code is used or expires.

import { h, s } from "../dom.js";
import { encode } from "../vendor/uqr.js";
import { time } from "./operator-time.js";

/** @typedef {{ name: string, storeId: string, code: string, expiresAt: string }} Enrolment */

/** The light border that ISO 18004 requires, in modules. */
const QUIET_ZONE = 4;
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
  return h("div", { class: "enrolment" }, qrCode(link), details);
}

/**
 * Black on white in either theme, because some scanners cannot read an inverted code.
 * @param {string} text
 */
function qrCode(text) {
  /** @type {{ data: boolean[][], size: number }} */
  const { data, size } = encode(text, { ecc: "M", border: QUIET_ZONE });
  const modules = data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : "")));
  const attributes = {
    viewBox: `0 0 ${size} ${size}`,
    role: "img",
    "aria-label": "QR code of the enrolment link",
    "shape-rendering": "crispEdges",
  };
  return s("svg", attributes, s("rect", { width: size, height: size, fill: "#fff" }), s("path", { d: modules.join(""), fill: "#000" }));
}
