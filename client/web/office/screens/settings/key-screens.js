// @ts-check
// The list of API keys, and one key with its secrets.

import { badge } from "../../../shared/components.js";
import { dateTime } from "../../../shared/locale.js";
import { RequestError } from "../../../shared/transport.js";
import { isOwn, readKey, readKeys } from "../../data/api-keys.js";
import { at } from "../../data/client.js";
import { viewer } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text as common } from "../../messages/messages-office.js";
import { text } from "../../messages/setup/messages-office-access.js";
import { dialogAction } from "../../parts/forms.js";
import { actionLink, banner, card, facts, hint, page } from "../../parts/layout.js";
import { link, marked } from "../../parts/links.js";
import { timeColumn } from "../../parts/table.js";
import { openExpire, openKeyForm, openRotate, takeNewSecret } from "./key-forms.js";
import { copyable, keyUrl, revokeAction, rolesText } from "./key-parts.js";
import { settingsPage } from "./settings-page.js";
import { storeLinks } from "./store-choice.js";

/** @typedef {import("../../data/api-keys.js").Key} Key */

/** @param {Key} key */
const ownBadge = (key) => isOwn(key) && badge(text.yourKey(), "good");

/** @type {import("../../app/router.js").Screen} */
export async function keysScreen() {
  if (viewer.name === null) return settingsPage([], banner("warn", text.securityOff()));
  const list = await listCard({
    name: "keys",
    title: text.keys(),
    about: text.keysAbout(),
    empty: text.noKeys(),
    source: (await readKeys()).filter(({ pending }) => !pending),
    columns: [
      { title: common.name(), value: ({ name }) => name, show: (key) => marked(link(keyUrl(key.name), key.name), ownBadge(key)) },
      { title: text.roles(), value: rolesText },
      {
        title: common.stores(),
        value: ({ stores }) => stores?.join(", ") ?? common.allStores(),
        show: ({ stores }) => (stores ? storeLinks(stores) : common.allStores()),
      },
      timeColumn(text.created(), (/** @type {Key} */ key) => key.at),
    ],
  });
  return settingsPage([dialogAction("add-key", text.addKey(), () => openKeyForm(), "primary")], list);
}

/** @type {import("../../app/router.js").Screen} */
export async function keyScreen({ ids: [name], signal }) {
  const key = await readKey(name);
  if (!key || key.pending) throw new RequestError(404);
  const secrets = key.secrets && (await secretList(key, key.secrets));
  const secret = signal.aborted ? undefined : takeNewSecret(name);
  const actions = [
    actionLink(at`/activity/devices/${name}`, common.activity()),
    dialogAction("rotate", text.rotate(), () => openRotate(key)),
    !isOwn(key) && dialogAction("change-rights", text.changeRights(), () => openKeyForm(key)),
    !isOwn(key) && revokeAction(key, "/settings/keys"),
  ];
  const details = facts([
    [text.roles(), rolesText(key)],
    [common.stores(), key.stores ? storeLinks(key.stores, Infinity) : common.allStores()],
    [text.created(), dateTime(key.at)],
  ]);
  return page(
    name,
    { back: ["/settings/keys", text.keys()], badges: [ownBadge(key)], actions },
    secret && card(text.newSecret(), banner("warn", text.shownOnce()), copyable(secret)),
    card(common.details(), details, isOwn(key) && hint(text.ownKeyHint())),
    secrets,
  );
}

/** @type {(key: Key, secrets: import("../../../shared/api-types.d.ts").ListedSecret[]) => Promise<HTMLElement>} */
const secretList = (key, secrets) =>
  listCard({
    name: "secrets",
    title: text.secrets(),
    source: [...secrets].reverse(),
    isDownloadable: false,
    columns: [
      { title: text.secretNumber(), value: (secret) => secret.number },
      timeColumn(text.created(), ({ createdAt }) => createdAt),
      timeColumn(text.validUntil(), ({ expiresAt }) => expiresAt),
      { title: common.status(), show: ({ expired }) => (expired ? badge(text.expired()) : badge(text.valid(), "good")) },
      {
        title: common.actions(),
        show: (secret) =>
          secret.expiresAt && !secret.expired && dialogAction("expire", text.expire(), () => openExpire(key, secret.number)),
      },
    ],
  });
