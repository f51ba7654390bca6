// Runs before anything is painted. Tells the server, by cookies, in which colours and in which time zone to draw: the first visit, and a
// changed system setting, cost one reload of a page that nobody has seen yet.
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

  // Bookmarks of Dkron's own pages.
  const old = /^#\/jobs(\/[^/?]+)?/.exec(location.hash);
  if (old) location.replace(path + 'jobs' + (old[1] || ''));

  // What somebody is writing is not in the address: the page asks for it when it is there again, whoever loads it anew.
  const keptAs = what => what + location.pathname + location.search;
  function keep() {
    for (const written of document.querySelectorAll('[data-kept]'))
      if (written.value !== (written.dataset.begun || '')) sessionStorage.setItem(keptAs(written.dataset.kept), JSON.stringify({ revision: Number(written.dataset.revision) || null, text: written.value }));
    sessionStorage.setItem('dcron-places', JSON.stringify(places));
  }
  addEventListener('pagehide', keep);

  // Who signs out leaves no draft to the next one, and is on the way to the sign-in already when the page is told.
  let leaving = false;
  document.addEventListener('submit', e => {
    leaving = e.target.matches('[action=sign-out]');
    if (leaving) for (const key of Object.keys(sessionStorage)) if (key.startsWith('dcron-')) sessionStorage.removeItem(key);
  });

  function reload() {
    addEventListener('beforeunload', e => e.stopImmediatePropagation(), true);
    location.reload();
  }

  // How far down each page of the history was. The one that somebody goes back to is drawn first, and grows for a while until it is as long as it was.
  const places = JSON.parse(sessionStorage.getItem('dcron-places') || '{}');
  const entry = () => history.state?._index ?? 0;
  let goal = null;
  const stay = () => { goal = null; };
  addEventListener('scroll', () => { if (goal === null) places[entry()] = Math.round(scrollY); }, { passive: true });
  addEventListener('popstate', () => { goal = places[entry()] || null; });
  for (const moved of ['wheel', 'touchmove', 'keydown', 'pointerdown']) addEventListener(moved, stay, { passive: true });
  // The headline gets the focus as soon as another page is there.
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
    // The sign-in is over, and the page is about to be emptied.
    ended() { if (!leaving) { keep(); reload(); } },
    // What the theme comes to now.
    theme(choice) { set('dcron-theme', choice); return tell().dark === '1'; },
    zone(choice) { set('dcron-zone-chosen', choice); sessionStorage.removeItem('dcron-told'); tell(); reload(); },
    name(text) { set('dcron-name', text); reload(); },
    paint(dark) { document.body.className = dark ? 'dark' : 'light'; },
    watch(page) { system.addEventListener('change', () => page.invokeMethodAsync('SystemThemeChanged', tell().dark === '1')); },
    // From now on the page answers to clicks and keys.
    keys(page) { pages.keys = page; html.dataset.live = ''; },
    // What somebody was writing when the page was loaded again: given back once.
    kept(what) {
      const text = sessionStorage.getItem(keptAs(what));
      sessionStorage.removeItem(keptAs(what));
      return text && JSON.parse(text);
    },
    copy(text) { return navigator.clipboard ? navigator.clipboard.writeText(text) : Promise.reject(); },
    // Unless somebody reads further up.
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

  // The label in the address applies to every page, so links carry it along. A link with a label of its own replaces it, and an empty one ends it.
  document.addEventListener('click', e => {
    const link = e.target.closest('a[href]:not([download], [target])');
    if (link?.origin !== location.origin) return;
    const [written, url] = [link.getAttribute('href'), new URL(link.href)];
    const label = url.searchParams.get('label') ?? new URLSearchParams(location.search).get('label');
    if (label === null || url.searchParams.get('label')) return;
    if (label) url.searchParams.set('label', label); else url.searchParams.delete('label');
    link.href = url;
    setTimeout(() => link.setAttribute('href', written));
  }, true);

  // A dialog, or its [autofocus] element, gets the focus as it appears, and the opener gets it back. The node could move it only round trips
  // later, and would take it from a field or button that the user has chosen by then.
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

  // Keys for the whole UI: `/` and `?`, and `g` followed by a letter. Not while somebody types.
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
