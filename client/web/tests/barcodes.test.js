import assert from "node:assert/strict";
import { test } from "node:test";
import "./support/language.js";
import { matchInCopy } from "../store/data/store-catalog.js";
import { copy } from "../store/data/store-copy.js";
import { hasUncertainQuantity, withSeparators } from "../shared/gs1-separators.js";
import { ScannerKeys } from "../shared/scanner-keys.js";
import { codeKey } from "../shared/store-barcode.js";
import { isCharacter } from "../shared/store-scanner.js";
import { read } from "./support/repository.js";

// tests/browser holds the cluster's `Code::key` to the same file.
test("codes have the same keys as in the cluster", () => {
  for (const [code, key] of JSON.parse(read("client/web/tests/code-keys.json"))) assert.equal(codeKey(code), key, code);
});

test("scans and scale labels match the vectors of the node and the agent", () => {
  const { items, scaleLabels, scans } = JSON.parse(read("tests/data/barcodes.json"));
  copy.catalog = { digest: "", items: new Map(items.map((item) => [item.itemId, item])), scaleLabels };
  copy.rows = new Map(items.map(({ itemId }) => [itemId, { itemId }]));
  assert.ok(scans.length > 0);
  for (const { about, code, itemId, qty } of scans) {
    const match = matchInCopy(code);
    assert.deepEqual([match?.itemId ?? null, match?.qty || null], [itemId, qty], about);
  }
});

const [PEN, CARTON, CHEESE] = ["0100036000291452", "0200036000291452", "0195012345678903"];
const [GS, KG] = ["\u001d", { name: "kg", decimals: 3 }];
const ctrl = (key, code, more) => [
  { key: "Control", ctrlKey: true },
  { key, code, ctrlKey: true, ...more },
];
const altCode = (digits, place = "Numpad", keys = digits) => [
  { key: "Alt", altKey: true },
  ...[...digits].map((digit, at) => ({ key: keys[at], code: place + digit, altKey: true })),
  { type: "keyup", key: "Alt" },
];

/** Returns the text that a page receives, and how many of the events were kept from the browser. A string is typed key by key. */
function receive(parts, gapMs = 5) {
  const result = { text: "", taken: 0 };
  const keys = new ScannerKeys((key) => (result.text += key));
  const events = parts.flatMap((part) => (typeof part === "string" ? [...part].map((key) => ({ key })) : part));
  for (const [at, fields] of events.entries()) {
    const event = { type: "keydown", timeStamp: at * gapMs, getModifierState: () => fields.altGraph, ...fields };
    if (keys.takes(event)) result.taken += 1;
    else if (event.type !== "keyup" && isCharacter(event)) result.text += event.key;
  }
  return result;
}

test("every form of the separator reaches the page once, from a fast or a slow scanner", () => {
  for (const separator of [
    GS,
    { key: "F8" },
    [{ key: "Unidentified" }, { type: "keypress", charCode: 29 }],
    ...["]", "+", "Dead", "[", "$", "ъ"].map((key) => ctrl(key, "BracketRight")),
    ctrl("]", "Backslash"),
    ctrl("]", "Digit9", { altKey: true, altGraph: true }),
    ctrl("5", "Digit5"),
    altCode("0029"),
    altCode("029", "Digit"),
    altCode("029", "Numpad", ["Insert", "ArrowDown", "PageUp"]),
    altCode("029").slice(1, -1),
    [...altCode("029"), { type: "keypress", key: GS, charCode: 29 }],
    [...altCode("29"), { type: "keypress", key: "↔", charCode: 0x2194 }],
  ]) {
    for (const gapMs of [5, 100])
      assert.equal(receive([`]C1${CARTON}3724`, separator, "1047"], gapMs).text, `]C1${CARTON}3724${GS}1047`, JSON.stringify(separator));
    assert.equal(receive(["10A1", separator, PEN]).text, `10A1${GS}${PEN}`);
  }
  const label = `${PEN}10a${GS}306`;
  assert.equal(receive([...`${label}\r`].map((key) => altCode(String(key.charCodeAt(0)).padStart(4, "0")))).text, `${label}Enter`);
});

test("a person's shortcuts and characters are left to the browser", () => {
  const shortcuts = [{ key: "F8" }, ctrl("+", "BracketRight"), ctrl("]"), altCode("2", "Digit"), altCode("0", "Digit"), altCode("164")];
  for (const shortcut of shortcuts) {
    for (const before of ["", "tea", [...[...PEN].map((key) => ({ key })), { key: "Enter" }]])
      assert.equal(receive([before, shortcut]).taken, 0);
    assert.equal(receive(["1234", shortcut], 150).taken, 0);
  }
  assert.equal(receive([PEN, ctrl("c", "KeyC"), { key: "]", metaKey: true }, { key: "F5" }]).taken, 0);
  assert.equal(receive([altCode("0233"), { type: "keypress", key: "é", charCode: 233 }]).text, "é");
  assert.equal(receive([PEN, { key: "]", code: "BracketRight", altGraph: true }]).text, `${PEN}]`);
});

test("substitutes for the separator are replaced only in GS1 labels", () => {
  for (const prefix of ["", "]C1", "+C1", "d2"])
    for (const text of ["#", "|", "~", "↔", "<GS>", "{GS}"])
      assert.equal(withSeparators(`${prefix}${CARTON}3724${text}1047`), `${CARTON}3724${GS}1047`);
  for (const code of ["PEN#1", "C1000", `${PEN}10A#1${GS}306`, "(01)00036000291452(10)A#1", "https://example.com/01/00036000291452#a"])
    assert.equal(withSeparators(code), code);
});

test("a quantity is uncertain only if a dropped separator could have changed it", () => {
  const carton = ["37241047", "372410AB", "372415270101", "10473724", "3724 1047"].map((rest) => CARTON + rest);
  const piece = ["104711306", "3061047", "21X30617270101", "1727010110A_306", "306_1047"].map((rest) => PEN + rest);
  for (const code of [...carton, ...piece, `]C100123456789012345675${CARTON}37241047`]) assert.ok(hasUncertainQuantity(code), code);
  assert.ok(hasUncertainQuantity(`${CHEESE}10A13102000125`, KG));
  assert.ok(!hasUncertainQuantity(`${CHEESE}310200012510230115`, KG));
  const vectors = JSON.parse(read("tests/data/barcodes.json")).scans.map(({ code }) => code);
  const whole = [`${CARTON}37100`, `${CARTON}371440`, `${PEN}1730123110L2300`, `${PEN}10A30B`, `${PEN}10A1${GS}21X306`, `${PEN}104711#306`];
  for (const code of [...vectors, ...whole]) assert.ok(!hasUncertainQuantity(code) && !hasUncertainQuantity(code, KG), code);
});
