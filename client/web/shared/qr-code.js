// @ts-check
// Draws the QR code of an enrolment, for the dashboard and the back office.

import { s } from "./elements.js";
import { encode } from "./vendor/uqr.js";

/** The light border that ISO 18004 requires, in modules. */
const QUIET_ZONE = 4;

/**
 * Black on white in either theme, because some scanners cannot read an inverted code.
 * @param {string} content
 * @param {string} label
 */
export function qrCode(content, label) {
  /** @type {{ data: boolean[][], size: number }} */
  const { data, size } = encode(content, { ecc: "M", border: QUIET_ZONE });
  const modules = data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : "")));
  const attributes = { viewBox: `0 0 ${size} ${size}`, role: "img", "aria-label": label, "shape-rendering": "crispEdges" };
  return s("svg", attributes, s("rect", { width: size, height: size, fill: "#fff" }), s("path", { d: modules.join(""), fill: "#000" }));
}
