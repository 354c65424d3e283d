// The service worker of a release build. The browser stores the site and the last valid config.json, so that the page
// opens while its host is down.
//
// A release build inserts the lists of the site's files and pages before this script (crates/site-build/src/release/worker.rs).
// It uses no library, so that `cargo install` can build it without npm. Its counterpart in the page is src/store/site_copy.rs.
//
// Invariants: The worker handles only requests for files of the site, pages of the application and config.json.
// Requests to a node on the page's own origin therefore never pass through it, and no response of a node is stored. The
// build that a tab runs is kept until that tab, or another one, has switched to a newer one.

const FILES = self.__WB_MANIFEST;
const SHELL = "/index.html";
const CONFIG = "/config.json";

/** The paths of the pages, in the syntax of src/routes.rs, from which the build takes them. */
const PAGES = self.PAGES;

/** Matches files with a content hash in their name or in that of their folder: `/app-0123456789abcdef/app.js`. */
const NAMED_BY_CONTENT = /^\/[\w-]+-[0-9a-f]{16}[/.]/;

const BUILDS = "vcube-build-";
/** The cache of this build. The shell contains the hashed names of all other files, so its revision identifies it. */
const BUILD = BUILDS + FILES.find(({ url }) => url === SHELL).revision;
/** The cache for data that are independent of the build. */
const KEPT = "vcube-kept";
/** The entry of that cache with the names of the activated builds, newest first. */
const TAKEN = "/taken-builds";
/** The number of activated builds to keep: the current one, and the previous one, which other tabs may still run. */
const TAKEN_AT_MOST = 2;
/** The entry of that cache with the configuration that was stored before the present one. */
const PREVIOUS_CONFIG = "/previous-config";
/** How long a page waits for the configuration of its host if one is stored, in milliseconds. */
const CONFIG_WAIT = 2_000;
/** A later response is used by the next page. Without a limit, it would prevent a new build from being activated. */
const CONFIG_TIMEOUT = 10_000;

const OWN_PATHS = new Set(FILES.map(({ url }) => url));
const PAGE_PATH = new RegExp(`^(${PAGES.map((path) => path.replace(/:\w+/, "[^/]+")).join("|")})/?$`);

self.addEventListener("fetch", (event) => {
  const response = answer(event);
  if (response) event.respondWith(response);
});

self.addEventListener("install", (event) => {
  skipForNodes(event);
  event.waitUntil(storeBuild().then(async () => removeAllBut(await takenBuilds())));
  // The page that registers this worker has already requested the configuration from the host itself.
  event.waitUntil(refreshConfiguration(new Request(CONFIG, { cache: "no-cache" })).catch(() => {}));
});

self.addEventListener("activate", (event) => event.waitUntil(Promise.all([take(), self.clients.claim()])));

// The user switches to the new build (`reloadPage` in index.html).
self.addEventListener("message", ({ data }) => {
  if (data?.type === "SKIP_WAITING") self.skipWaiting();
});

// A notification leads to the page that it is about. Some browsers display only notifications of a service worker.
self.addEventListener("notificationclick", (event) => {
  event.notification.close();
  const show = async () => {
    const [page] = await self.clients.matchAll({ type: "window" });
    return page ? page.focus() : self.clients.openWindow("/admin");
  };
  event.waitUntil(show());
});

/** Returns the response to a request, or nothing for one that is left to the browser. */
function answer(event) {
  const { request } = event;
  const { origin, pathname, search, searchParams } = new URL(request.url);
  if (request.method !== "GET" || origin !== location.origin) return null;
  if (OWN_PATHS.has(pathname) && !search) return storedOrFetched(pathname, BUILD, request);
  // A file of another build, for a tab that runs it. The host may have only those of the newest build.
  if (NAMED_BY_CONTENT.test(pathname)) return storedOrFetched(request, undefined, request);
  // Any other address than that of a page may belong to a node. Behind a proxy whose session has expired, only the host leads
  // to the page to sign in (src/shell/connection_banner.rs).
  if (request.mode === "navigate" && PAGE_PATH.test(pathname) && !searchParams.has("from-host")) {
    return storedOrFetched(SHELL, BUILD, request);
  }
  // A request that bypasses all caches checks whether the host is reachable, which a stored response cannot show.
  if (pathname !== CONFIG || request.cache === "no-store") return null;
  return searchParams.has("last-valid") ? restoreConfiguration(request) : configuration(event);
}

/** Returns an entry of a cache, or of any cache if none is named. If there is none, sends the request. */
async function storedOrFetched(key, cacheName, request) {
  return (await stored(key, cacheName)) ?? fetch(request);
}

function stored(key, cacheName) {
  return caches.match(key, { cacheName }).catch(() => undefined);
}

/** Stores the files of this build, one at a time. Fails unless each matches its hash. */
async function storeBuild() {
  const cache = await caches.open(BUILD);
  for (const { url, revision, integrity } of FILES) {
    // A file without a revision is named after its content, so every copy is the right one.
    if (!revision && (await cache.match(url))) continue;
    // Requests that the user is waiting for take precedence.
    const response = await fetch(url, { integrity, cache: revision ? "reload" : "default", priority: "low" });
    if (!response.ok) throw new Error(`${url}: status ${response.status}`);
    await cache.put(url, asKept(response));
  }
}

/** Returns the configuration of the host, or the stored one if the host does not provide JSON in time. */
async function configuration(event) {
  const refreshed = refreshConfiguration(event.request);
  const usable = refreshed.then(({ response, isJson }) => isJson && response).catch(() => false);
  event.waitUntil(usable);
  const late = new Promise((resolve) => setTimeout(resolve, CONFIG_WAIT));
  // If none is stored, the page displays the response of the host.
  return (await Promise.race([usable, late])) || (await stored(CONFIG, KEPT)) || (await refreshed).response;
}

/** Requests the configuration from the host, and stores it if it is JSON. */
async function refreshConfiguration(request) {
  const response = await fetch(new Request(request, { signal: AbortSignal.timeout(CONFIG_TIMEOUT) }));
  const isJson = response.ok && isJsonText(await response.clone().arrayBuffer());
  // A browser without room for it still gets the response.
  if (isJson) await storeConfiguration(asKept(response.clone())).catch(() => {});
  return { response, isJson };
}

/** Stores a configuration. Only the page knows whether it is valid, so the one that it replaces is kept too. */
async function storeConfiguration(response) {
  const kept = await caches.open(KEPT);
  const before = await kept.match(CONFIG);
  if (before && (await before.clone().text()) !== (await response.clone().text())) await kept.put(PREVIOUS_CONFIG, before);
  await kept.put(CONFIG, response);
}

/** Returns to the previous configuration, because the page has refused the present one (src/config/load.rs). */
async function restoreConfiguration(request) {
  const previous = await stored(PREVIOUS_CONFIG, KEPT);
  if (!previous) return fetch(request);
  await (await caches.open(KEPT)).put(CONFIG, previous.clone());
  return previous;
}

/** Accepts any encoding in which editors save JSON. crates/site-config/src/text.rs reads the same file in the page. */
function isJsonText(buffer) {
  const [first, second] = new Uint8Array(buffer);
  const utf16 = first === 0xff || second === 0 ? "utf-16le" : first === 0xfe || first === 0 ? "utf-16be" : null;
  try {
    JSON.parse(new TextDecoder(utf16 ?? "utf-8").decode(buffer));
    return true;
  } catch {
    return false;
  }
}

/**
 * Returns a response as it is stored. Its Content-Security-Policy allows every node, because the nodes may change without a
 * new build. It has no `Vary`, with which the browser would find it only for requests with equal headers, or refuse to
 * store it.
 */
function asKept(response) {
  const name = "Content-Security-Policy";
  const headers = new Headers(response.headers);
  headers.delete("Vary");
  const policy = headers.get(name);
  if (policy) headers.set(name, policy.replace(/\bconnect-src\b[^;,]*/gi, "connect-src *"));
  return new Response(response.body, { status: response.status, statusText: response.statusText, headers });
}

/** Prevents requests to nodes from starting this worker. Without support for such routes, it ignores these requests. */
function skipForNodes(event) {
  const { hostname, port, protocol } = location;
  const ownOrigin = { protocol: protocol.slice(0, -1), hostname, port };
  const conditions = [
    { not: { urlPattern: ownOrigin } },
    ...["/api/*", "/reservations*", "/node/*"].map((pathname) => ({ urlPattern: { ...ownOrigin, pathname } })),
  ];
  event.addRoutes?.(conditions.map((condition) => ({ condition, source: "network" }))).catch(() => {});
}

async function takenBuilds() {
  const names = await caches.match(TAKEN, { cacheName: KEPT });
  return names ? names.json() : [];
}

/** Records this build as the one in use. */
async function take() {
  const before = (await takenBuilds()).filter((name) => name !== BUILD);
  const taken = [BUILD, ...before].slice(0, TAKEN_AT_MOST);
  const kept = await caches.open(KEPT);
  await kept.put(TAKEN, new Response(JSON.stringify(taken)));
  await removeAllBut(taken);
}

/** Removes the builds older than this one, except `names`. Newer ones may still be installing. */
async function removeAllBut(names) {
  const builds = (await caches.keys()).filter((name) => name.startsWith(BUILDS));
  const older = builds.slice(0, Math.max(builds.indexOf(BUILD), 0));
  await Promise.all(older.filter((name) => !names.includes(name)).map((name) => caches.delete(name)));
}
