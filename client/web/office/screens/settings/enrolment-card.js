// @ts-check
// The card with an enrolment's QR code and link.

import { h } from "../../../shared/elements.js";
import { timeOfDay } from "../../../shared/locale.js";
import { qrCode } from "../../../shared/qr-code.js";
import { storeName } from "../../data/stores.js";
import { settings } from "../../data/viewer.js";
import { text } from "../../messages/setup/messages-office-access.js";
import { banner, card, hint } from "../../parts/layout.js";
import { copyable } from "./key-parts.js";

const LOOPBACK = /^(localhost|.*\.localhost|127\..*|\[::1\])$/;

/** @param {import("../../../shared/api-types.d.ts").EnrolmentCode} enrolment */
export function enrolmentCard({ name, storeId, code, expiresAt }) {
  const title = text.deviceIn({ name, store: storeName(storeId) });
  const validity = h("p", {}, text.worksOnce({ time: timeOfDay(expiresAt) }));
  if (!settings.nodeUrl) return card(title, h("p", {}, text.typeCode()), validity, copyable(code), hint(text.noNodeUrl()));
  const { href, hostname, protocol } = new URL(`#enrol=${code}`, settings.nodeUrl);
  const details = h(
    "div",
    { class: "o-stack" },
    h("p", {}, text.scanCode()),
    validity,
    copyable(href),
    LOOPBACK.test(hostname) ? banner("warn", text.onlyLocal()) : protocol === "http:" && banner("warn", text.clearText()),
  );
  return card(title, h("div", { class: "o-enrolment" }, qrCode(href, text.qrCode()), details));
}
