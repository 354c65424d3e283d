// Displays the login form or the outline of the coming page in first_frame.html, and records for
// src/browser/first_frame.rs what a person does with the form.
"use strict";
{
  const { page, pageWithSession, role } = vcube.visit;
  const language = document.documentElement.lang;
  const frame = document.getElementById("boot");
  const form = frame.querySelector("form");

  for (const element of frame.querySelectorAll(`[data-${language}]`)) {
    element.textContent = element.dataset[language];
  }

  const query = new URLSearchParams(location.search);
  const here = location.pathname + location.search;
  const registration = query.get("tab");
  if (page?.layout !== "login") {
    showPage(page);
  } else if (Object.hasOwn(vcube.registrationHeadings, registration)) {
    showOutline("login", vcube.registrationHeadings[registration]);
  } else if (pageWithSession === page) {
    showForm(query.get("next"));
  } else {
    showForm(here);
    // Browsers have no locks on plain HTTP, and may refuse them.
    expectSessionOfAnotherTab().catch(() => {});
  }

  /** A new tab is given the session of a signed-in one, each of which holds a lock (src/session/handover.rs). */
  async function expectSessionOfAnotherTab() {
    const { held } = await navigator.locks.query();
    const isOffered = held.some(({ name }) => name.startsWith("vcube.signed-in."));
    if (isOffered && !form.matches(":focus-within")) showPage(pageWithSession);
  }

  function showPage(coming) {
    frame.querySelector(".header-page").textContent = coming?.name[language] ?? "";

    const signIn = frame.querySelector(".header-sign-in");
    const isPublic = coming?.roles.length === 0;
    signIn.hidden = Boolean(role) || !isPublic;
    if (query.has("vehicle")) leadBack(signIn, here);

    showOutline(coming?.layout, coming?.heading);
  }

  function showOutline(layout, heading) {
    // Browsers put saved passwords into hidden forms too.
    form.remove();
    frame.querySelector("#boot-login").hidden = true;

    const outline = frame.querySelector("#boot-outline");
    outline.dataset.layout = layout ?? "";
    outline.querySelector("h1").textContent = heading?.[language] ?? document.title;
    outline.hidden = false;
  }

  /** Makes a link to the login page lead to `next` afterwards. */
  function leadBack(link, next) {
    const url = new URL(link.href);
    url.searchParams.set("next", next);
    link.href = url;
  }

  function showForm(next) {
    frame.querySelector("#boot-login").hidden = false;
    // Without HTTPS, browsers keep no offline copy of the page.
    form.querySelector(".login-keep small").hidden = !isSecureContext;
    if (next) frame.querySelectorAll(".tab[href]").forEach((tab) => leadBack(tab, next));

    // When they fill in a form, Chromium sends no such event, Firefox a replacement, and extensions untrusted ones.
    form.addEventListener("beforeinput", ({ isTrusted, inputType }) => {
      if (isTrusted && inputType !== "insertReplacementText") form.dataset.typed = "";
    });

    form.addEventListener("submit", (event) => {
      event.preventDefault();
      form.dataset.sent = "";
      const button = form.querySelector("button");
      button.setAttribute("aria-busy", "true");
      button.textContent = button.getAttribute(`data-sending-${language}`) ?? button.dataset.sending;
    });
  }
}
