// Applies the language and the theme before the first paint, and predicts which page the application will open:
// `vcube.visit`. The prediction decides only what is displayed and loaded first; the application decides who is signed in.
"use strict";
{
  const root = document.documentElement;
  root.lang = language();
  const theme = attempt(() => localStorage.getItem("vcube.theme"));
  if (theme) root.dataset.theme = theme;

  const role = storedRole();
  // A tab that a link of the application has opened may be given the session of another tab.
  const isVisitor = !role && !document.referrer.startsWith(`${location.origin}/`);
  vcube.visit = { role, page: comingPage(isVisitor), pageWithSession: comingPage(false) };

  /** Returns the language in which the application will start (`Lang::first_of`). */
  function language() {
    const chosen = attempt(() => localStorage.getItem("vcube.lang")) ?? "";
    const wanted = [chosen, ...navigator.languages].map((tag) => tag.split(/[-_]/)[0].trim().toLowerCase());
    return wanted.find((tag) => vcube.languages.includes(tag)) ?? root.lang;
  }

  function storedRole() {
    return attempt(() => {
      const session = sessionStorage.getItem("vcube.session") ?? localStorage.getItem("vcube.kept-session");
      return JSON.parse(session).role.trim().toUpperCase();
    });
  }

  /** Returns an entry of `vcube.pages`, or nothing if the page cannot be known, does not exist or is refused. */
  function comingPage(isVisitor) {
    const path = location.pathname.replace(/(.)\/$/, "$1");
    if (vcube.toHome.includes(path)) {
      return isVisitor ? pageAt("/login") : vcube.pages.find((page) => page.homeOf === role);
    }
    if (path === "/departures" && role === "USER") return pageAt("/user");

    const page = pageAt(path);
    if (!page || page.roles.length === 0) return page;
    if (isVisitor) return pageAt("/login");
    return !role || page.roles.includes(role) ? page : undefined;
  }

  function pageAt(path) {
    const matches = (pattern) => new RegExp(`^${pattern.replace(/:\w+/, "[^/]+")}$`).test(path);
    return vcube.pages.find((page) => page.paths.some(matches));
  }

  /** Returns the result of `read`, or nothing if it fails: a browser may refuse storage, which may contain anything. */
  function attempt(read) {
    try {
      return read();
    } catch {
      return undefined;
    }
  }
}
