// The service worker of a release build. The browser stores the site and the last valid config.json, so that the page
// opens while its host is down.
//
// `cargo xtask build --release` inserts the list of the site's files and the modules of workbox before this script
// (crates/site-build/src/release/workbox.rs). Its counterpart in the page is src/store/site_copy.rs.
//
// Invariants: The worker handles only requests for files of the site, pages of the application and config.json.
// Requests to a node on the page's own origin therefore never pass through it, and no response of a node is stored. The
// build that a tab runs is kept until that tab, or another one, has switched to a newer one.

const { core, precaching, routing, strategies } = workbox;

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

// Files of this build.
const site = new precaching.PrecacheController({
  cacheName: BUILD,
  plugins: [
    {
      // Requests that the user is waiting for take precedence.
      requestWillFetch: async ({ request }) => new Request(request, { priority: "low" }),
      cacheWillUpdate: async ({ response }) => (response.status < 400 ? asKept(response) : null),
    },
  ],
});
site.addToCacheList(FILES);
routing.registerRoute(new precaching.PrecacheRoute(site, { cleanURLs: false, directoryIndex: "" }));

// Files of another build, for a tab that runs it. The host may have only those of the newest build.
routing.registerRoute(
  ({ sameOrigin, url }) => sameOrigin && NAMED_BY_CONTENT.test(url.pathname),
  async ({ request }) => (await caches.match(request, { ignoreVary: true })) ?? fetch(request),
);

// Pages. Any other address may belong to a node, and is left to the browser.
const paths = PAGES.map((path) => path.replace(/:\w+/, "[^/?]+")).join("|");
routing.registerRoute(
  new routing.NavigationRoute(site.createHandlerBoundToURL(SHELL), {
    allowlist: [new RegExp(`^(${paths})/?(\\?|$)`)],
    // Behind a proxy whose session has expired, only the host leads to the page to sign in (src/shell/connection_banner.rs).
    denylist: [/[?&]from-host\b/],
  }),
);

// The configuration: from the host, or the last valid one if the host does not provide it in time.
const configuration = new strategies.NetworkFirst({
  cacheName: KEPT,
  matchOptions: { ignoreVary: true },
  networkTimeoutSeconds: 2,
  plugins: [
    {
      // A late response is used by the next page. The timeout is needed because a pending request would prevent a new
      // build from being activated.
      requestWillFetch: async ({ request }) => new Request(request, { signal: AbortSignal.timeout(10_000) }),
      // A response that is not JSON counts as missing.
      async fetchDidSucceed({ response, state }) {
        state.refused = response.clone();
        if (!response.ok) throw new Error(`${CONFIG}: status ${response.status}`);
        parsed(await response.clone().arrayBuffer());
        return response;
      },
      cacheWillUpdate: async ({ response }) => asKept(response),
      // If none is stored, the page displays the response of the host.
      handlerDidError: async ({ state }) => state.refused,
    },
  ],
});
routing.registerRoute(
  // A request that bypasses all caches checks whether the host is reachable, which a stored response cannot show.
  ({ request, sameOrigin, url }) => sameOrigin && url.pathname === CONFIG && request.cache !== "no-store",
  configuration,
);

self.addEventListener("install", (event) => {
  skipForNodes(event);
  event.waitUntil(site.install(event).then(async () => removeAllBut(await takenBuilds())));
  // The page that registers this worker has already requested the configuration from the host itself.
  const request = new Request(CONFIG, { cache: "no-cache" });
  event.waitUntil(configuration.handle({ event, request }).catch(() => {}));
});

self.addEventListener("activate", (event) => event.waitUntil(take()));
core.clientsClaim();

// The user switches to the new build (`reloadPage` in index.html).
self.addEventListener("message", ({ data }) => {
  if (data?.type === "SKIP_WAITING") self.skipWaiting();
});

/** Parses JSON in any encoding in which editors save it. src/config/text.rs reads the same file in the page. */
function parsed(buffer) {
  const [first, second] = new Uint8Array(buffer);
  const utf16 = first === 0xff || second === 0 ? "utf-16le" : first === 0xfe || first === 0 ? "utf-16be" : null;
  return JSON.parse(new TextDecoder(utf16 ?? "utf-8").decode(buffer));
}

// A notification leads to the page that it is about. Some browsers display only notifications of a service worker.
self.addEventListener("notificationclick", (event) => {
  event.notification.close();
  const show = async () => {
    const [page] = await self.clients.matchAll({ type: "window" });
    return page ? page.focus() : self.clients.openWindow("/admin");
  };
  event.waitUntil(show());
});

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
