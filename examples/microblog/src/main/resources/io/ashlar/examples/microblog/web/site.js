// Every page works without this script. It adds live updates, and keeps a draft after an error.
'use strict';
const one = (selector, root = document) => root.querySelector(selector);
const articles = root => [...root.querySelectorAll('#posts > article')];
const idOf = article => BigInt(article.dataset.id);

function toast(message) {
  Object.assign(one('#toast'), {textContent: message, hidden: false});
  clearTimeout(toast.timer);
  toast.timer = setTimeout(() => one('#toast').hidden = true, 8000);
}

async function load(url) {
  const response = await fetch(url);
  const page = new DOMParser().parseFromString(await response.text(), 'text/html');
  if (!response.ok) throw new Error('The site is unavailable. Try again in a moment.');
  return page;
}

async function send(form) {
  const response = await fetch(form.action, {method: 'POST', body: new FormData(form), headers: {Accept: 'application/json'}});
  if (!response.ok) {
    const fallback = response.status === 413 ? 'The image is too large.' : 'The site is unavailable. Try again in a moment.';
    throw Object.assign(new Error((await response.json().catch(() => ({}))).error ?? fallback), {status: response.status});
  }
}

// Merges the first page of the feed into the list, and keeps the older pages below it.
function merge(page) {
  if (!one('[data-live]', page)) return location.reload(); // The session has ended.
  const fresh = articles(page);
  const isDegraded = !one('#degraded', page).hidden;
  one('#degraded').hidden = !isDegraded;
  const shown = new Map(articles(document).map(article => [article.dataset.id, article]));
  const hasMore = one('#more a', page) && fresh.length > 0;
  const overlaps = hasMore && shown.has(fresh.at(-1).dataset.id);
  const kept = [...shown.values()].filter(article => isDegraded || (overlaps && idOf(article) < idOf(fresh.at(-1))));
  if (!overlaps && !isDegraded) one('#more').replaceWith(one('#more', page));
  const list = new Map(kept.map(article => [article.dataset.id, article]));
  for (const article of fresh) {
    const old = shown.get(article.dataset.id);
    if (old) for (const part of ['.actions', 'time']) one(part, old).replaceWith(one(part, article));
    else article.classList.add('arrived');
    list.set(article.dataset.id, old ?? article);
  }
  const wanted = list.size ? [...list.values()].sort((a, b) => idOf(a) < idOf(b) ? 1 : -1) : [...one('#posts', page).children];
  const posts = one('#posts');
  [...posts.children].filter(child => !wanted.includes(child)).forEach(child => child.remove());
  wanted.forEach((child, i) => posts.children[i] === child || posts.insertBefore(child, posts.children[i] ?? null));
}

// At most two reads a second, and another one after a failure.
let isWanted = false, isRefreshing = false;
async function refresh() {
  isWanted = true;
  if (isRefreshing) return;
  for (isRefreshing = true; isWanted;) {
    isWanted = false;
    await load(location.href).then(merge).catch(() => isWanted = true);
    isWanted ||= !one('#degraded').hidden;
    await new Promise(resume => setTimeout(resume, isWanted ? 1000 : 500));
  }
  isRefreshing = false;
}

// A browser has six connections to a host, so a hidden page gives up its stream.
let stream;
function listen() {
  stream?.close();
  if (document.hidden) return;
  const own = stream = new EventSource('/live');
  own.addEventListener('feed', refresh);
  own.onerror = () => {
    own.close();
    setTimeout(() => stream === own && listen(), 1000);
  };
}
if (one('[data-live]')) {
  listen();
  document.addEventListener('visibilitychange', listen);
}

async function like(form, button) {
  await send(form);
  const isLiked = button.getAttribute('aria-pressed') !== 'true';
  button.setAttribute('aria-pressed', isLiked);
  one('span', button).textContent = Math.max(0, Number(one('span', button).textContent) + (isLiked ? 1 : -1));
  form.action = form.action.replace(/\w+$/, isLiked ? 'unlike' : 'like');
}

// The key stays after a failure, so that another click cannot post twice.
async function publish(form) {
  const renewKey = () => form.elements.key.value = crypto.getRandomValues(new Uint32Array(4)).join('-');
  await send(form).catch(error => {
    if (error.status !== 409) throw error;
    renewKey();
    throw new Error('Your earlier text was posted after all. Click again to post this one, too.');
  });
  form.reset();
  renewKey();
  if (one('[data-live]')) refresh();
  else location.href = '/';
}

document.addEventListener('submit', event => {
  const form = event.target, button = one('button', form);
  const action = form.id === 'compose' ? publish : form.matches('[data-like]') ? like : null;
  if (!action) return;
  event.preventDefault();
  button.disabled = true;
  action(form, button).catch(error => toast(error.message)).finally(() => button.disabled = false);
});

document.addEventListener('click', event => {
  if (!event.target.matches('#more a')) return;
  event.preventDefault();
  load(event.target.href).then(page => {
    const shown = new Set(articles(document).map(idOf));
    one('#posts').append(...articles(page).filter(article => !shown.has(idOf(article))));
    if (one('#degraded', page)?.hidden === false) toast('Some posts may be missing.');
    one('#more').replaceWith(one('#more', page));
  }).catch(error => toast(error.message));
});

// Counts code points, as the server does. The attribute maxlength would count an emoji twice.
function showRemaining(text) {
  const left = 280 - [...text.trim().normalize()].length, counter = document.getElementById('remaining');
  counter.textContent = left < 0 ? `${-left} too many` : `${left} left`;
  counter.classList.toggle('bad', left < 0);
}

document.querySelector('.compose textarea')?.addEventListener('input', event => showRemaining(event.target.value));
document.querySelector('.compose')?.addEventListener('reset', () => showRemaining(''));
