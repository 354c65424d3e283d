// A browser's translation feature replaces text nodes with `font` elements. Later updates by the application would change
// text nodes that are no longer displayed, and a seat that was taken would remain "free". A text node that changes is
// therefore restored to its place, and the browser translates it again.
"use strict";
{
  const translationOf = new WeakMap();
  const translations = new WeakSet();

  const textChanges = new MutationObserver((records) => {
    for (const { target } of records) {
      const translation = translationOf.get(target);
      if (translation?.isConnected) translation.replaceWith(target);
    }
  });

  const replacements = new MutationObserver((records) => records.forEach(watchTranslatedTexts));
  replacements.observe(document.documentElement, { childList: true, subtree: true });

  function watchTranslatedTexts({ removedNodes, addedNodes, previousSibling, nextSibling }) {
    for (const text of removedNodes) {
      if (text.nodeType !== Node.TEXT_NODE || text.isConnected) continue;

      const candidates = [...addedNodes, previousSibling, nextSibling];
      const translation = candidates.find((node) => node?.nodeName === "FONT" && !translations.has(node));
      if (!translation) continue;

      translations.add(translation);
      translationOf.set(text, translation);
      textChanges.observe(text, { characterData: true });
    }
  }
}
