// @ts-check
// Compares document numbers and suppliers' names as people type them.

/**
 * What different spellings of a number or a name share. It is the model's `spelling_key`, and also ignores accents.
 * @param {string | null | undefined} text
 */
export const spellingKey = (text) =>
  (text ?? "")
    .normalize("NFKD")
    .toLowerCase()
    .replace(/[\u0300-\u036f]/g, "")
    .replace(/(\d)[\s\p{P}]+(?=\d)|[\s\p{P}]/gu, (_, digit) => (digit ? `${digit}-` : ""))
    .replace(/(?<!\d)0+(?=\d)/g, "");

/**
 * Whether one name is part of the other, as with `Acme` and `Acme Ltd`. A missing name may be any supplier.
 * @type {(one?: string | null, other?: string | null) => boolean}
 */
export const mayBeOneSupplier = (one, other) =>
  spellingKey(one).includes(spellingKey(other)) || spellingKey(other).includes(spellingKey(one));
