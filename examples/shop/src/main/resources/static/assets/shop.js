'use strict';
// Shows who is logged in. If accounts or Redis is down, the link keeps its neutral text.
fetch('/session').then(response => response.ok ? response.json() : Promise.reject())
  .then(({user}) => document.getElementById('account').textContent = user || 'Log in', () => {});

// An open order changes by itself. Reloading only after a change keeps the reader's focus meanwhile.
if (document.querySelector('meta[name=open-order]')) {
  setInterval(async () => {
    const page = new DOMParser().parseFromString(await (await fetch(location)).text(), 'text/html');
    const status = page.querySelector('.status')?.textContent;
    if (status && status !== document.querySelector('.status').textContent) location.reload();
  }, 2000);
}
