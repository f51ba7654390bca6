// Runs before the first paint. Sends the theme and time zone to the server in cookies. The first visit, or a changed
// system setting, causes one reload before the page is shown.
(function () {
  const cookies = () => Object.fromEntries(document.cookie.split('; ').map(c => c.split('=')));
  const path = document.baseURI ? new URL(document.baseURI).pathname : '/';
  const set = (name, value) => { document.cookie = `${name}=${encodeURIComponent(value)}; path=${path}; max-age=31536000; samesite=lax`; };
  const system = matchMedia('(prefers-color-scheme: dark)');
  const html = document.documentElement;

  function tell() {
    const theme = cookies()['dcron-theme'] || 'system';
    const dark = theme === 'dark' || (theme !== 'light' && system.matches) ? '1' : '0';
    const zone = decodeURIComponent(cookies()['dcron-zone-chosen'] || '') || Intl.DateTimeFormat().resolvedOptions().timeZone || 'UTC';
    set('dcron-dark', dark);
    set('dcron-zone', zone);
    return { dark, zone, kept: cookies()['dcron-dark'] === dark };
  }

  const told = tell();
  const loop = sessionStorage.getItem('dcron-told');
  const wanted = told.dark + told.zone;
  if (told.kept && !('once' in html.dataset) && loop !== wanted && (html.dataset.dark !== told.dark || html.dataset.zone !== told.zone)) {
    sessionStorage.setItem('dcron-told', wanted);
    location.reload();
  }

  // Redirect bookmarks of Dkron's UI.
  const old = /^#\/jobs(\/[^/?]+)?/.exec(location.hash);
  if (old) location.replace(path + 'jobs' + (old[1] || ''));

  // Drafts are not in the URL, so save them in session storage. The page restores them after any kind of reload.
  const keptAs = what => what + location.pathname + location.search;
  function keep() {
    for (const written of document.querySelectorAll('[data-kept]'))
      if (written.value !== (written.dataset.begun || '')) sessionStorage.setItem(keptAs(written.dataset.kept), JSON.stringify({ revision: Number(written.dataset.revision) || null, text: written.value }));
    sessionStorage.setItem('dcron-places', JSON.stringify(places));
  }
  addEventListener('pagehide', keep);

  // Signing out deletes drafts, so that the next user cannot see them. It also suppresses the reload in ended(),
  // because the browser is already navigating to the sign-in page.
  let leaving = false;
  document.addEventListener('submit', e => {
    leaving = e.target.matches('[action=sign-out]');
    if (leaving) for (const key of Object.keys(sessionStorage)) if (key.startsWith('dcron-')) sessionStorage.removeItem(key);
  });

  function reload() {
    addEventListener('beforeunload', e => e.stopImmediatePropagation(), true);
    location.reload();
  }

  // The scroll position of each history entry. After back navigation, the page needs some time to grow to its former
  // height, so restoring the position is retried.
  const places = JSON.parse(sessionStorage.getItem('dcron-places') || '{}');
  const entry = () => history.state?._index ?? 0;
  let goal = null;
  const stay = () => { goal = null; };
  addEventListener('scroll', () => { if (goal === null) places[entry()] = Math.round(scrollY); }, { passive: true });
  addEventListener('popstate', () => { goal = places[entry()] || null; });
  for (const moved of ['wheel', 'touchmove', 'keydown', 'pointerdown']) addEventListener(moved, stay, { passive: true });
  // The heading gets the focus as soon as the new page is rendered.
  document.addEventListener('focusin', e => {
    if (goal === null || e.target.tagName !== 'H1') return;
    const until = Date.now() + 3000;
    requestAnimationFrame(function find() {
      if (goal === null) return;
      scrollTo(0, goal);
      if (Math.abs(scrollY - goal) < 2 || Date.now() > until) stay();
      else requestAnimationFrame(find);
    });
  });

  window.dcron = {
    reload,
    // Called when the session has ended, before the page is cleared.
    ended() { if (!leaving) { keep(); reload(); } },
    // Saves the choice, and returns whether the effective theme is dark.
    theme(choice) { set('dcron-theme', choice); return tell().dark === '1'; },
    zone(choice) { set('dcron-zone-chosen', choice); sessionStorage.removeItem('dcron-told'); tell(); reload(); },
    name(text) { set('dcron-name', text); reload(); },
    paint(dark) { document.body.className = dark ? 'dark' : 'light'; },
    watch(page) { system.addEventListener('change', () => page.invokeMethodAsync('SystemThemeChanged', tell().dark === '1')); },
    // Called once the page is interactive.
    keys(page) { pages.keys = page; html.dataset.live = ''; },
    // Returns the draft that was saved before a reload, and deletes it.
    kept(what) {
      const text = sessionStorage.getItem(keptAs(what));
      sessionStorage.removeItem(keptAs(what));
      return text && JSON.parse(text);
    },
    copy(text) { return navigator.clipboard ? navigator.clipboard.writeText(text) : Promise.reject(); },
    // Does not scroll if the user has scrolled up, unless 'always' is set.
    scrollToEnd(element, always) {
      if (element.isAway === undefined) {
        const look = () => setTimeout(() => { element.isAway = !dcron.atEnd(element); }, 80);
        element.isAway = false;
        for (const moved of ['wheel', 'touchmove', 'keydown', 'pointerup']) element.addEventListener(moved, look, { passive: true });
      }
      if (always) element.isAway = false;
      if (!element.isAway) element.scrollTop = element.scrollHeight;
    },
    atEnd(element) { return element.scrollHeight - element.scrollTop - element.clientHeight < 40; },
    save(name, text) {
      const link = document.createElement('a');
      link.href = URL.createObjectURL(new Blob([text], { type: 'text/plain' }));
      link.download = name;
      link.click();
      URL.revokeObjectURL(link.href);
    },
  };

  document.addEventListener('click', e => { if (e.target.closest('a.skip:not(.badge)')) setTimeout(() => document.getElementById('main').focus()); });

  // The label filter in the URL applies to every page, so links inherit it. A link's own label replaces the filter, and
  // an empty label clears it. The middle button and the context menu open a link in a new tab.
  for (const type of ['click', 'auxclick', 'contextmenu']) document.addEventListener(type, e => {
    const link = e.target.closest('a[href]:not([download], [target])');
    if (link?.origin !== location.origin) return;
    const [written, url] = [link.getAttribute('href'), new URL(link.href)];
    const label = url.searchParams.get('label') ?? new URLSearchParams(location.search).get('label');
    if (label === null || url.searchParams.get('label')) return;
    if (label) url.searchParams.set('label', label); else url.searchParams.delete('label');
    link.href = url;
    setTimeout(() => link.setAttribute('href', written));
  }, true);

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

  const daysOfKey = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -7, ArrowDown: 7, PageUp: -28, PageDown: 28 };
  document.addEventListener('keydown', e => {
    if (!daysOfKey[e.key] || e.altKey || e.ctrlKey || e.metaKey || !e.target.matches('.year button')) return;
    e.preventDefault();
    const days = [...document.querySelectorAll('.year button')];
    days[days.indexOf(e.target) + daysOfKey[e.key]]?.focus();
  });

  // Global shortcuts: `/`, `?`, and `g` followed by a letter. Disabled while the user types in a field.
  const pages = {};
  let after = 0;
  document.addEventListener('keydown', e => {
    if (!pages.keys || e.ctrlKey || e.metaKey || e.altKey || e.target.closest('input, textarea, select, [contenteditable]')) return;
    // A round trip to the node would lose the first letters.
    if (e.key === '/') { e.preventDefault(); return document.getElementById('find').focus(); }
    const chord = Date.now() - after < 1200 ? 'g' + e.key : e.key;
    after = e.key === 'g' ? Date.now() : 0;
    if (chord === '?' || chord.length === 2 && chord[0] === 'g' && chord !== 'gg') pages.keys.invokeMethodAsync('KeyPressed', chord);
  });
})();
