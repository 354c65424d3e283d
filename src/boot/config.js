// Requests the configuration for src/config/load.rs in parallel with the wasm, which saves a round trip. A preload link
// would not revalidate a cached copy, so the list of nodes could be days old.
window.configAnswer = fetch("/config.json", { cache: "no-cache" }).catch(() => null);
// With the copy that the service worker has stored, the application can start before a slow host has answered.
if (navigator.serviceWorker?.controller) {
  window.configStored = caches.match("/config.json", { cacheName: "vcube-kept" }).catch(() => null);
  window.configAnswer.then(() => delete window.configStored);
}
