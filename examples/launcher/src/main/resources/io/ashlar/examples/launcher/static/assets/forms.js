// What every form of the example sites needs. Load it before a site's own script.
'use strict';

// A form is busy until its response has replaced the page, or until its own script releases it.
// Disabling its button instead would take the keyboard's focus away.
const release = form => form.removeAttribute('aria-busy');

document.addEventListener('submit', event => {
  const form = event.target, question = form.dataset.confirm;
  if (form.hasAttribute('aria-busy') || (question && !confirm(question))) {
    event.preventDefault();
    event.stopImmediatePropagation();
  } else if (form.method === 'post') {
    form.setAttribute('aria-busy', 'true');
  }
}, {capture: true});

// A quick response can arrive between the two clicks of a double click.
document.addEventListener('click', event => {
  if (event.detail > 1 && event.target.closest('form button')) event.preventDefault();
}, {capture: true});

// Back can restore a page as it was left, and Escape stops a submission.
const releaseAll = () => document.querySelectorAll('form').forEach(release);
addEventListener('pageshow', releaseAll);
addEventListener('keydown', event => event.key === 'Escape' && releaseAll());

// A logout tells the other tabs of this browser.
const logouts = new BroadcastChannel('logouts');
logouts.onmessage = () => location.reload();

const UNAVAILABLE = 'The site is unavailable. Try again in a moment.';

function toast(message) {
  const box = document.getElementById('toast');
  Object.assign(box, {textContent: message, hidden: false});
  clearTimeout(toast.timer);
  toast.timer = setTimeout(() => box.hidden = true, 8000);
}

// On a phone, the result of a button can lie outside the window.
const reveal = element => element.scrollIntoView({block: 'nearest'});

// Shows an error on its form. A form that is only a button may leave it to the page's toast.
function report(form, message) {
  const alert = form.querySelector('[role=alert]');
  if (alert) reveal(Object.assign(alert, {textContent: message, hidden: !message}));
  else if (message) toast(message);
}

// A rate limit or an outage is reported by a filter or a proxy, which cannot render the form again.
// So this script sends the form, and leaves the page only when the server redirects. Until then the
// form keeps its values, including the idempotency key that makes another click safe.
async function sendInBackground(form) {
  const body = new URLSearchParams(new FormData(form));
  const response = await fetch(form.action, {method: 'POST', body, headers: {Accept: 'text/html'}});
  if (response.redirected) {
    if (form.getAttribute('action') === '/logout') logouts.postMessage('');
    return location.assign(response.url);
  }
  const page = new DOMParser().parseFromString(await response.text(), 'text/html');
  const alert = page.querySelector('main [role=alert]'), corrected = alert?.closest('form');
  if (corrected) {
    form.replaceWith(corrected);
    corrected.dispatchEvent(new Event('input', {bubbles: true})); // Its values may have changed.
    (corrected.querySelector('[autofocus]') ?? corrected.querySelector('button')).focus();
    reveal(alert);
  } else {
    report(form, alert?.textContent || UNAVAILABLE);
    release(form);
  }
}

// The window gets the event last, so a site's own script can take a form first. A script cannot
// follow a redirect to another site, so the browser sends a form that has data-leaves-site.
addEventListener('submit', event => {
  const form = event.target;
  if (event.defaultPrevented || form.method !== 'post' || 'leavesSite' in form.dataset) return;
  event.preventDefault();
  report(form, '');
  sendInBackground(form).catch(() => {
    report(form, UNAVAILABLE);
    release(form);
  });
});
