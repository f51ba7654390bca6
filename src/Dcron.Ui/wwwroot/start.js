// Starts the pages, and starts them again whenever the node has been away: what is shown is in the address, so nothing is lost.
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
              // False: the node answers and knows nothing of this page any more, since it was started anew.
              if (await Blazor.reconnect() === false) return again();
              return;
            } catch {
              // Not there yet; or it is, and wants a sign-in since the session has ended meanwhile.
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
