'use strict';
// Shows who is logged in. If accounts or Redis is down, the link keeps its neutral text.
fetch('/session').then(response => response.ok ? response.json() : Promise.reject())
  .then(({user}) => {
    const link = Object.assign(document.getElementById('account'), {textContent: user || 'Log in'});
    const isForm = ['/login', '/register'].includes(location.pathname);
    if (!user) link.href = '/login' + (isForm ? location.search : '?' + new URLSearchParams({next: location.pathname + location.search}));
  }, () => {});

// An order changes by itself until its saga has finished. Reloading only after a change keeps the reader's focus meanwhile.
if (document.querySelector('meta[name=unfinished-order]')) {
  setInterval(async () => {
    const response = await fetch(location);
    if (response.redirected) return location.reload(); // The session has ended.
    const page = new DOMParser().parseFromString(await response.text(), 'text/html');
    const textOf = root => root.querySelector('main').textContent.replace(root.querySelector('[role=alert]')?.textContent, '');
    if (page.querySelector('.status') && textOf(page) !== textOf(document)) location.reload();
  }, 2000);
}

function showTotal() {
  const total = document.getElementById('total'), {quantity, priceCents} = total.closest('form').elements;
  const dollars = quantity.value * priceCents.value / 100;
  total.querySelector('strong').textContent = dollars.toLocaleString('en-US', {style: 'currency', currency: 'USD'});
  total.hidden = !quantity.validity.valid;
}
if (document.getElementById('total')) ['pageshow', 'input'].forEach(type => addEventListener(type, showTotal));
