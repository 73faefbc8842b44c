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
    if (form.getAttribute('action') === '/logout') sessionStorage.setItem('isLoggingOut', 'true');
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

// The page after a logout tells the other tabs of this browser.
const logouts = new BroadcastChannel('logouts');
logouts.onmessage = () => location.reload();
if (sessionStorage.getItem('isLoggingOut')) {
  sessionStorage.removeItem('isLoggingOut');
  logouts.postMessage('');
}
