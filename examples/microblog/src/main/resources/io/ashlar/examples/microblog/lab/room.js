'use strict';
const one = id => document.getElementById(id);
const buttons = [...document.querySelectorAll('[data-experiment]')];
const escaped = text => String(text).replace(/[&<>"]/g, character => `&#${character.charCodeAt(0)};`);
const number = value => Math.round(value).toLocaleString('en');
const age = seconds => seconds < 120 ? `${number(seconds)} s` : `${number(seconds / 60)} min`;
const STALE_SECONDS = 10;
const INFINITY = 2 ** 31 - 1;

async function command(path, success) {
  const response = await fetch(path, {method: 'POST', headers: {'X-Control-Room': '1'}}).catch(() => null);
  if (!response) toast('The launcher does not respond.');
  else if (!response.ok) toast(await response.text());
  else if (success) toast(success);
}

function showTarget() {
  document.querySelectorAll('[data-aimed] span').forEach(span => span.textContent = one('target').selectedOptions[0].text);
}

function bars(values, top, style = '') {
  return values.map((value, i) => {
    const height = 20 * value / top;
    return `<rect class="${style}" x="${90 - values.length + i}" y="${20 - height}" width="0.8" height="${height}"/>`;
  }).join('');
}

function showTraffic({traffic, totals}) {
  const recent = traffic.slice(-3), top = Math.max(1, ...traffic.map(second => second.requests));
  const worst = Math.max(1, ...traffic.map(second => second.p99));
  one('rate').textContent = number(recent.reduce((sum, second) => sum + second.requests, 0) / Math.max(1, recent.length));
  one('failed').textContent = `failed so far: ${number(totals.failed)} of ${number(totals.requests)}`;
  one('rates').innerHTML = bars(traffic.map(second => second.requests), top) + bars(traffic.map(second => second.failed), top, 'bad');
  one('p99').textContent = `${number(traffic.at(-1)?.p99 ?? 0)} ms`;
  one('worst').textContent = `at worst ${number(worst)} ms`;
  one('latencies').innerHTML = bars(traffic.map(second => second.p99), worst);
}

function tile(name, state, badge, lines) {
  const style = state === 'up' ? 'good' : state === 'down' ? 'bad' : 'warn';
  return `<div class="process ${style}"><b>${name}</b>${badge ? `<mark>${badge}</mark>` : state}${lines.join('')}</div>`;
}

function showInstances({processes, statuses}) {
  const names = Object.keys(processes).filter(name => /^n\d/.test(name));
  one('instances').innerHTML = names.map(name => {
    const status = statuses[name];
    if (!status) return tile(name, processes[name], '', []);
    const open = Object.entries(status.breakers).filter(([, state]) => state !== 'CLOSED');
    return tile(name, 'up', status.leader === name ? 'raft leader' : '', [
      `<p>term ${status.term}${status.leader ? '' : ', no leader'}</p>`,
      `<p>${status.partitions} partitions, ${status.store.toLowerCase().replaceAll('_', ' ')}</p>`,
      open.length ? `<p class="bad">breaker open: ${open.map(([breaker]) => breaker).join(', ')}</p>` : '<p>breakers closed</p>']);
  }).join('');

  const pairs = names.flatMap((a, i) => names.slice(i + 1).map((b, skipped) => ({a, b, i, j: i + 1 + skipped})));
  const isDown = ({a, b}) => !statuses[a] || !statuses[b] || statuses[a].unreachable.includes(b) || statuses[b].unreachable.includes(a);
  const x = i => 600 * (i + 0.5) / names.length;
  one('links').innerHTML = pairs.map(pair => {
    const y = 56 - 66 * (pair.j - pair.i) / (names.length - 1);
    return `<path class="${isDown(pair) ? 'bad' : ''}" d="M${x(pair.i)} 56C${x(pair.i)} ${y} ${x(pair.j)} ${y} ${x(pair.j)} 56"/>`;
  }).join('');
  one('cuts').textContent = pairs.filter(pair => statuses[pair.a] && statuses[pair.b] && isDown(pair))
    .map(({a, b}) => `${a} and ${b} do not reach each other.`).join(' ');
  one('target').length = Math.min(one('target').length, names.length + 1);
  names.slice(one('target').length - 1).forEach(name => one('target').add(new Option(name, name)));
  showTarget(); // The chosen instance may have been removed.
}

function showServers({processes, lags}) {
  const count = value => value < 0 ? 'unknown' : number(value);
  const shards = Object.keys(processes).filter(name => name.startsWith('db')).map(name => tile(name, processes[name], '', ['<p>PostgreSQL</p>',
    ...lags.filter(lag => lag.shard === name).map(lag => `<p>${count(lag.outbox)} in the outbox</p><p>${count(lag.retrying)} to retry</p>`)]));
  const queued = lags.map(lag => `<p>queued for ${lag.shard}: ${count(lag.broker)}</p>`);
  one('servers').innerHTML = shards.join('') + tile('kafka', processes.kafka, '', queued);
}

function showThreshold({statuses}) {
  const followers = Object.values(statuses)[0]?.pullThreshold, select = one('threshold');
  if (followers === undefined || document.activeElement === select) return;
  const value = followers === INFINITY ? 'infinity' : String(followers);
  if (![...select.options].some(option => option.value === value)) select.add(new Option(`from ${number(followers)} followers`, value));
  select.value = value;
}

function show(state) {
  const {verdict, verdictAge, running, log} = state, isStale = verdictAge > STALE_SECONDS;
  const style = verdict.lost + verdict.duplicated ? 'bad' : isStale ? 'warn' : 'good';
  Object.assign(one('verdict'), {textContent: state.verdictText, className: style});
  one('pending').textContent = isStale
    ? `This verdict is ${age(verdictAge)} old, because the checker is not posting or cannot read its feeds.`
    : `Checked ${age(verdictAge)} ago. Posts that the checker has not yet seen in all feeds: ${verdict.pending}.`;
  [showTraffic, showInstances, showServers, showThreshold].forEach(part => part(state));
  for (const button of buttons) {
    button.disabled = running.experiment !== '';
    button.classList.toggle('running', button.dataset.experiment === running.experiment);
  }
  const step = running.step || 'Press a button. Each fault ends by itself.';
  if (step !== one('step').textContent) Object.assign(one('step'), {textContent: step, className: running.step ? 'warn' : ''});
  const lines = log.map(({text, time}) => `<li><b>${age((Date.now() - time) / 1000)} ago</b> ${escaped(text)}</li>`).join('');
  if (lines !== show.lines) one('log').innerHTML = show.lines = lines;
}

async function poll() {
  try {
    if (!document.hidden) show(await (await fetch('/state')).json());
  } catch (error) {
    Object.assign(one('verdict'), {textContent: 'The launcher does not respond.', className: 'warn'});
    ['pending', 'links', 'instances', 'servers'].forEach(id => one(id).replaceChildren());
  }
  setTimeout(poll, 1000);
}

for (const button of buttons) {
  button.onclick = event => {
    if (event.detail > 1) return; // A poll can enable the button between the clicks of a double click.
    buttons.forEach(other => other.disabled = true);
    one('step').scrollIntoView({block: 'nearest'}); // On a phone, the buttons are far below it.
    command(`/experiments/${button.dataset.experiment}?target=${'aimed' in button.dataset ? one('target').value : ''}`);
  };
}
one('target').onchange = showTarget;
one('threshold').onchange = () => command(`/threshold/${one('threshold').value}`, 'The threshold applies to the next post.');
one('purge').onclick = () => command('/purge', 'The edge cache is empty.');
poll();
