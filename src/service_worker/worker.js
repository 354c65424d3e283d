// The service worker of a release build. The browser stores the site and the last valid config.json, so that the page
// opens while its host is down. Of the chunks, it stores those that a page has asked for, in this build or an earlier one.
//
// A release build inserts the lists of the site's files, pages and chunks before this script
// (crates/site-build/src/release/worker.rs).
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

/** The files of each chunk. Some belong to several. */
const CHUNKS = self.CHUNKS;

/** Matches files with a content hash in their name or in that of their folder: `/app-0123456789abcdef/app.js`. */
const NAMED_BY_CONTENT = /^\/[\w-]+-[0-9a-f]{16}[/.]/;

const BUILDS = "vcube-build-";
/** The cache of this build. The shell contains the hashed names of all other files, so its revision identifies it. */
const BUILD = BUILDS + FILES.find(({ url }) => url === SHELL).revision;
/** The cache for data that are independent of the build. */
const KEPT = "vcube-kept";
/** The entry of that cache with the names of the activated builds, newest first. */
const TAKEN = "/taken-builds";
/** Followed by the name of a chunk that a page has asked for, this is an empty entry of that cache. */
const WANTED = "/wanted-chunks/";
/** The number of activated builds to keep: the current one, and the previous one, which other tabs may still run. */
const TAKEN_AT_MOST = 2;
/** The entry of that cache with the configuration that was stored before the present one. */
const PREVIOUS_CONFIG = "/previous-config";
/** How long a page waits for the configuration of its host if one is stored, in milliseconds. */
const CONFIG_WAIT = 2_000;
/** A later response is used by the next page. Without a limit, it would prevent a new build from being activated. */
const CONFIG_TIMEOUT = 10_000;
/** A download that hangs must not hold up later ones. The largest file takes under a minute at 10 KB/s. */
const FILE_TIMEOUT = 120_000;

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

self.addEventListener("message", (event) => {
  const { data } = event;
  // The user switches to the new build (src/boot/reload.js).
  if (data?.type === "SKIP_WAITING") self.skipWaiting();
  // A page with files that this build lacks is of another one (src/boot/reload.js).
  if (data?.type === "NAME_BUILD") {
    const hasAll = data.paths.every((path) => !NAMED_BY_CONTENT.test(path) || OWN_PATHS.has(path));
    event.ports[0].postMessage(hasAll ? BUILD : null);
  }
  // After a failure, the page asks again within a minute.
  if (data?.type === "STORE_CHUNKS") event.waitUntil(addChunks(data.chunks).catch(() => {}));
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
  if (searchParams.has("last-valid")) return restoreConfiguration(request);
  // An open page has a configuration already, and wants to know what the host says (src/store/site_list).
  if (request.headers.get("Accept") === "application/json") {
    return refreshConfiguration(request).then(({ response }) => response, Response.error);
  }
  return configuration(event);
}

/** Returns an entry of a cache, or of any cache if none is named. If there is none, sends the request. */
async function storedOrFetched(key, cacheName, request) {
  return (await stored(key, cacheName)) ?? fetch(request);
}

function stored(key, cacheName) {
  return caches.match(key, { cacheName }).catch(() => undefined);
}

/** Stores the files that every page needs, and then the wanted chunks: the page names its own meanwhile. */
async function storeBuild() {
  const cache = await caches.open(BUILD);
  const optional = Object.values(CHUNKS).flat();
  // The PNG files are the icons with which the page is installed, of which the system keeps its own copies.
  const common = FILES.filter(({ url }) => !optional.includes(url) && !url.endsWith(".png"));
  await storeFiles(cache, common);
  await storeFiles(cache, filesOf(await wantedChunks()));
}

/** Stores chunks, and records them for later builds. */
async function addChunks(chunks) {
  const [kept, cache] = await Promise.all([caches.open(KEPT), caches.open(BUILD)]);
  for (const chunk of chunks) {
    if (!(await kept.match(WANTED + chunk))) await kept.put(WANTED + chunk, new Response());
  }
  await storeFiles(cache, filesOf(chunks));
}

async function wantedChunks() {
  const wanted = [];
  for (const chunk of Object.keys(CHUNKS)) {
    if (await stored(WANTED + chunk, KEPT)) wanted.push(chunk);
  }
  // The builds that kept no such record stored everything, on which any role may rely.
  const followsWholeCopy = wanted.length === 0 && (await takenBuilds()).length > 0;
  return followsWholeCopy ? Object.keys(CHUNKS) : wanted;
}

function filesOf(chunks) {
  return FILES.filter(({ url }) => chunks.some((chunk) => CHUNKS[chunk]?.includes(url)));
}

/** Stores files one at a time, after those that were asked for earlier. Fails unless each matches its hash. */
function storeFiles(cache, files) {
  return navigator.locks.request(BUILD, async () => {
    for (const { url, revision, integrity } of files) {
      // A file without a revision is named after its content, so every copy is the right one.
      if (!revision && (await cache.match(url))) continue;
      // Requests that the user is waiting for take precedence.
      const signal = AbortSignal.timeout(FILE_TIMEOUT);
      const response = await fetch(url, { integrity, signal, cache: revision ? "reload" : "default", priority: "low" });
      if (!response.ok) throw new Error(`${url}: status ${response.status}`);
      await cache.put(url, asKept(response));
    }
  });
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
  if (before) {
    // The page is waiting, and the file has usually not changed.
    if ((await before.clone().text()) === (await response.clone().text())) return;
    await kept.put(PREVIOUS_CONFIG, before);
  }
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
