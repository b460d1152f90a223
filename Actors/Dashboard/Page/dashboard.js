// The node first sends samples of the last five minutes, and then its peers once a second. Both have totals since the connections began,
// from which this page derives rates. Other nodes choose their names, so texts are only ever assigned to textContent.
// A figure is null if it is unknown.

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
const duration = value => scaled(value, 1000, ['µs', 'ms', 's']);
const percent = value => [value === 0 || value >= 9.95 ? value.toFixed(0) : value < 0.1 ? '< 0.1' : value.toFixed(1), '%'];

const unknown = '–';
const partsOf = (format, value) => value === null ? [unknown, ''] : format(value);
const textOf = (format, value) => partsOf(format, value).join(' ').trim();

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

/** Browsers would break a line at each hyphen of a host name. This moves as a whole, or else breaks after a dot or an @. */
function addWhole(parent, className, text) {
  const whole = add(parent, 'bdi', `whole ${className}`);
  whole.dir = 'ltr';
  text.split(/(?<=[.@])/).forEach(part => add(whole, 'span', 'whole', part));
}

/** Keeps addresses together, and numbers with their units. */
function setSentence(element, text) {
  if (element.textContent !== text) {
    element.replaceChildren();
    const parts = text.split(/(\S+:\d+\S*|\b\d+ (?:%|s\b|min\b)[.,]?)/);
    parts.forEach((part, index) => index % 2 ? addWhole(element, '', part) : element.append(part));
  }
}

function markFigure(cell, value) {
  cell.classList.toggle('zero', value === 0);
  cell.classList.toggle('unknown', value === null);
  cell.title = value === null ? 'unknown' : '';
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

/** The sum of what is known. Without any peer, there really is nothing. */
function sumOf(points, name) {
  const known = points.map(point => point[name]).filter(value => value !== null);
  return points.length && !known.length ? null : known.reduce((total, value) => total + value, 0);
}

function update(message) {
  const elapsed = all.points.length ? (message.time - all.points.at(-1).time) / 1000 : 0;
  const current = new Set();
  for (const now of message.peers.map(read)) {
    current.add(now.address);
    const peer = peers.get(now.address) ?? { points: [] };
    const before = peer.totals;
    const growth = name => {
      const [first, last] = [before?.[name] ?? null, now.totals[name]];

      // Totals begin again at 0 with a new connection.
      return first === null || last === null ? null : Math.max(0, last - first);
    };
    const rateOf = name => growth(name) === null || elapsed <= 0 ? null : growth(name) / elapsed;
    Object.assign(peer, now);
    peers.set(now.address, peer);
    push(peer, {
      time: message.time,
      sent: rateOf('sent'),
      received: rateOf('received'),
      packets: growth('lost') === null ? null : growth('packets'),
      lost: growth('lost'),
      roundTrip: now.roundTrip,
      queued: now.queued,
    });
  }
  for (const address of peers.keys()) {
    if (!current.has(address)) {
      peers.delete(address);
    }
  }
  const points = [...peers.values()].map(peer => peer.points.at(-1));
  const sum = name => message.isRunning ? sumOf(points, name) : null;
  const roundTrips = points.map(point => point.roundTrip).filter(value => value !== null).sort((a, b) => a - b);
  push(all, {
    time: message.time,
    sent: sum('sent'),
    received: sum('received'),
    packets: sum('packets'),
    lost: sum('lost'),
    roundTrip: roundTrips.length ? (roundTrips[(roundTrips.length - 1) >> 1] + roundTrips[roundTrips.length >> 1]) / 2 : null,
    highest: roundTrips.at(-1) ?? null,
    queued: sum('queued'),
  });
}

function push(peer, point) {
  peer.points.push(point);
  while (peer.points[0].time < point.time - historyLength * 1000) {
    peer.points.shift();
  }

  // Some peers get only a few datagrams per second. In a shorter period, a single loss would be a high percentage.
  const recent = peer.points.filter(({ time }) => time > point.time - lossWindow * 1000);
  const packets = sumOf(recent, 'packets');
  point.loss = packets && point.lost !== null ? Math.min(100, 100 * sumOf(recent, 'lost') / packets) : null;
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
      hover(1 - (event.clientX - box.left) / box.width);
    });
    svg.addEventListener('pointerleave', () => hover(null));
  }
  byId('figures').addEventListener('blur', () => hover(null));
  byId('figures').addEventListener('keydown', event => {
    const step = { ArrowLeft: 1 / 60, ArrowRight: -1 / 60 }[event.key];
    if (step && !event.altKey && !event.metaKey) {
      event.preventDefault();
      const moment = Math.min(1, (hovered ?? 0) + step);
      hover(moment > 0.001 ? moment : null);
    }
  });
}

/** Shows the figures of a moment: 0 is now, and 1 the left end of the charts. */
function hover(moment) {
  hovered = moment;
  renderCharts();
}

/** The line has a gap where a figure is unknown. */
function lineOf(points, name, x, y) {
  const pen = index => index === 0 || points[index - 1][name] === null ? 'M' : 'L';
  return points.map((point, index) => point[name] === null ? '' : `${pen(index)}${x(point)} ${y(point[name])}`).join('');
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
  setText(byId('subject'), selected ? selected.address : status.connectedPlain ? 'All peers with ActorUdp' : 'All peers');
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
      path.setAttribute('d', key.hidden ? '' : lineOf(points, name, x, y));
      if (!key.hidden) {
        // The median of one peer is its own value.
        key.label.hidden = selected !== null && name === 'roundTrip';
        setText(value, textOf(format, at[name]));
        markFigure(value, at[name]);
      }
    }
  }
}

// Table

const stateTexts = { connected: 'Connected', connecting: 'Connecting', unreachable: 'Unreachable', left: 'Shut down' };
const plainNote = "It doesn't use ActorUdp, so its figures are unknown";
const longAddress = 22;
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
    cell.dataset.title = column.title;
    cell.setAttribute('role', isHeader ? 'rowheader' : 'cell');
    if (isHeader) {
      cell.scope = 'row';
      const button = add(cell, 'button');
      button.type = 'button';
      button.title = 'Show the charts of this peer';
      addWhole(button, '', peer.address);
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
      setSentence(cell.problem, peer.path === 'Akka.Remote' ? plainNote : peer.problem);
    } else if (column.format) {
      const value = column.value(peer);
      const [text, unit] = partsOf(column.format, value);
      setText(cell.value, text);
      setText(cell.unit, unit);
      markFigure(cell.cell, value);
      cell.cell.classList.toggle('high', column.name === 'loss' && value >= 1);
    } else {
      setText(cell.value, column.name === 'state' ? stateTexts[peer.state] : peer.path || unknown);
      markFigure(cell.cell, column.name === 'path' ? peer.path || null : peer.state);
      cell.cell.classList.toggle('detour', peer.path === 'TCP');
    }
  });
}

function compare(a, b) {
  const { column, descending } = order;
  if (column) {
    const [x, y] = [column.value(a), column.value(b)];
    const difference = typeof x === 'string' ? collator.compare(x, y) : (x ?? -1) - (y ?? -1);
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
  byId('peers').classList.toggle('long', sorted.some(peer => peer.address.length > longAddress));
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
  const none = status.isRunning ? 'This node is not connected to others.' : 'They are unknown without ActorUdp.';
  setText(byId('no-peers'), sorted.length ? `${missing} more peers are not shown.` : none);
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
    addWhole(header, 'member', address);
    add(header, 'span', 'name', isSelf ? 'this node' : '');
    add(header, 'p', 'problem', memberProblems[state]);
    add(add(row, 'td', 'state'), 'span', '', state);
    add(row, 'td', isUnreachable ? 'high' : '', isUnreachable ? `${memberStatus}, unreachable` : memberStatus);
    add(add(row, 'td', 'roles'), 'bdi', '', roles);
    add(add(row, 'td', 'version'), 'bdi', '', version);
    add(row, 'td', failover === 'ready' || failover === 'off' ? 'failover' : 'failover blocked', failover || unknown);
    [...row.cells].forEach(cell => cell.setAttribute('role', cell === header ? 'rowheader' : 'cell'));
    return row;
  });
  document.querySelector('#members tbody').replaceChildren(...rows);
}

// Requests and traffic

const perSecond = value => [value.toLocaleString('en', { maximumFractionDigits: value < 10 ? 1 : 0 })];
const seconds = value => duration(value * 1e6);

// Messages to a node without ActorUdp have no size.
const byteRate = ({ size, isPartial }) => isPartial ? ['≥', ...rate(size)] : rate(size);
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
      const cell = add(row, name, format ? 'number' : 'label', title);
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
      setText(cell, format ? textOf(format, value) : value);
      markFigure(cell, value);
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
    const rows = statistics[id].map(([name, count, size, isSlow, isPartial]) =>
      [isSlow ? `${name} (slow serializer)` : name, count, isPartial && size === 0 ? null : { size, isPartial }, isSlow]);
    fill(byId(id), [[title], ['Per second', perSecond], ['Bytes', byteRate]], rows)
      .forEach((row, index) => row.classList.toggle('blocked', rows[index][3]));
  }
  const sampled = sampledOneIn > 1 ? `; busy rows from a sample of 1 in up to ${sampledOneIn}` : '';
  setText(byId('sampling'), `failures of the last 30 to 60 s${sampled}`);
  setText(byId('largest'), largest ? `largest: ${largest[0]} to ${largest[1]}, ${bytes(largest[2]).join(' ')}` : '');
}

function renderConsensus() {
  const { consensus } = status;
  byId('consensus').hidden = !consensus;
  if (!consensus) {
    return;
  }
  const total = value => [value.toLocaleString('en'), ''];
  for (const [id, title] of [['messages', 'Messages'], ['refusals', 'Refused messages'], ['snapshots', 'Snapshots']]) {
    const rows = Object.entries(consensus[id]).filter(([, count]) => count > 0 || id === 'messages');
    fill(byId(id), [[title], ['Total', total]], rows);
  }
}

// Page

/** Lines are kept, so that a click or a selection survives an update. */
function renderProblems(list, problems) {
  [...list.children].slice(problems.length).forEach(line => line.remove());
  problems.forEach(([level, text, link], index) => {
    const line = list.children[index] ?? add(list, 'a');
    line.className = level;
    setSentence(line, text);
    if (link) {
      line.setAttribute('href', link);
    } else {
      line.removeAttribute('href');
    }
  });
}

function noticeOfSilence() {
  const { age: seconds, refusal, isStarting } = connection;
  if (isStarting) {
    return ['', 'Connecting to the node …'];
  }
  const sentences = [
    'No data from the node.',
    seconds !== null && `These figures are ${age(seconds)} old.`,
    refusal && `The server answers with ${refusal}.`,
    'Trying again …',
  ];
  return ['bad', sentences.filter(sentence => sentence).join(' ')];
}

function allIsWell() {
  const { connected, connectedPlain, hasOtherRemoting } = status;
  const plain = connectedPlain ? `, ${connectedPlain} without ActorUdp` : '';
  return ['good', `${connected} ${connected === 1 ? 'peer' : 'peers'} connected${hasOtherRemoting ? ' for channels' : plain}`];
}

let spoken = '';

/** The only place that sets the page's colour. The node has judged and sorted its problems. */
function renderHeadline() {
  const isFresh = connection.isFresh && status !== null;
  const lines = !isFresh ? [noticeOfSilence()] : status.problems.length ? status.problems : [allIsWell()];
  const [[level]] = lines;
  document.body.classList.toggle('stale', !isFresh);
  byId('summary').className = level;
  renderProblems(byId('summary'), lines);

  const more = isFresh ? status.moreProblems : [];
  byId('more').hidden = more.length === 0;
  setText(byId('more').firstElementChild, `${more.length} more problems`);
  renderProblems(byId('more').lastElementChild, more);

  // A tab in the background only shows its title.
  const state = !isFresh ? 'No data: ' : level === 'good' ? '' : 'Problems: ';
  document.title = status ? `${state}${status.name} – ActorUdp` : 'ActorUdp';

  // The numbers in a line change each second, and a screen reader would never finish.
  const subjects = JSON.stringify(lines.map(([level, , link]) => [level, link]));
  if (subjects !== spoken) {
    spoken = subjects;
    setText(byId('spoken'), lines.map(([, text]) => text).join(' '));
  }
}

function render() {
  renderHeadline();
  if (!status || document.hidden) {
    return;
  }
  selected = peers.get(selected?.address) ?? null;
  setText(byId('node'), status.name);
  setText(byId('address'), status.address ?? '');
  setText(byId('uptime'), `up ${age(status.uptime)}`);
  setText(byId('tls'), status.tls ?? '');
  setText(byId('tls-problem'), status.tlsProblem ?? '');
  byId('other-remoting').hidden = !(status.isRunning && status.hasOtherRemoting);
  renderStatistics();
  renderConsensus();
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
    setSentence(add(what, 'p', 'text'), count > 1 ? `${text} (${count} times)` : text);
    if (peer) {
      addWhole(what, 'peer', peer);
    }
    return item;
  }));
  byId('events').hidden = events.length === 0;
  byId('no-events').hidden = events.length > 0;
}

function onData(latest, history, events) {
  if (history) {
    // Also after an interruption. The node may have restarted meanwhile. The rows stay, so that the focus does.
    for (const peer of [all, ...peers.values()]) {
      Object.assign(peer, { points: [], totals: null });
    }
    history.forEach(update);
  }
  if (events) {
    renderEvents(events);
  }
  status = latest;
  update(status);
  render();
}

const connection = new Connection({ onData, onSilence: renderHeadline });
createCharts();
createTable();
byId('all').addEventListener('click', () => {
  select(null);
  byId('figures').focus();
});

// Browsers delay the timers of a hidden tab.
document.addEventListener('visibilitychange', () => {
  connection.check();
  render();
});
setInterval(() => connection.check(), 250);
connection.check();
