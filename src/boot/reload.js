// Reloads the page. A plain reload would start the stored build again while a newer one is waiting (src/service_worker),
// so the newer one is activated first.
window.reloadPage = async () => {
  const ACTIVATION_TIMEOUT_MS = 3_000;
  try {
    const { waiting } = await navigator.serviceWorker.getRegistration();
    if (waiting) {
      await new Promise((resolve) => {
        navigator.serviceWorker.addEventListener("controllerchange", resolve);
        setTimeout(resolve, ACTIVATION_TIMEOUT_MS);
        waiting.postMessage({ type: "SKIP_WAITING" });
      });
    }
  } catch {
    // This browser has no service worker for the site.
  }
  location.reload();
};

// Resolves to whether a service worker has another build than this page (src/store/site_copy.rs). Behind a balancer, a worker
// that is new to the browser may have the page's own. That is the build of the first worker that has the page's files.
window.isOtherBuild = (() => {
  let own = null;
  return async (worker) => {
    const links = document.querySelectorAll("link[rel=modulepreload], link[rel=stylesheet]");
    const paths = Array.from(links, (link) => link.getAttribute("href"));
    const { port1, port2 } = new MessageChannel();
    worker.postMessage({ type: "NAME_BUILD", paths }, [port2]);
    const { data: build } = await new Promise((resolve) => (port1.onmessage = resolve));
    own ??= build;
    return build === null || build !== own;
  };
})();
