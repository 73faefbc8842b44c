'use strict';
const one = id => document.getElementById(id);
const buttons = [...document.querySelectorAll('[data-experiment]')];
const escaped = text => String(text).replace(/[&<>"]/g, character => `&#${character.charCodeAt(0)};`);
const number = value => Math.round(value).toLocaleString('en');
const INFINITY = 2 ** 31 - 1;

async function command(path) {
  const response = await fetch(path, {method: 'POST', headers: {'X-Control-Room': '1'}});
  Object.assign(one('toast'), {textContent: await response.text(), hidden: response.ok});
  setTimeout(() => one('toast').hidden = true, 6000);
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
  one('failed').textContent = `${number(totals.failed)} of ${number(totals.requests)} failed`;
  one('rates').innerHTML = bars(traffic.map(second => second.requests), top) + bars(traffic.map(second => second.failed), top, 'bad');
  one('p99').textContent = `${number(traffic.at(-1)?.p99 ?? 0)} ms`;
  one('worst').textContent = `at worst ${number(worst)} ms`;
  one('latencies').innerHTML = bars(traffic.map(second => second.p99), worst);
}

function tile(name, state, badge, lines) {
  const style = state === 'up' ? 'good' : state === 'killed' ? 'bad' : 'warn';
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
  names.slice(one('target').length - 1).forEach(name => one('target').add(new Option(name, name)));
}

function showServers({processes, lags}) {
  const count = value => value < 0 ? 'unknown' : number(value);
  const shards = ['db1', 'db2'].map(name => tile(name, processes[name], '', ['<p>PostgreSQL</p>',
    ...lags.filter(lag => lag.shard === name).map(lag => `<p>${count(lag.outbox)} in the outbox</p><p>${count(lag.retrying)} to retry</p>`)]));
  const queued = lags.map(lag => `<p>${count(lag.broker)} events of ${lag.shard} wait</p>`);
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
  const {verdict, running, log} = state;
  Object.assign(one('verdict'), {textContent: state.verdictText, className: verdict.lost + verdict.duplicated ? 'bad' : 'good'});
  one('pending').textContent = `A checker posts and reads its followers' feeds all the time. Not yet seen in all feeds: ${verdict.pending}.`;
  [showTraffic, showInstances, showServers, showThreshold].forEach(part => part(state));
  for (const button of buttons) {
    button.disabled = running !== '';
    button.classList.toggle('running', button.dataset.experiment === running);
  }
  const lines = (log.length ? log : ['Press a button. Each fault ends by itself.']).map(line => `<li>${escaped(line)}</li>`).join('');
  if (lines !== show.lines) one('log').innerHTML = show.lines = lines;
}

async function poll() {
  try {
    if (!document.hidden) show(await (await fetch('/state')).json());
  } catch (error) {
    Object.assign(one('verdict'), {textContent: 'The launcher does not respond.', className: 'warn'});
  }
  setTimeout(poll, 1000);
}

for (const button of buttons) {
  button.onclick = () => {
    buttons.forEach(other => other.disabled = true);
    command(`/experiments/${button.dataset.experiment}?target=${'aimed' in button.dataset ? one('target').value : ''}`);
  };
}
one('target').onchange = () => document.querySelectorAll('[data-aimed] span').forEach(span => span.textContent = one('target').selectedOptions[0].text);
one('threshold').onchange = () => command(`/threshold/${one('threshold').value}`);
one('purge').onclick = () => command('/purge');
poll();
