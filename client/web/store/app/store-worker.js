// @ts-check
// The service worker, which serves the page's own files from the browser's cache. It leaves requests to the API alone.
//
// The node puts a line before this file that sets `self.RELEASE`, so the browser installs a new worker whenever any file has changed.

const worker = /** @type {any} */ (self);
/** @type {{ version: string, paths: string[] }} */
const { version, paths } = worker.RELEASE;
const CACHE = `holdfast-${version}`;

/**
 * During a rolling upgrade, a load balancer may serve files of two releases. The installation then fails, and is repeated later.
 * @param {string} path
 */
async function fetchOfThisRelease(path) {
  // The page has just loaded most files, so the HTTP cache has them.
  for (const cache of /** @type {RequestCache[]} */ (["force-cache", "reload"])) {
    const response = await fetch(path, { cache });
    if (response.ok && (response.headers.get("etag")?.includes(version) ?? cache === "reload")) return response;
  }
  throw new Error(`${path} is not of release ${version}`);
}

async function download() {
  const cache = await caches.open(CACHE);
  // One at a time, which leaves the connections to the page.
  for (const path of paths) if (!(await cache.match(path))) await cache.put(path, await fetchOfThisRelease(path));
  await worker.skipWaiting();
}

async function takeOver() {
  for (const name of await caches.keys()) if (name.startsWith("holdfast-") && name !== CACHE) await caches.delete(name);
  await worker.clients.claim();
}

worker.addEventListener("install", (/** @type {any} */ event) => event.waitUntil(download()));
worker.addEventListener("activate", (/** @type {any} */ event) => event.waitUntil(takeOver()));
worker.addEventListener("fetch", (/** @type {{ request: Request, respondWith: (response: Promise<Response>) => void }} */ event) => {
  const { pathname } = new URL(event.request.url);
  if (event.request.method !== "GET" || !paths.includes(pathname)) return;
  event.respondWith(caches.match(pathname, { cacheName: CACHE }).then((cached) => cached ?? fetch(event.request)));
});
