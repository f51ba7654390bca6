// Runs before the first paint. Sends the theme and time zone to the server in cookies. The first visit, or a changed
// system setting, causes one reload before the page is shown.
(() => {
  const readCookies = () => Object.fromEntries(document.cookie.split('; ').map((c) => c.split('=')));
  const path = document.baseURI ? new URL(document.baseURI).pathname : '/';
  const setCookie = (name, value) => {
    document.cookie = `${name}=${encodeURIComponent(value)}; path=${path}; max-age=31536000; samesite=lax`;
  };
  const darkSchemeQuery = matchMedia('(prefers-color-scheme: dark)');
  const html = document.documentElement;

  function savePreferences() {
    const theme = readCookies()['dcron-theme'] || 'system';
    const dark = theme === 'dark' || (theme !== 'light' && darkSchemeQuery.matches) ? '1' : '0';
    const zone =
      decodeURIComponent(readCookies()['dcron-zone-chosen'] || '') ||
      Intl.DateTimeFormat().resolvedOptions().timeZone ||
      'UTC';
    setCookie('dcron-dark', dark);
    setCookie('dcron-zone', zone);
    return { dark, zone, areCookiesEnabled: readCookies()['dcron-dark'] === dark };
  }

  const preferences = savePreferences();
  const lastReloadedFor = sessionStorage.getItem('dcron-told');
  const wanted = preferences.dark + preferences.zone;
  if (
    preferences.areCookiesEnabled &&
    !('once' in html.dataset) &&
    lastReloadedFor !== wanted &&
    (html.dataset.dark !== preferences.dark || html.dataset.zone !== preferences.zone)
  ) {
    sessionStorage.setItem('dcron-told', wanted);
    location.reload();
  }

  // Redirect bookmarks of Dkron's UI.
  const dkronRoute = /^#\/jobs(\/[^/?]+)?/.exec(location.hash);
  if (dkronRoute) location.replace(`${path}jobs${dkronRoute[1] || ''}`);

  // Drafts are not in the URL, so save them in session storage. The page restores them after any kind of reload.
  const getDraftKey = (kind) => kind + location.pathname + location.search;
  function savePageState() {
    for (const field of document.querySelectorAll('[data-kept]'))
      if (field.value !== (field.dataset.begun || ''))
        sessionStorage.setItem(
          getDraftKey(field.dataset.kept),
          JSON.stringify({ revision: Number(field.dataset.revision) || null, text: field.value }),
        );
    sessionStorage.setItem('dcron-places', JSON.stringify(scrollPositions));
  }
  addEventListener('pagehide', savePageState);

  // Signing out deletes drafts, so that the next user cannot see them. It also suppresses the reload in
  // onSessionEnded(), because the browser is already navigating to the sign-in page.
  let isSigningOut = false;
  document.addEventListener('submit', (e) => {
    isSigningOut = e.target.matches('[action=sign-out]');
    if (isSigningOut)
      for (const key of Object.keys(sessionStorage)) if (key.startsWith('dcron-')) sessionStorage.removeItem(key);
  });

  function reload() {
    addEventListener('beforeunload', (e) => e.stopImmediatePropagation(), true);
    location.reload();
  }

  // The scroll position of each history entry. After back navigation, the page needs some time to grow to its former
  // height, so restoring the position is retried.
  const scrollPositions = JSON.parse(sessionStorage.getItem('dcron-places') || '{}');
  const getHistoryIndex = () => history.state?._index ?? 0;
  let scrollTarget = null;
  const stopRestoringScroll = () => {
    scrollTarget = null;
  };
  addEventListener(
    'scroll',
    () => {
      if (scrollTarget === null) scrollPositions[getHistoryIndex()] = Math.round(scrollY);
    },
    { passive: true },
  );
  addEventListener('popstate', () => {
    scrollTarget = scrollPositions[getHistoryIndex()] || null;
  });
  for (const type of ['wheel', 'touchmove', 'keydown', 'pointerdown'])
    addEventListener(type, stopRestoringScroll, { capture: true, passive: true });
  // The heading gets the focus as soon as the new page is rendered.
  document.addEventListener('focusin', (e) => {
    if (scrollTarget === null || e.target.tagName !== 'H1') return;
    const until = Date.now() + 3000;
    requestAnimationFrame(function restoreScroll() {
      if (scrollTarget === null) return;
      scrollTo(0, scrollTarget);
      if (Math.abs(scrollY - scrollTarget) < 2 || Date.now() > until) stopRestoringScroll();
      else requestAnimationFrame(restoreScroll);
    });
  });

  let shortcutHandler = null;
  window.dcron = {
    reload,
    // Called when the session has ended, before the page is cleared.
    onSessionEnded() {
      if (!isSigningOut) {
        savePageState();
        reload();
      }
    },
    // Saves the choice, and returns whether the effective theme is dark.
    chooseTheme(choice) {
      setCookie('dcron-theme', choice);
      return savePreferences().dark === '1';
    },
    chooseTimeZone(choice) {
      setCookie('dcron-zone-chosen', choice);
      sessionStorage.removeItem('dcron-told');
      savePreferences();
      reload();
    },
    setUserName(text) {
      setCookie('dcron-name', text);
      reload();
    },
    applyTheme(dark) {
      document.body.className = dark ? 'dark' : 'light';
    },
    watchSystemTheme(page) {
      darkSchemeQuery.addEventListener('change', () =>
        page.invokeMethodAsync('SystemThemeChanged', savePreferences().dark === '1'),
      );
    },
    // Called once the page is interactive.
    enableShortcuts(page) {
      shortcutHandler = page;
      html.dataset.live = '';
    },
    // Returns the draft that was saved before a reload, and deletes it.
    takeSavedDraft(kind) {
      const text = sessionStorage.getItem(getDraftKey(kind));
      sessionStorage.removeItem(getDraftKey(kind));
      return text && JSON.parse(text);
    },
    copyToClipboard(text) {
      return navigator.clipboard ? navigator.clipboard.writeText(text) : Promise.reject();
    },
    // Does not scroll if the user has scrolled up, unless 'always' is set.
    scrollToEnd(element, always) {
      if (element.isScrolledUp === undefined) {
        const checkPosition = () =>
          setTimeout(() => {
            element.isScrolledUp = !dcron.isScrolledToEnd(element);
          }, 80);
        element.isScrolledUp = false;
        for (const type of ['wheel', 'touchmove', 'keydown', 'pointerup'])
          element.addEventListener(type, checkPosition, { passive: true });
      }
      if (always) element.isScrolledUp = false;
      if (!element.isScrolledUp) element.scrollTop = element.scrollHeight;
    },
    isScrolledToEnd(element) {
      return element.scrollHeight - element.scrollTop - element.clientHeight < 40;
    },
  };

  document.addEventListener('click', (e) => {
    if (e.target.closest('a.skip:not(.badge)')) setTimeout(() => document.getElementById('main').focus());
  });

  // The label filter in the URL applies to every page, so links inherit it. A link's own label replaces the filter, and
  // an empty label clears it. The middle button and the context menu open a link in a new tab.
  for (const type of ['click', 'auxclick', 'contextmenu'])
    document.addEventListener(
      type,
      (e) => {
        const link = e.target.closest('a[href]:not([download], [target])');
        if (link?.origin !== location.origin) return;
        const [originalHref, url] = [link.getAttribute('href'), new URL(link.href)];
        const label = url.searchParams.get('label') ?? new URLSearchParams(location.search).get('label');
        if (label === null || url.searchParams.get('label')) return;
        if (label) url.searchParams.set('label', label);
        else url.searchParams.delete('label');
        link.href = url;
        setTimeout(() => link.setAttribute('href', originalHref));
      },
      true,
    );

  // Focus a dialog, or its [autofocus] element, when it opens, and return the focus to the opener when it closes. The
  // server could do this only after round trips, and would steal the focus from a control that the user has chosen
  // since.
  const dialogs = document.getElementsByClassName('mud-dialog');
  const openers = new Map();
  const focusedOnce = new WeakSet();
  new MutationObserver(() => {
    for (const [dialog, opener] of openers) {
      if (dialog.isConnected) continue;
      openers.delete(dialog);
      if (document.activeElement === document.body) opener.focus();
    }
    for (const dialog of dialogs) {
      if (!openers.has(dialog)) openers.set(dialog, document.activeElement);
      const first = dialog.querySelector('[autofocus]') ?? dialog.querySelector('.mud-focus-trap > [tabindex="-1"]');
      if (!first || focusedOnce.has(first)) continue;
      focusedOnce.add(first);
      first.focus();
    }
  }).observe(html, { childList: true, subtree: true });

  // Blazor's Virtualize listens on the document for these keys, even in a text field, and then holds the page at its
  // top or bottom. The browser's own handling is enough.
  html.addEventListener('keydown', (e) => {
    if (e.key === 'Home' || e.key === 'End') e.stopPropagation();
  });

  const daysOfKey = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -7, ArrowDown: 7, PageUp: -28, PageDown: 28 };
  document.addEventListener('keydown', (e) => {
    if (!daysOfKey[e.key] || e.altKey || e.ctrlKey || e.metaKey || !e.target.matches('.year button')) return;
    e.preventDefault();
    const days = [...document.querySelectorAll('.year button')];
    days[days.indexOf(e.target) + daysOfKey[e.key]]?.focus();
  });

  // Global shortcuts: `/`, `?`, and `g` followed by a letter. Disabled while the user types in a field.
  let prefixPressedAt = 0;
  document.addEventListener('keydown', (e) => {
    if (
      !shortcutHandler ||
      e.ctrlKey ||
      e.metaKey ||
      e.altKey ||
      e.target.closest('input, textarea, select, [contenteditable]')
    )
      return;
    // A round trip to the node would lose the first letters.
    if (e.key === '/') {
      e.preventDefault();
      return document.getElementById('find').focus();
    }
    const chord = Date.now() - prefixPressedAt < 1200 ? `g${e.key}` : e.key;
    prefixPressedAt = e.key === 'g' ? Date.now() : 0;
    if (chord === '?' || (chord.length === 2 && chord[0] === 'g' && chord !== 'gg'))
      shortcutHandler.invokeMethodAsync('KeyPressed', chord);
  });
})();
