// Runs before a page's own scripts. It signs in with KEY, and measures from the page's first request until it is no longer busy.
/* global KEY */
const QUIET_MS = 150;
let [began, busyAt, pending, failure] = [undefined, 0, 0, ""];

sessionStorage.setItem("holdfast-api-key", KEY);
localStorage.setItem("holdfast-office-session", "sweep");
sessionStorage.setItem("holdfast-office-credential", JSON.stringify({ token: KEY, name: "Sweep", sessionId: "sweep", generation: 1 }));

const send = fetch;
globalThis.fetch = async (url, options) => {
  began ??= performance.now();
  pending++;
  try {
    const response = await send(url, options);
    if (response.status >= 500) failure = `${response.url}: ${response.status}`;
    if (!response.url.includes("/feed")) await response.clone().arrayBuffer();
    return response;
  } finally {
    pending--;
    busyAt = performance.now();
  }
};

globalThis.loadTime = async () => {
  for (;;) {
    if (began === undefined || pending > 0 || document.querySelector("[aria-busy]")) busyAt = performance.now();
    if (performance.now() - busyAt > QUIET_MS) return failure || document.querySelector(".o-problem")?.textContent || busyAt - began;
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
};
