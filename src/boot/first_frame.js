// Displays the login form or the outline of the coming page in first_frame.html, and records for
// src/browser/first_frame.rs what a person does with the form.
"use strict";
{
  const { page, role } = vcube.visit;
  const language = document.documentElement.lang;
  const frame = document.getElementById("boot");
  const form = frame.querySelector("form");

  for (const element of frame.querySelectorAll(`[data-${language}]`)) {
    element.textContent = element.dataset[language];
  }

  const isLogin = page?.layout === "login";
  const tab = new URLSearchParams(location.search).get("tab");
  if (!isLogin) {
    showHeader();
    showOutline(page?.heading);
  } else if (Object.hasOwn(vcube.registrationHeadings, tab)) {
    showOutline(vcube.registrationHeadings[tab]);
  } else {
    showForm();
  }

  function showHeader() {
    frame.querySelector(".header-page").textContent = page?.name[language] ?? "";
    const isPublic = page?.roles.length === 0;
    frame.querySelector(".header-sign-in").hidden = Boolean(role) || !isPublic;
  }

  function showOutline(heading) {
    // Browsers put saved passwords into hidden forms too.
    form.remove();

    const outline = document.getElementById("boot-outline");
    outline.dataset.layout = page?.layout ?? "";
    outline.querySelector("h1").textContent = heading?.[language] ?? document.title;
    outline.hidden = false;
  }

  function showForm() {
    document.getElementById("boot-login").hidden = false;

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
