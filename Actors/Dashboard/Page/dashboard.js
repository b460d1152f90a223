// The node first sends samples of the last five minutes, and then its peers once a second. Both have totals since the connections began,
// from which this page derives rates. Other nodes choose their names, so texts are only ever assigned to textContent.

// In seconds.
const historyLength = 300;
const spans = [60, 120, historyLength];
const lossWindow = 30;

const byId = id => document.getElementById(id);
const collator = new Intl.Collator('en', { numeric: true });

// Numbers and units

function scaled(value, base, units) {
  let unit = 0;
  while (value >= base * 0.9995 && unit < units.length - 1) {
    value /= base;
    unit++;
  }
  const digits = value === 0 || value >= 99.95 || (unit === 0 && base === 1024) ? 0 : value >= 9.995 ? 1 : 2;
  return [value.toFixed(digits), units[unit]];
}

const bytes = value => scaled(value, 1024, ['B', 'KiB', 'MiB', 'GiB']);
const rate = value => scaled(value, 1024, ['B/s', 'KiB/s', 'MiB/s', 'GiB/s']);
const duration = value => value ? scaled(value, 1000, ['µs', 'ms', 's']) : ['–', ''];
const percent = value => [value === 0 || value >= 9.95 ? value.toFixed(0) : value < 0.1 ? '< 0.1' : value.toFixed(1), '%'];

function age(seconds) {
  const [large, small] = seconds >= 86400 ? [[86400, 'd'], [3600, 'h']] : seconds >= 3600 ? [[3600, 'h'], [60, 'min']] : [[60, 'min'], [1, 's']];
  const first = Math.floor(seconds / large[0]);
  const second = Math.floor(seconds % large[0] / small[0]);
  return [first && `${first} ${large[1]}`, (second || !first) && `${second} ${small[1]}`].filter(part => part).join(' ');
}

// Elements

function setText(element, text) {
  if (element.textContent !== text) {
    element.textContent = text;
  }
}

function add(parent, name, className, text) {
  const element = document.createElement(name);
  if (className) {
    element.className = className;
  }
  if (text) {
    element.textContent = text;
  }
  parent.append(element);
  return element;
}

function addSvg(parent, name, className) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', name);
  element.setAttribute('class', className);
  parent.append(element);
  return element;
}

// State

const peers = new Map();
const all = { points: [] };
let status = null;
let selected = null;
let hovered = null;
let order = { column: null, descending: false };

function read([address, name, state, problem, path, roundTrip, packets, lost, sent, received, queued, tls = '']) {
  return { address, name, state, problem, path, roundTrip, queued, tls, totals: { packets, lost, sent, received } };
}

function update(message) {
  const elapsed = all.points.length ? (message.time - all.points.at(-1).time) / 1000 : 0;
  const current = new Set();
  for (const now of message.peers.map(read)) {
    current.add(now.address);
    const peer = peers.get(now.address) ?? { points: [] };
    const before = peer.totals;

    // Totals begin again at 0 with a new connection.
    const growth = name => before && elapsed > 0 ? Math.max(0, now.totals[name] - before[name]) : 0;
    Object.assign(peer, now);
    peers.set(now.address, peer);
    push(peer, {
      time: message.time,
      sent: growth('sent') / (elapsed || 1),
      received: growth('received') / (elapsed || 1),
      packets: growth('packets'),
      lost: growth('lost'),
      roundTrip: now.state === 'connected' ? now.roundTrip : 0,
      queued: now.queued,
    });
  }
  for (const address of peers.keys()) {
    if (!current.has(address)) {
      peers.delete(address);
    }
  }
  const points = [...peers.values()].map(peer => peer.points.at(-1));
  const sum = name => points.reduce((total, point) => total + point[name], 0);
  const roundTrips = points.map(point => point.roundTrip).filter(value => value > 0).sort((a, b) => a - b);
  push(all, {
    time: message.time,
    sent: sum('sent'),
    received: sum('received'),
    packets: sum('packets'),
    lost: sum('lost'),
    roundTrip: (roundTrips[(roundTrips.length - 1) >> 1] + roundTrips[roundTrips.length >> 1]) / 2 || 0,
    highest: roundTrips.at(-1) ?? 0,
    queued: sum('queued'),
  });
}

function push(peer, point) {
  peer.points.push(point);
  while (peer.points[0].time < point.time - historyLength * 1000) {
    peer.points.shift();
  }

  // Some peers get only a few datagrams per second. In a shorter period, a single loss would be a high percentage.
  let packets = 0, lost = 0;
  for (const { packets: more, lost: moreLost } of peer.points.filter(({ time }) => time > point.time - lossWindow * 1000)) {
    packets += more;
    lost += moreLost;
  }
  point.loss = packets ? Math.min(100, 100 * lost / packets) : 0;
}

// Charts

const width = 300, height = 64;
const charts = [
  { title: 'Throughput', format: rate, base: 1024, least: 1024, lines: [['sent', 'sent'], ['received', 'received']] },
  { title: 'Round trip', format: duration, base: 1000, least: 100, lines: [['median', 'roundTrip'], ['highest', 'highest']] },
  { title: 'Loss', format: percent, base: 1000, least: 1, lines: [['', 'loss']] },
  { title: 'Send queue', format: bytes, base: 1024, least: 1024, lines: [['', 'queued']] },
];

function createCharts() {
  for (const chart of charts) {
    const figure = add(byId('figures'), 'figure');
    const caption = add(figure, 'figcaption');
    add(caption, 'h3', '', chart.title);
    chart.scale = add(caption, 'span');
    const svg = addSvg(figure, 'svg', '');
    const keys = add(figure, 'p');
    svg.setAttribute('viewBox', `0 0 ${width} ${height}`);
    svg.setAttribute('preserveAspectRatio', 'none');
    svg.setAttribute('aria-hidden', 'true');
    chart.cursor = addSvg(svg, 'path', 'cursor');
    chart.keys = chart.lines.map(([label, name], index) => {
      const key = add(keys, 'span', `key line${index}`);
      key.label = add(key, 'span', 'label', label);
      return { name, key, value: add(key, 'b'), path: addSvg(svg, 'path', `line line${index}`) };
    });
    svg.addEventListener('pointermove', event => {
      const box = svg.getBoundingClientRect();
      hovered = 1 - (event.clientX - box.left) / box.width;
      renderCharts();
    });
    svg.addEventListener('pointerleave', () => {
      hovered = null;
      renderCharts();
    });
  }
}

/** The lowest of 1, 2, 5, 10 … that isn't below the value, in its unit. */
function ceiling(value, base) {
  const unit = base ** Math.floor(Math.log(value) / Math.log(base) + 1e-9);
  const power = 10 ** Math.floor(Math.log10(value / unit) + 1e-9);
  return unit * power * [1, 2, 5, 10].find(step => step * power * unit >= value * 0.9999);
}

function renderCharts() {
  if (!status) {
    return;
  }

  // The first snapshot has no rates.
  const { points: [first, ...rest] } = selected ?? all;
  const points = rest.length ? rest : [first];
  const now = status.time;
  const span = spans.find(seconds => now - all.points[0].time <= seconds * 1000) ?? historyLength;
  const at = hovered === null
    ? points.at(-1)
    : points.findLast(point => now - point.time >= (hovered * span - 0.5) * 1000) ?? points[0];
  setText(byId('subject'), selected ? selected.address : 'All peers');
  byId('all').hidden = selected === null;
  setText(byId('moment'), hovered === null ? `last ${age(span)}` : `${age((now - at.time) / 1000)} ago`);
  for (const { format, base, least, keys, scale, cursor } of charts) {
    const highest = Math.max(least, ...keys.flatMap(({ name }) => points.map(point => point[name] ?? 0)));
    const top = ceiling(highest, base);
    const x = point => (width * (1 - (now - point.time) / 1000 / span)).toFixed(1);
    const y = value => ((height - 1) * (1 - value / top) + 0.5).toFixed(1);
    setText(scale, format(top).join(' ').replace(/\.0+ /, ' '));
    cursor.setAttribute('d', hovered === null ? '' : `M${x(at)} 0V${height}`);
    for (const { name, key, value, path } of keys) {
      key.hidden = at[name] === undefined;
      path.setAttribute('d', key.hidden ? '' : 'M' + points.map(point => `${x(point)} ${y(point[name])}`).join('L'));
      if (!key.hidden) {
        // The median of one peer is its own value.
        key.label.hidden = selected !== null && name === 'roundTrip';
        setText(value, format(at[name]).join(' '));
      }
    }
  }
}

// Table

const stateTexts = { connected: 'Connected', connecting: 'Connecting', unreachable: 'Unreachable', left: 'Shut down' };
const severity = ['unreachable', 'connecting', 'connected', 'left'];
const latest = (peer, name) => peer.points.at(-1)[name];
const columns = [
  { title: 'Address', name: 'address', value: peer => peer.address },
  { title: 'State', name: 'state', value: peer => severity.indexOf(peer.state) },
  { title: 'Path', name: 'path', value: peer => peer.path },
  { title: 'Round trip', name: 'round-trip', format: duration, value: peer => latest(peer, 'roundTrip') },
  { title: 'Loss', name: 'loss', format: percent, value: peer => latest(peer, 'loss') },
  { title: 'Sent', name: 'sent', format: rate, value: peer => latest(peer, 'sent') },
  { title: 'Received', name: 'received', format: rate, value: peer => latest(peer, 'received') },
  { title: 'Queue', name: 'queued', format: bytes, value: peer => peer.queued },
];

function createTable() {
  const row = document.querySelector('#peers thead tr');
  for (const column of columns) {
    column.header = add(row, 'th', column.name);
    column.header.scope = 'col';
    column.header.setAttribute('role', 'columnheader');
    const button = add(column.header, 'button', '', column.title);
    button.type = 'button';
    button.addEventListener('click', () => {
      // Numbers begin with the highest. A third click returns to the usual order.
      const first = column.format !== undefined;
      order = order.column !== column ? { column, descending: first }
        : order.descending === first ? { column, descending: !first }
        : { column: null, descending: false };
      renderTable();
    });
  }
}

function createRow(peer) {
  const row = document.createElement('tr');
  row.setAttribute('role', 'row');
  peer.row = row;
  peer.cells = columns.map(column => {
    const isHeader = column.name === 'address';
    const cell = add(row, isHeader ? 'th' : 'td', column.name);
    cell.setAttribute('role', isHeader ? 'rowheader' : 'cell');
    if (isHeader) {
      cell.scope = 'row';
      const button = add(cell, 'button');
      button.type = 'button';
      button.title = 'Show the charts of this peer';
      add(button, 'bdi', '', peer.address);
      button.addEventListener('click', () => select(selected === peer ? null : peer));
      return { button, name: add(cell, 'bdi', 'name'), tls: add(cell, 'p', 'tls'), problem: add(cell, 'p', 'problem') };
    }
    return column.format ? { cell, value: add(cell, 'span', 'value'), unit: add(cell, 'span', 'unit') } : { cell, value: add(cell, 'span') };
  });
}

function renderRow(peer, hasNames) {
  if (!peer.row) {
    createRow(peer);
  }
  peer.row.className = peer.state;
  columns.forEach((column, index) => {
    const cell = peer.cells[index];
    if (column.name === 'address') {
      cell.button.setAttribute('aria-pressed', selected === peer);

      setText(cell.name, hasNames ? peer.name : '');
      setText(cell.tls, peer.tls);
      cell.tls.classList.toggle('weak', peer.tls.includes('no TLS'));
      setText(cell.problem, peer.problem);
    } else if (column.format) {
      const value = column.value(peer);
      const [text, unit] = column.format(value);
      setText(cell.value, text);
      setText(cell.unit, unit);
      cell.cell.classList.toggle('zero', value === 0);
      cell.cell.classList.toggle('high', column.name === 'loss' && value >= 1);
    } else {
      setText(cell.value, column.name === 'state' ? stateTexts[peer.state] : peer.path);
      cell.cell.classList.toggle('detour', peer.path === 'TCP');
    }
  });
}

function compare(a, b) {
  const { column, descending } = order;
  if (column) {
    const [x, y] = [column.value(a), column.value(b)];
    const difference = typeof x === 'string' ? collator.compare(x, y) : x - y;
    if (difference) {
      return descending ? -difference : difference;
    }
  }
  return severity.indexOf(a.state) - severity.indexOf(b.state) || collator.compare(a.address, b.address);
}

function renderTable() {
  const sorted = [...peers.values()].sort(compare);

  // All nodes of an Akka cluster have the same name.
  const hasNames = sorted.some(peer => peer.name && peer.name !== status.name);
  sorted.forEach(peer => renderRow(peer, hasNames));
  for (const { header, ...column } of columns) {
    const isSorted = order.column?.name === column.name;
    header.setAttribute('aria-sort', !isSorted ? 'none' : order.descending ? 'descending' : 'ascending');
  }
  const body = document.querySelector('#peers tbody');
  if (sorted.length !== body.rows.length || sorted.some((peer, index) => peer.row !== body.rows[index])) {
    // A moved element loses the focus.
    const focused = document.activeElement;
    body.replaceChildren(...sorted.map(peer => peer.row));
    focused?.focus({ preventScroll: true });
  }
  const missing = status.peerCount - sorted.length;
  byId('no-peers').hidden = missing === 0 && sorted.length > 0;
  setText(byId('no-peers'), sorted.length ? `${missing} more peers are not shown.` : 'This node is not connected to others.');
}

function select(peer) {
  selected = peer;
  render();
  if (peer) {
    byId('charts').scrollIntoView({ block: 'nearest' });
  }
}

// Cluster

const memberProblems = {
  Busy: "Its process answers, but its actors don't",
  Silent: 'Nothing answers',
  Ended: 'Its process no longer runs',
};
const hasLeft = (memberStatus, state) => state === 'Ended' && (memberStatus === 'Leaving' || memberStatus === 'Exiting');
let shownMembers = '';

function renderMembers() {
  // Otherwise, a selected text would be lost each second.
  const content = JSON.stringify(status.members);
  if (content === shownMembers) {
    return;
  }
  shownMembers = content;
  byId('cluster').hidden = status.members.length === 0;
  const rows = status.members.map(([address, memberStatus, roles, version, state, failover, isSelf, isUnreachable]) => {
    const row = document.createElement('tr');
    row.setAttribute('role', 'row');
    row.className = hasLeft(memberStatus, state) ? 'left' : state.toLowerCase();
    const header = add(row, 'th');
    header.scope = 'row';
    add(header, 'bdi', 'member', address);
    add(header, 'span', 'name', isSelf ? 'this node' : '');
    add(header, 'p', 'problem', memberProblems[state]);
    add(add(row, 'td', 'state'), 'span', '', state);
    add(row, 'td', isUnreachable ? 'high' : '', isUnreachable ? `${memberStatus}, unreachable` : memberStatus);
    add(add(row, 'td'), 'bdi', '', roles);
    add(add(row, 'td'), 'bdi', '', version);
    add(row, 'td', failover === 'ready' || failover === 'off' ? 'failover' : 'failover blocked', failover);
    [...row.cells].forEach(cell => cell.setAttribute('role', cell === header ? 'rowheader' : 'cell'));
    return row;
  });
  document.querySelector('#members tbody').replaceChildren(...rows);
}

// Requests and traffic

const perSecond = value => [value.toLocaleString('en', { maximumFractionDigits: value < 10 ? 1 : 0 })];
const seconds = value => duration(value * 1e6);
const count = value => [value.toLocaleString('en')];

// Only these are marked. The other ends also occur when all is well.
const timeouts = value => count(value);
const requestColumns = [
  ['Recipient'], ['Type'], ['Node'], ['Per second', perSecond], ['p50', seconds], ['p99', seconds],
  ['Failed', count], ['Timed out', timeouts], ['Cancelled', count], ['Open > 5 s', count],
];

/** Keeps the cells whose text is the same, so that a selected text stays selected. Returns the rows. */
function fill(table, columns, rows) {
  const addRow = (parent, name, role) => {
    const row = add(parent, 'tr');
    row.setAttribute('role', 'row');
    for (const [title, format] of columns) {
      const cell = add(row, name, format && 'number', title);
      cell.setAttribute('role', role);
      cell.dataset.title = title;
    }
    return row;
  };
  if (!table.tHead) {
    addRow(add(table, 'thead'), 'th', 'columnheader');
    add(table, 'tbody');
  }
  table.hidden = rows.length === 0;
  const [body] = table.tBodies;
  [...body.rows].slice(rows.length).forEach(row => row.remove());
  return rows.map((values, index) => {
    const row = body.rows[index] ?? addRow(body, 'td', 'cell');
    columns.forEach(([, format], column) => {
      const [cell, value] = [row.cells[column], values[column]];
      setText(cell, format ? format(value).join(' ') : value);
      cell.classList.toggle('zero', value === 0);
      cell.classList.toggle('high', format === timeouts && value > 0);
    });
    return row;
  });
}

function renderStatistics() {
  const { statistics } = status;
  byId('statistics').hidden = !statistics;
  if (!statistics) {
    return;
  }
  const { requests, largest, sampledOneIn } = statistics;
  fill(byId('requests'), requestColumns, requests);
  byId('no-requests').hidden = requests.length > 0;
  for (const [id, title] of [['types', 'Type'], ['recipients', 'Recipient'], ['shards', 'Shard']]) {
    const rows = statistics[id].map(([name, count, size, isSlow]) => [isSlow ? `${name} (slow serializer)` : name, count, size, isSlow]);
    fill(byId(id), [[title], ['Per second', perSecond], ['Bytes', rate]], rows)
      .forEach((row, index) => row.classList.toggle('blocked', rows[index][3]));
  }
  const sampled = sampledOneIn > 1 ? `; busy rows from a sample of 1 in up to ${sampledOneIn}` : '';
  setText(byId('sampling'), `failures of the last 30 to 60 s${sampled}`);
  setText(byId('largest'), largest ? `largest: ${largest[0]} to ${largest[1]}, ${bytes(largest[2]).join(' ')}` : '');
}

// Page

/** The node has judged and sorted its problems. Lines are kept, so that a click or a selection survives an update. */
function renderHeadline(problems) {
  const headline = byId('summary');
  headline.className = problems[0][0];
  [...headline.children].slice(problems.length).forEach(line => line.remove());
  problems.forEach(([level, text, link], index) => {
    const line = headline.children[index] ?? add(headline, 'a');
    line.className = level;
    setText(line, text);
    if (link) {
      line.href = link;
    } else {
      line.removeAttribute('href');
    }
  });
}

function render() {
  if (!status) {
    return;
  }
  selected = peers.get(selected?.address) ?? null;
  const well = ['good', `${status.connected} ${status.connected === 1 ? 'peer' : 'peers'} connected`];
  renderHeadline(status.problems.length ? status.problems : [well]);
  setText(byId('node'), status.name);
  setText(byId('address'), status.address ?? 'ActorUdp has not started');
  setText(byId('uptime'), `up ${age(status.uptime)}`);
  setText(byId('tls'), status.tls ?? '');
  setText(byId('tls-problem'), status.tlsProblem ?? '');
  document.title = `${status.name} – ActorUdp`;
  renderStatistics();
  renderMembers();
  renderCharts();
  renderTable();
}

function renderEvents(events) {
  const today = new Date().toDateString();
  byId('events').replaceChildren(...events.map(({ time, level, peer, text, count }) => {
    const item = document.createElement('li');
    item.className = level;
    const date = new Date(time);
    const clock = date.toLocaleTimeString('en-GB');
    add(item, 'time', '', date.toDateString() === today ? clock : `${date.toLocaleDateString('en-GB', { day: 'numeric', month: 'short' })} ${clock}`).dateTime = time;
    const what = add(item, 'div');
    add(what, 'p', 'text', count > 1 ? `${text} (${count} times)` : text);
    if (peer) {
      add(what, 'bdi', 'peer', peer);
    }
    return item;
  }));
  byId('no-events').hidden = events.length > 0;
}

function connect() {
  const source = new EventSource('status');
  source.addEventListener('history', event => {
    // Also after an interruption. The node may have restarted meanwhile.
    peers.clear();
    all.points = [];
    status = null;
    JSON.parse(event.data).forEach(update);
  });
  source.addEventListener('peers', event => {
    document.body.classList.remove('offline');
    status = JSON.parse(event.data);
    update(status);
    if (!document.hidden) {
      render();
    }
  });
  source.addEventListener('events', event => renderEvents(JSON.parse(event.data)));
  source.addEventListener('error', () => {
    document.body.classList.add('offline');
    renderHeadline([['bad', 'No data from the node. Trying again …']]);

    // The browser itself reconnects after network errors, but not if the server has refused the connection.
    if (source.readyState === EventSource.CLOSED) {
      setTimeout(connect, 5000);
    }
  });
}

createCharts();
createTable();
byId('all').addEventListener('click', () => select(null));
document.addEventListener('visibilitychange', render);
connect();
