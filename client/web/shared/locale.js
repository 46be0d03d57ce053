// @ts-check
// The page's language, and its formats of numbers and dates. Both are fixed for one page load.

import { localDate, pageZone } from "./time-zone.js";

export const LANGUAGES = { en: "English", es: "Español", pt: "Português" };
const CHOICE = "holdfast-language";

/** @typedef {keyof typeof LANGUAGES} Language */

/** @param {string | null} code @returns {code is Language} */
const isLanguage = (code) => code !== null && Object.hasOwn(LANGUAGES, code);

function storedChoice() {
  try {
    return sessionStorage.getItem(CHOICE) ?? localStorage.getItem(CHOICE);
  } catch {
    return null;
  }
}

/** @param {string} code */
export function chooseLanguage(code) {
  localStorage.setItem(CHOICE, code);
  sessionStorage.removeItem(CHOICE);
  location.reload();
}

/** @param {string | null} code The language of this tab alone, from its next page load on. */
export function chooseTabLanguage(code) {
  if (isLanguage(code) && code !== language) sessionStorage.setItem(CHOICE, code);
}

const preferred = navigator.languages.flatMap((tag) => {
  try {
    return [new Intl.Locale(tag)];
  } catch {
    // Chromium can report a POSIX locale, such as en-US@posix.
    return [];
  }
});

export const language = [storedChoice(), ...preferred.map((tag) => tag.language)].find(isLanguage) ?? "en";

/** The region matters: Argentina writes 12.500 where Mexico writes 12,500. */
const locale = preferred.find((tag) => tag.language === language && tag.region)?.baseName ?? language;
/** Somebody whose own language is not in the catalogue still reads and types numbers in their own way. */
const numberLocale = preferred.length > 0 && !isLanguage(preferred[0].language) && !storedChoice() ? preferred[0].baseName : locale;

/** Spanish would otherwise leave four digits ungrouped. */
const NUMBER = new Intl.NumberFormat(numberLocale, { numberingSystem: "latn", useGrouping: "always" });
const PLURAL = new Intl.PluralRules(locale);
/** @param {string} type */
const separator = (type) => NUMBER.formatToParts(12_500.5).find((part) => part.type === type)?.value;

export const decimalSeparator = separator("decimal") ?? ".";

/** @param {string} digits "Latin America" covers both conventions, so only a space is safe there. */
function grouped(digits) {
  const text = NUMBER.format(Number(digits));
  return numberLocale === "es-419" ? text.replaceAll(",", "\u202f") : text;
}

/**
 * Formats an integer whose last `decimals` digits are the fraction: 1250 with 3 decimals is "1,250" in Brazil.
 * @param {number} value
 */
export function number(value, decimals = 0, { isGrouped = true } = {}) {
  const digits = String(Math.abs(value)).padStart(decimals + 1, "0");
  const whole = digits.slice(0, digits.length - decimals);
  return `${value < 0 ? "−" : ""}${isGrouped ? grouped(whole) : whole}${decimals > 0 ? decimalSeparator + digits.slice(-decimals) : ""}`;
}

/**
 * The inverse of `number`, without a sign. Null if the text is no such number, or has two readings.
 *
 * A phone's keypad may offer only the other region's decimal separator. That is accepted unless it could separate thousands: in
 * Argentina, "0.350" and "1.5" are weights, but "1.250" may mean 1,250 kg or 1250 kg.
 * @param {string} typed
 */
export function parseNumber(typed, decimals = 0) {
  const text = typed.trim();
  if (decimals > 0 && /^[1-9]\d{0,2}[.,]\d{3}$/.test(text) && !text.includes(decimalSeparator)) return null;
  const [head] = text.split(decimalSeparator);
  const digits = head.replace(/\D/g, "");
  const isGrouped = !head.startsWith("0") && head.replace(/\s/g, " ") === grouped(digits).replace(/\s/g, " ");
  const [match, whole, fraction = ""] = /^(\d*)(?:[.,](\d+))?$/.exec(isGrouped ? digits + text.slice(head.length) : text) ?? [];
  const value = Number(whole + fraction.padEnd(decimals, "0"));
  return match && fraction.length <= decimals && Number.isSafeInteger(value) ? value : null;
}

/** @param {string | number} timestamp */
export const isToday = (timestamp) => localDate(timestamp) === localDate(Date.now());

const TODAY = new Intl.RelativeTimeFormat(locale, { numeric: "auto" }).format(0, "day");

/** The Spanish "p. m." is too long for the header, and would double the full stop of a sentence. */
const hourCycle = language === "es" ? "h23" : undefined;

/** @param {string | number} timestamp */
export const timeOfDay = (timestamp) =>
  new Date(timestamp).toLocaleTimeString(locale, { timeStyle: "short", hourCycle, timeZone: pageZone() });

/**
 * A day and time in the page's zone. The month is a word, so that it cannot be taken for the day.
 * @param {string | number} timestamp
 */
export const dateTime = (timestamp) => `${day(timestamp)} ${timeOfDay(timestamp)}`;

/** @param {string | number} timestamp */
export function day(timestamp) {
  const year = localDate(timestamp).slice(0, 4) === localDate(Date.now()).slice(0, 4) ? undefined : "numeric";
  if (isToday(timestamp)) return TODAY;
  return new Date(timestamp).toLocaleDateString(locale, { day: "numeric", month: "short", year, timeZone: pageZone() });
}

/** @type {(from: string, to: string) => string} Calendar dates, such as `2026-12-31`. */
export const dayRange = (from, to) =>
  new Intl.DateTimeFormat(locale, { dateStyle: "long", timeZone: "UTC" }).formatRange(new Date(from), new Date(to));

/** @param {string} date Such as `2026-12-31`. It always has its year, as on a label. */
export const calendarDate = (date) =>
  new Date(date).toLocaleDateString(locale, { day: "numeric", month: "short", year: "numeric", timeZone: "UTC" });

/** @param {string} date A calendar date. */
export const monthName = (date) => new Date(date).toLocaleDateString(locale, { month: "long", year: "numeric", timeZone: "UTC" });

/** @typedef {string | { one: string, other: string }} Wording The parameter `count` selects the singular or the plural. */
/**
 * @template W
 * @typedef {W extends { other: infer Plural } ? "count" | Placeholder<Plural>
 *   : W extends `${string}{${infer Name}}${infer Rest}` ? Name | Placeholder<Rest> : never} Placeholder
 */
/**
 * @template {string} Name
 * @typedef {[Name] extends [never] ? (values?: object) => string
 *   : (values: Record<Name, string | number> & Record<string, unknown>) => string} Message
 */

/**
 * Turns a part of the catalogue into one function per message, which fills in its `{placeholders}` and formats those that are numbers.
 * @template {Record<string, Record<Language, Wording>>} const Catalogue
 * @param {Catalogue} catalogue
 * @returns {{ [Key in keyof Catalogue]: Message<Placeholder<Catalogue[Key]["en"]>> }}
 */
export function messages(catalogue) {
  /** @type {(wording: Wording, values?: Record<string, any>) => string} */
  function format(wording, values = {}) {
    const template = typeof wording === "string" ? wording : wording[PLURAL.select(values.count) === "one" ? "one" : "other"];
    return template.replace(/\{(\w+)\}/g, (_, name) => (typeof values[name] === "number" ? number(values[name]) : values[name]));
  }
  return /** @type {any} */ (
    Object.fromEntries(Object.entries(catalogue).map(([key, wordings]) => [key, format.bind(null, wordings[language])]))
  );
}

/**
 * A message with an element in it, as children for `h`: `around((code) => text.lookingUp({ code }), userText(scanned))`.
 * @type {(message: (placeholder: string) => string, element: Node) => (Node | string)[]}
 */
export function around(message, element) {
  const [before, ...after] = message("\0").split("\0");
  return [before, element, ...after];
}
