// Starts Blazor, and reconnects or reloads after a lost connection. The view state is in the URL, so nothing is lost.
(function () {
  const again = () => fetch(location.href, { cache: 'no-store' }).then(r => { if (r.status < 500) dcron.reload(); else setTimeout(again, 1000); }, () => setTimeout(again, 1000));
  const note = document.getElementById('away');
  let away = false;
  Blazor.start({
    circuit: {
      reconnectionHandler: {
        onConnectionDown: async () => {
          away = true;
          note.querySelector('time').textContent = new Date().toLocaleTimeString('en-GB', { timeZone: document.documentElement.dataset.zone });
          note.classList.add('shown');
          for (let tries = 0; away; tries++) {
            await new Promise(next => setTimeout(next, Math.min(250 * 2 ** tries, 2000)));
            try {
              // False means that the node responds but no longer has this page's circuit, because it restarted.
              if (await Blazor.reconnect() === false) return again();
              return;
            } catch {
              // Either the node is still down, or the session has expired and it redirects to the sign-in page.
              const page = await fetch(location.href, { cache: 'no-store', redirect: 'manual' }).catch(() => null);
              if (page?.type === 'opaqueredirect') return dcron.reload();
            }
          }
        },
        onConnectionUp: () => { away = false; note.classList.remove('shown'); },
      },
    },
  });
})();
