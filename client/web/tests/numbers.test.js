import assert from "node:assert/strict";
import { test } from "node:test";
import { NOTHING, suggested, totalOf, withCount, withPack, withWeight } from "../shared/quantity.js";
import { prefer } from "./support/language.js";

const COMMA = { pieces: [1000, null, 1000], grams: [null, 1250, 350, 350, 12_500_250] };
const POINT = { pieces: [null, 1000, 1000], grams: [1250, null, 350, 350, 12_500_250] };
const SPACE = { pieces: [null, null, 1000], grams: POINT.grams };
const MALFORMED = ["", ".", "1.", "1.0", "1,00", "0.100", "1.00.0", "1.000,000", "-1", "1e3", "1 2"];

for (const [preferred, chosen, shown, expected] of [
  ["en-GB", "en", "12,500.250", POINT],
  ["es-AR,en", "es", "12.500,250", COMMA],
  ["es,es-MX", "es", "12,500.250", POINT],
  ["es-419", "es", "12\u202f500.250", SPACE],
  ["pt-BR", "pt", "12.500,250", COMMA],
  ["de-DE,en-US", "en", "12.500,250", COMMA],
]) {
  test(`numbers follow the region of ${preferred}, and ambiguous ones are refused`, async () => {
    prefer(preferred.split(","));
    // The query makes Node.js evaluate the module again.
    const { language, number, parseNumber } = await import(`../shared/locale.js?${preferred}`);
    assert.equal(language, chosen);
    assert.equal(number(12_500_250, 3), shown);
    const pieces = ["1.000", "1,000", "1000"].map((text) => parseNumber(text));
    const grams = ["1.250", "1,250", "0.350", ",35", shown].map((text) => parseNumber(text, 3));
    assert.deepEqual({ pieces, grams }, expected);
    for (const text of MALFORMED) assert.equal(parseNumber(text), null, text);
  });
}

test("digits are grouped as the region groups them, and are read back", async () => {
  for (const [preferred, value, shown] of [
    ["es-ES", 1000, "1.000"],
    ["en-IN", 1_250_000, "12,50,000"],
  ]) {
    prefer([preferred]);
    const { number, parseNumber } = await import(`../shared/locale.js?${preferred}`);
    assert.equal(number(value), shown);
    assert.equal(parseNumber(shown), value);
  }
});

test("the singular follows the rule of the language and region", async () => {
  const wording = { one: "one", other: "other" };
  for (const [preferred, ofZero] of [
    ["en-US", "other"],
    ["es-MX", "other"],
    ["pt-PT", "other"],
    ["pt-BR", "one"],
  ]) {
    prefer([preferred]);
    const { messages } = await import(`../shared/locale.js?${preferred}`);
    const { items } = messages({ items: { en: wording, es: wording, pt: wording } });
    const forms = [0, 1, -1, 2, 1_000_000].map((count) => items({ count }));
    assert.deepEqual(forms, [ofZero, "one", "one", "other", "other"], preferred);
  }
});

test("a scan replaces a suggested quantity and adds to a keyed one", () => {
  assert.equal(totalOf(withPack(suggested(30), 12)), 12);
  assert.equal(totalOf([12, 12].reduce(withPack, withCount(NOTHING, 14))), 38);
});

test("a keyed number replaces only the last of several weights", () => {
  assert.equal(totalOf(withCount([350, 350, 350].reduce(withWeight, NOTHING), 1500)), 2200);
});
