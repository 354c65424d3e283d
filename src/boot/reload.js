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
