// The browser's half of UiCrawler: lists the controls on the screen, and aims the mouse at one.
(function () {
  const all = (selector, root = document) => [...root.querySelectorAll(selector)].filter(e => e.checkVisibility());
  const overlay = () => all('.mud-dialog').pop() ?? all('.mud-popover-open:has([role=menuitem])').pop();
  const urlOf = link => new URL(link.getAttribute('href'), document.baseURI);
  const nameOf = e => (e.ariaLabel ?? (e.labels?.[0] ?? e).textContent).replace(/\s+/g, ' ').trim();
  const addressOf = url => url.href.replace(document.baseURI, '').split('#')[0];
  const pathOf = url => addressOf(url).split('?')[0];
  const routeOf = url => '/' + pathOf(url).replace(/^(jobs|executions|calendars|nodes)\/[^/]+/, '$1/{Name}');
  const tabOf = url => new URLSearchParams(url.search).get('tab') ?? '';
  // Controls that differ only in a number or in a job's name count as one.
  const generic = text => text.replace(/demo-[a-z]+/g, 'JOB').replace(/\d+/g, 'N').replace('N jobs', 'N job');

  function describe(e) {
    const name = nameOf(e);
    const title = e.closest('.mud-dialog')?.querySelector('.mud-dialog-title').textContent;
    const place = title ?? (e.closest('.bar, .rail, .sections') ? 'frame' : routeOf(location));
    if (!e.matches('a[href]:not(.skip)')) {
      const key = generic(`${place}: ${e.closest('.year, .weekdays, .suggested, .chip')?.className ?? name}`);
      if (e.matches('.zone')) return { name, key: 'zone', target: 'zone', kind: 'document' };
      return { name, key, target: key, kind: 'button' };
    }
    const url = urlOf(e);
    const query = [...url.searchParams].map(([key, value]) => ['tab', 'state'].includes(key) ? value : key);
    const shape = `${routeOf(url).replace(/^\/api\/executions.*/, 'output')}?${query.pop() ?? ''}`;
    const kind = e.matches('[download]') ? 'download' : e.matches('[target]') ? 'popup'
      : pathOf(url) === 'docs' ? 'document' : 'link';
    // Each job and execution is visited, because its controls depend on its state.
    const target = `${pathOf(url).split('.')[0]}?${tabOf(url)}`;
    const label = e.matches('.mud-button-root, :is(.windows, .counts, .tallies) a') ? generic(name) : shape;
    return { name, key: `${place} > ${label}`, target, kind };
  }

  // Whatever leaves the page or closes something comes last.
  const rank = ([e, { kind, name }]) =>
    kind !== 'button' ? 2 : e.matches('[open] > summary, .switch *')
      || /^(Cancel|Close|Keep running)$/.test(name) ? 1 : 0;
  const controls = () => all('a[href], button, summary, [role=menuitem], [type=checkbox]', overlay())
    .filter(e => !e.matches(':disabled, [aria-disabled=true]') && !e.closest('.mud-snackbar'))
    .map(e => [e, describe(e)])
    .sort((a, b) => rank(a) - rank(b));

  function findError() {
    // The page of a deleted job rightly says that it was not found.
    const headings = all(location.pathname.includes('demo-old') ? 'h1' : 'h1, .notice h2');
    const heading = headings.find(e => /failed to load|not found|Not allowed/.test(nameOf(e)));
    const outside = all('a[href]').find(e => !urlOf(e).href.startsWith(document.baseURI));
    const utc = all('.notice, .inbox, .latest p, .told, .wall, td').find(e => /\dT\d\d:\d\d:\d\dZ/.test(e.innerText));
    return all('#blazor-error-ui')[0]?.textContent ?? heading?.textContent
      ?? (outside && `A link leaves the public URL: ${urlOf(outside)}`)
      ?? (utc && `A time is not in the viewer's zone: ${utc.innerText}`);
  }

  // An unassigned shortcut is a round trip to the node, which handles a browser's messages in order.
  let layout, dcron;
  Object.defineProperty(window, 'dcron', {
    get: () => dcron,
    set: value => { dcron = { ...value, enableShortcuts(page) { value.enableShortcuts(layout = page); } }; },
  });
  const roundTrip = () => new Promise(done => {
    const watch = setInterval(() => all('#blazor-error-ui').length && end(), 100);
    const end = () => { clearInterval(watch); done(); };
    layout.invokeMethodAsync('KeyPressed', 'g0').then(end, end);
  });

  // Pages update live, so a click can land on another control. Such a click is cancelled.
  let aimed = null, wasHit = false;
  addEventListener('click', e => {
    if (!aimed) return;
    if (aimed.contains(e.target)) [aimed, wasHit] = [null, true];
    else { e.preventDefault(); e.stopImmediatePropagation(); }
  }, true);

  const find = ([key, target]) => controls().find(([, one]) => one.key === key && one.target === target)?.[0];

  window.crawl = {
    find,
    async read() {
      for (let calm = 0, before; calm < 3 && !all('#blazor-error-ui').length;) {
        await roundTrip();
        all('.mud-dialog button').find(e => nameOf(e) === 'Leave')?.click();
        const now = location.href + document.getElementsByTagName('*').length;
        const isLoading = document.querySelector('[aria-busy=true], main > .head:last-child')
          || /Loading (history|job)/.test(document.body.textContent);
        if (isLoading) await new Promise(requestAnimationFrame);
        [calm, before] = [now === before && !isLoading ? calm + 1 : 0, now];
      }
      const unlabelled = new URL(location);
      unlabelled.searchParams.delete('label');
      return JSON.stringify({
        address: addressOf(unlabelled),
        hasLabel: new URLSearchParams(location.search).has('label'),
        route: routeOf(location) + (tabOf(location) && '?tab=' + tabOf(location)),
        overlay: overlay() && generic(overlay().querySelector('.mud-dialog-title')?.textContent.trim() ?? 'menu'),
        error: findError(),
        controls: [...new Map(controls().map(([, one]) => [one.key + one.target, one])).values()],
      });
    },
    aim(control) {
      [aimed, wasHit] = [find(control), false];
      if (!aimed) return [];
      if (aimed.matches('.skip')) aimed.focus();
      else document.querySelector('.skip:focus')?.blur();
      const points = () => [...aimed.getClientRects()].flatMap(box =>
        [[.5, .5], [.1, .5], [.5, .9]].map(([x, y]) => [box.x + box.width * x, box.y + box.height * y]));
      const uncovered = () => points().find(point => aimed.contains(document.elementFromPoint(...point)));
      if (!uncovered()) aimed.scrollIntoView({ block: 'center' });
      return uncovered() ?? points()[0];
    },
    wasHit: () => wasHit,
  };
})();
