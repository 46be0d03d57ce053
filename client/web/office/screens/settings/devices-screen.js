// @ts-check
// Enrols, lists and revokes the devices of store staff.

import { badge } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { timeOfDay } from "../../../shared/locale.js";
import { pollWhileShown } from "../../app/polling.js";
import { refresh } from "../../app/router.js";
import { isDevice, readEnrolments, readKeys, rolesOf } from "../../data/api-keys.js";
import { at, write } from "../../data/client.js";
import { checkOnce } from "../../data/precondition.js";
import { viewer } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text as common } from "../../messages/messages-office.js";
import { roleHints, roleNames, text } from "../../messages/setup/messages-office-access.js";
import { InputError, choice, field, input, radio, storeFilter, storeInput } from "../../parts/fields.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { banner } from "../../parts/layout.js";
import { link } from "../../parts/links.js";
import { storeColumn, timeColumn } from "../../parts/table.js";
import { enrolmentCard } from "./enrolment-card.js";
import { explainTakenName, readKeyName, revokeAction, revokeOnce, rolesText } from "./key-parts.js";
import { rowActions, settingsPage } from "./settings-page.js";

/** @typedef {import("../../data/api-keys.js").Key} Key */
/** @typedef {import("../../../shared/api-types.d.ts").EnrolmentCode} EnrolmentCode */

/** The interval while a code is shown, so that the administrator sees the device arrive. */
const POLL_MS = 2000;

/**
 * The newest code of this tab, and its expiry in the list, which can differ slightly from that in the response.
 * @type {(EnrolmentCode & { listedExpiry?: string }) | null}
 */
let issued = null;

/** @param {Key} device */
const storeOf = ({ stores }) => stores?.[0] ?? "";

/** @type {(device: Key) => [label: string, state: "good" | "warn" | "bad"]} */
function stateOf({ pending }) {
  if (!pending) return [text.active(), "good"];
  return pending.expired ? [text.codeExpired(), "bad"] : [text.waitingUntil({ time: timeOfDay(pending.expiresAt) }), "warn"];
}

/** @param {Key} device */
const deviceActions = (device) =>
  rowActions(
    device.name,
    dialogAction("enrol-again", text.enrolAgain(), () => openEnrol(storeOf(device), device)),
    revokeAction(device),
  );

/** @type {import("../../app/router.js").Screen} */
export async function devicesScreen({ query, signal }) {
  if (viewer.name === null) return settingsPage([], banner("warn", text.securityOff()));
  const store = query.get("store") ?? "";
  const devices = (await readKeys()).filter(isDevice);
  devices.sort((a, b) => Number(!a.pending) - Number(!b.pending) || storeOf(a).localeCompare(storeOf(b)));
  const list = await listCard({
    name: "devices",
    title: text.devices(),
    about: text.devicesAbout(),
    empty: text.noDevices(),
    filters: [await storeFilter(store)],
    source: devices.filter((device) => !store || storeOf(device) === store),
    columns: [
      { title: common.name(), value: ({ name }) => name, show: ({ name }) => link(at`/activity/devices/${name}`, name) },
      storeColumn(storeOf),
      { title: text.role(), value: rolesText },
      { title: common.status(), value: (device) => stateOf(device)[0], show: (device) => badge(...stateOf(device)) },
      timeColumn(text.created(), (/** @type {Key} */ device) => device.at),
      { title: common.actions(), show: deviceActions },
    ],
  });
  return settingsPage([dialogAction("enrol", text.enrol(), () => openEnrol(store), "primary")], issuedCode(devices, signal), list);
}

/** @type {(devices: Key[], signal: AbortSignal) => HTMLElement | null} The code while it works, and then once what became of it. */
function issuedCode(devices, signal) {
  if (!issued || signal.aborted) return null;
  const { name } = issued;
  const device = devices.find((other) => other.name === name);
  const expiry = (issued.listedExpiry ??= device?.pending?.expiresAt);
  /** @param {Key["pending"]} pending */
  const isUsable = (pending) => pending?.name === name && pending.expiresAt === expiry && !pending.expired;
  if (!isUsable(device?.pending)) {
    issued = null;
    return device && !device.pending ? banner("good", text.enrolled({ name })) : banner("warn", text.codeEnded({ name }));
  }
  pollWhileShown(signal, POLL_MS, async () => {
    // The code may well work while this tab cannot reach the cluster.
    const enrolments = await readEnrolments().catch(() => null);
    if (enrolments && !enrolments.some(isUsable) && !signal.aborted && !document.querySelector("dialog")) await refresh();
  });
  return enrolmentCard(issued);
}

/** @type {(chosen: string, old?: Key) => Promise<void>} `old` is the device to enrol again, perhaps with another store or role. */
async function openEnrol(chosen, old) {
  const store = await storeInput("store", { chosen });
  const control = input("name", { required: true, value: old?.name });
  /** @type {import("../../../shared/api-types.d.ts").RoleName[]} */
  const usual = ["floor", "stock"];
  const [current] = old ? rolesOf(old) : usual;
  const options = [...new Set([...usual, current])].map((role) => ({ role, box: radio("role", role, role === current) }));
  const isActive = Boolean(old && !old.pending);
  const revokeOld = revokeOnce(old);
  openDialog(old ? text.enrolNamedAgain({ name: old.name }) : text.enrol(), {
    content: [
      isActive && banner("warn", `${text.enrolAgainWarning()} ${text.queuedWork()}`),
      field(common.store(), store.element),
      !old && field(common.name(), control, text.deviceNameHint()),
      h(
        "fieldset",
        {},
        h("legend", {}, text.role()),
        options.map(({ role, box }) => choice(box, roleNames[role](), roleHints[role]())),
      ),
    ],
    submit: text.showCode(),
    isDangerous: isActive,
    async act(attempt) {
      const name = readKeyName(control);
      const role = options.find(({ box }) => box.checked)?.role;
      const body = { name, storeId: await store.read(), role };
      await revokeOld(attempt);
      // The cluster replaces an unredeemed enrolment. That makes a retry safe, but would end a colleague's code.
      const isFree = async () => (await readEnrolments()).every((other) => other.name !== name || other.expired);
      if (!(await checkOnce(attempt, isFree))) throw new InputError(text.nameTaken({ name }), control);
      issued = await write(attempt.key, "POST", "/enrolments", body).catch(explainTakenName(control));
      scrollTo(0, 0);
      return { message: text.codeCreated() };
    },
  });
}
