// Requests the wasm of a release build: the first chunk, and those of the coming page. The application itself could ask
// for these only after it has started. The build defines `vcube.build` (crates/site-build/src/release/site.rs).
"use strict";
{
  const { firstChunk, chunks } = vcube.build;
  const { page, role } = vcube.visit;

  // The first chunk is compiled while it arrives. It has no preload link, because Chromium does not use its cache of
  // compiled code for a preloaded response. After a failure, wasm-bindgen's script gets a new response and reports why.
  const response = fetch(firstChunk);
  vcube.wasm = window.WebAssembly?.compileStreaming(response).catch(() => fetch(firstChunk));

  // The others follow it, so that the application starts and calls the nodes while they are still arriving.
  response.then(preloadPage, () => {});

  function preloadPage() {
    const coming = page?.layout === "login" ? vcube.pages.find(({ homeOf }) => homeOf === role) : page;
    for (const href of chunks[coming?.chunk] ?? []) {
      const link = Object.assign(document.createElement("link"), {
        rel: "preload",
        as: "fetch",
        crossOrigin: "",
        href,
      });
      document.head.append(link);
    }
  }
}
