// Displays an error if the application cannot start or has stopped, because it can then no longer do so itself.
"use strict";
{
  const TEXTS = {
    fr: {
      stopped:
        "L’application s’est arrêtée à cause d’une erreur. Une réservation en cours sera terminée après le rechargement.",
      belowRoot: "Ce site doit être servi à la racine de son hôte, et non dans un sous-dossier.",
      noWasm: "Ce site a besoin de WebAssembly, désactivé dans ce navigateur. Activez-le, ou changez de navigateur.",
      reload: "Recharger la page",
      details: "Détails",
    },
    en: {
      stopped:
        "The application has stopped because of an error. A reservation in progress will be finished after reloading.",
      belowRoot: "This site has to be served at the root of its host, and not below a path.",
      noWasm: "This site needs WebAssembly, which is turned off in this browser. Turn it on, or use another browser.",
      reload: "Reload the page",
      details: "Details",
    },
  };
  const FILE_CHECK_TIMEOUT_MS = 2_000;
  /** The page reloads itself at most once in this time. */
  const RELOAD_INTERVAL_MS = 60_000;

  let isExplaining = false;

  // The panic hook (src/main.rs) dispatches this event with the message, file and line.
  addEventListener("panic", (event) => show("stopped", event.detail));
  addEventListener("error", onError, true);
  addEventListener("unhandledrejection", onError);
  // This first change follows the end of the HTML, and precedes the start of the application.
  document.addEventListener("readystatechange", refuseBuildForFolder, { once: true });

  function onError(event) {
    // A preload is only a hint. Whatever needs the file deals with its absence.
    if (event.target.rel === "preload") return;

    const error = event.error || event.reason;
    if (window.WebAssembly && error instanceof WebAssembly.RuntimeError) {
      show("stopped", describe(event, error));
    } else if (document.getElementById("boot") && isOwn(event, error) && !isExplaining) {
      isExplaining = true;
      const details = describe(event, error);
      explainFailedStart(details).catch(() => show("stopped", details));
    }
  }

  function describe(event, error) {
    if (error) return `${error}\n${error.stack ?? ""}`;
    return event.message || event.target.src || event.target.href || event.type;
  }

  /** Returns whether an error comes from a file of this site. Browser extensions raise errors in the page too. */
  function isOwn({ target, filename }, error) {
    const sources = [filename, target.src, target.href, error?.stack].join(" ");
    const ownPaths = sources.split(location.origin).slice(1);
    return target.type === "module" || ownPaths.some((path) => /^[^\s:?]*\.(js|wasm|css)\b/.test(path));
  }

  /** A build that was made for a folder (`--public-url`) finds its files there, but neither its pages nor config.json. */
  function refuseBuildForFolder() {
    const [folder] = foldersOfPage();
    const file = linkedFiles().find((path) => folder && path.startsWith(`${folder}/`));
    if (file) show("belowRoot", file);
  }

  /** A file is missing if the site was copied to a folder, or if its host has just been upgraded to another build. */
  async function explainFailedStart(details) {
    if (!window.WebAssembly) return show("noWasm", details);

    const file = await firstMissing(linkedFiles());
    if (!file) return show("stopped", details);

    for (const folder of foldersOfPage()) {
      if (!(await isMissing(folder + file))) return show("belowRoot", details);
    }

    if (Date.now() - sessionStorage.getItem("vcube.reloaded") < RELOAD_INTERVAL_MS) return show("stopped", details);
    sessionStorage.setItem("vcube.reloaded", Date.now());
    reloadPage();
  }

  function linkedFiles() {
    const links = document.querySelectorAll("link[rel=modulepreload], link[rel=stylesheet]");
    return [...links].map((link) => new URL(link.href).pathname);
  }

  /** Returns `/a` and `/a/b` for the page at `/a/b`. */
  function foldersOfPage() {
    const names = location.pathname.split("/").filter(Boolean);
    return names.map((_, index) => `/${names.slice(0, index + 1).join("/")}`);
  }

  async function firstMissing(paths) {
    for (const path of paths) {
      if (await isMissing(path)) return path;
    }
  }

  async function isMissing(path) {
    const signal = AbortSignal.timeout(FILE_CHECK_TIMEOUT_MS);
    const { ok, status, headers } = await fetch(path, { method: "HEAD", cache: "no-store", signal });
    // Many hosts answer with the page itself for a file that they do not have.
    return status === 404 || (ok && /html/.test(headers.get("content-type")));
  }

  function show(reason, details) {
    if (document.getElementById("stopped")) return;
    const texts = TEXTS[document.documentElement.lang] ?? TEXTS.fr;

    const reload = element("button", texts.reload);
    reload.type = "button";
    reload.className = "btn";
    reload.onclick = reloadPage;

    const more = element("details", element("summary", texts.details), element("pre", details));
    const box = element("div", texts[reason], " ", reload, more);
    box.id = "stopped";
    box.dataset.reason = reason;
    box.setAttribute("role", "alert");
    document.body.prepend(box);
  }

  function element(tag, ...content) {
    const created = document.createElement(tag);
    created.append(...content);
    return created;
  }
}
