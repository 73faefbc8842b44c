// Every page works without this script. It adds live updates, and keeps a draft after an error.
'use strict';
const one = (selector, root = document) => root.querySelector(selector);
const articles = root => [...root.querySelectorAll('#posts > article')];
const idOf = article => BigInt(article.dataset.id);

const request = (url, options) => fetch(url, options).catch(() => Promise.reject(new Error(UNAVAILABLE)));
const isDegraded = page => one('#degraded', page)?.hidden === false;
const moreOf = page => one('#more a', page)?.getAttribute('href');

// The history remembers how many pages are shown, so that Back can restore them.
const shownPages = () => history.state?.pages ?? 1;
const remember = state => history.replaceState({...history.state, ...state}, '');

async function load(url) {
  const response = await request(url);
  if (!response.ok) throw new Error(UNAVAILABLE);
  return new DOMParser().parseFromString(await response.text(), 'text/html');
}

async function send(form) {
  const response = await request(form.action, {method: 'POST', body: new FormData(form), headers: {Accept: 'application/json'}});
  if (!response.ok) {
    const fallback = response.status === 413 ? 'The image is too large.' : UNAVAILABLE;
    throw Object.assign(new Error((await response.json().catch(() => ({}))).error ?? fallback), {status: response.status});
  }
}

// Replaces a part of the page, and keeps the keyboard's focus in it.
function replace(old, next) {
  if (old.isEqualNode(next) || one('[aria-busy]', old)) return;
  const focused = [...old.querySelectorAll('a, button')].indexOf(document.activeElement);
  old.replaceWith(next);
  next.querySelectorAll('a, button')[focused]?.focus({preventScroll: true});
}

// A new post pushes the last one onto the next page, while somebody may be reading it.
function endsAboveReader(page) {
  const last = articles(page).at(-1), seen = articles(document).findLast(article => article.getBoundingClientRect().top < innerHeight);
  return last && seen && idOf(last) > idOf(seen);
}

// Each refresh reads all pages, so the list may not grow without end while nobody looks at it.
const MAX_UNASKED_PAGES = 5;
const needsMore = pages => pages.length < shownPages() || (pages.length < MAX_UNASKED_PAGES && endsAboveReader(pages.at(-1)));

// Reads all pages that are shown, because a post on any of them may have changed.
async function reload() {
  const pages = [await load(location.href)];
  if (one('[name=csrf]', pages[0])?.value !== one('[name=csrf]').value) return location.reload(); // The session has ended.
  while (needsMore(pages) && moreOf(pages.at(-1))) pages.push(await load(moreOf(pages.at(-1))));
  if (pages.length > shownPages()) remember({pages: pages.length, top: scrollY});
  merge(pages);
}

function merge(pages) {
  const isPartial = pages.some(isDegraded);
  one('#degraded').hidden = !isPartial;
  if (!isPartial) replace(one('#more'), one('#more', pages.at(-1)));
  const shown = new Map(articles(document).map(article => [article.dataset.id, article]));
  const list = new Map(isPartial ? shown : []);
  for (const article of pages.flatMap(articles)) {
    const old = shown.get(article.dataset.id);
    if (old) for (const part of ['.actions', 'time']) replace(one(part, old), one(part, article));
    else article.classList.add('arrived');
    list.set(article.dataset.id, old ?? article);
  }
  const wanted = list.size ? [...list.values()].sort((a, b) => idOf(a) < idOf(b) ? 1 : -1) : [...one('#posts', pages[0]).children];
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
    await reload().catch(() => isWanted = true);
    isWanted ||= isDegraded(document);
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
    refresh(); // It notices if the session has ended.
    setTimeout(() => stream === own && listen(), 1000);
  };
}
if (one('[data-live]')) {
  listen();
  document.addEventListener('visibilitychange', listen);
}

async function like(form) {
  await send(form).catch(error => Promise.reject(toast(error.message)));
  const button = one('button', form), isLiked = button.getAttribute('aria-pressed') !== 'true';
  button.setAttribute('aria-pressed', isLiked);
  one('span', button).textContent = Math.max(0, Number(one('span', button).textContent) + (isLiked ? 1 : -1));
  form.action = form.action.replace(/\w+$/, isLiked ? 'unlike' : 'like');
}

// The key stays after a failure, so that another click cannot post twice.
async function publish(form) {
  const {text, image, key} = form.elements, sent = text.value, file = image?.files[0];
  const renewKey = () => key.value = crypto.getRandomValues(new Uint32Array(4)).join('-');
  if (file?.size > Number(image?.dataset.maxBytes)) return report(form, `The image has ${Math.ceil(file.size / 1e6)} MB, which is too large.`);
  report(form, '');
  try {
    await send(form);
  } catch (error) {
    if (error.status === 409) renewKey();
    return report(form, error.status === 409 ? 'Your earlier text was posted after all. Click again to post this one, too.' : error.message);
  }
  renewKey();
  // Whatever was typed or chosen during the upload belongs to the next post.
  if (text.value.startsWith(sent)) text.value = text.value.slice(sent.length).trimStart();
  if (file && image.files[0] === file) image.value = '';
  showRemaining(text.value);
  if (one('[data-live]')) refresh();
  else if (text.value) toast('Posted. Load the page again to see it.');
  else location.href = form.id === 'compose' ? '/' : location.pathname;
}

document.addEventListener('submit', event => {
  const form = event.target;
  const action = form.matches('.compose') ? publish : form.matches('[data-like]') ? like : null;
  if (!action) return;
  event.preventDefault();
  action(form).catch(() => {}).finally(() => release(form));
});

async function showMore() {
  const page = await load(moreOf(document));
  const shown = new Set(articles(document).map(idOf));
  one('#posts').append(...articles(page).filter(article => !shown.has(idOf(article))));
  replace(one('#more'), one('#more', page));
  if (isDegraded(page)) one('#degraded').hidden = false;
}

let isLoadingMore = false;
document.addEventListener('click', event => {
  remember({top: scrollY});
  if (!event.target.matches('#more a')) return;
  event.preventDefault();
  if (isLoadingMore) return;
  isLoadingMore = true;
  showMore()
    .then(() => {
      remember({pages: shownPages() + 1});
      if (one('[data-live]')) refresh();
    }, error => toast(error.message))
    .finally(() => isLoadingMore = false);
});

async function restorePages() {
  for (let page = 1; page < shownPages() && moreOf(document); page++) await showMore();
  scrollTo(0, history.state.top);
}
if (shownPages() > 1) restorePages().catch(error => toast(error.message));

// Counts code points, as the server does. The attribute maxlength would count an emoji twice.
function showRemaining(text) {
  const left = 280 - [...text.trim().normalize()].length, counter = document.getElementById('remaining');
  counter.textContent = left < 0 ? `${-left} too many` : `${left} left`;
  counter.classList.toggle('bad', left < 0);
}

document.querySelector('.compose textarea')?.addEventListener('input', event => showRemaining(event.target.value));
