// @ts-check
// The uploads that this browser has made, so that one can be followed and undone after its page has been left.

/** @typedef {{ runId: string, name: string, at: number, by: string | null }} Upload */

const STORED = "holdfast-office-uploads";
const REMEMBERED_UPLOADS = 10;

/** @type {Map<string, { progress: HTMLElement, ended: Promise<unknown> }>} The uploads that this tab is waiting for, by run. */
export const running = new Map();

/** @returns {Upload[]} Newest first. */
export const uploads = () => JSON.parse(localStorage.getItem(STORED) ?? "[]");

/** @param {Upload} upload */
export const remember = (upload) =>
  localStorage.setItem(
    STORED,
    JSON.stringify([upload, ...uploads().filter(({ runId }) => runId !== upload.runId)].slice(0, REMEMBERED_UPLOADS)),
  );
