// Starts Blazor, and reconnects or reloads after a lost connection. The view state is in the URL, so nothing is lost.
(() => {
  const reloadWhenAvailable = () =>
    fetch(location.href, { cache: 'no-store' }).then(
      (response) => {
        if (response.status < 500) dcron.reload();
        else setTimeout(reloadWhenAvailable, 1000);
      },
      () => setTimeout(reloadWhenAvailable, 1000),
    );
  const banner = document.getElementById('away');
  let isDisconnected = false;
  Blazor.start({
    circuit: {
      reconnectionHandler: {
        onConnectionDown: async () => {
          isDisconnected = true;
          banner.querySelector('time').textContent = new Date().toLocaleTimeString('en-GB', {
            timeZone: document.documentElement.dataset.zone,
          });
          banner.classList.add('shown');
          for (let attempt = 0; isDisconnected; attempt++) {
            await new Promise((resolve) => setTimeout(resolve, Math.min(250 * 2 ** attempt, 2000)));
            try {
              // False means that the node responds but no longer has this page's circuit, because it restarted.
              if ((await Blazor.reconnect()) === false) return reloadWhenAvailable();
              return;
            } catch {
              // Either the node is still down, or the session has expired and it redirects to the sign-in page.
              const page = await fetch(location.href, { cache: 'no-store', redirect: 'manual' }).catch(() => null);
              if (page?.type === 'opaqueredirect') return dcron.reload();
            }
          }
        },
        onConnectionUp: () => {
          isDisconnected = false;
          banner.classList.remove('shown');
        },
      },
    },
  });
})();
