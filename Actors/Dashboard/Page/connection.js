// Keeps the page connected to its node, and knows how old the page's data is.
//
// A paused node, or a tunnel that has lost its other end, leaves a connection open and silent. So only data is a sign of life.
// EventSource can't tell such a connection from one that still receives a long history, so this reads the events itself.

'use strict';

// In milliseconds. The node sends an update each second. The data is stale when three in a row are missing.
const staleAfter = 3500;

// A new attempt doesn't replace the earlier ones: those may only be slow, or each may have got a dead connection from the
// browser's pool. Browsers allow six connections to a server.
const attemptInterval = 2000;
const attemptPatience = 9000;

// The clocks of node and browser may run at different speeds.
const drift = 0.001;

async function* eventsOf(response, onBytes) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    onBytes();
    const events = (rest + chunk.value).split('\n\n');
    rest = events.pop();

    // A proxy may add comments.
    for (const [, name, data] of events.map(event => /^event: (\w+)\ndata: ([^\n]*)/m.exec(event)).filter(match => match)) {
      yield [name, JSON.parse(data)];
    }
  }
}

function refusalOf(response) {
  if (!response || response.ok) {
    return null;
  }

  // Usually, it leads to a page for signing in.
  return response.type === 'opaqueredirect' ? 'a redirect' : `HTTP ${response.status}`;
}

class Connection {
  #listener;
  #attempts = new Set();

  // The attempt whose updates the page shows. Null while the data is stale.
  #current = null;
  #openedAt = Date.now();
  #attemptedAt = -Infinity;
  #dataFrom = null;
  #refusal = null;

  /** The listener has onData(status, history, events), whose last two are null unless they are new, and onSilence(). */
  constructor(listener) {
    this.#listener = listener;
  }

  get isFresh() {
    return this.#current !== null && this.age * 1000 <= staleAfter;
  }

  /** Whether the first data may still be on its way. */
  get isStarting() {
    return this.#dataFrom === null && this.#refusal === null && Date.now() - this.#openedAt < staleAfter;
  }

  /** In seconds; null before the first data. */
  get age() {
    return this.#dataFrom === null ? null : Math.max(0, Date.now() - this.#dataFrom) / 1000;
  }

  /** What the server has answered instead of the data; null if it hasn't answered. */
  get refusal() {
    return this.#refusal;
  }

  /** Call it several times a second. */
  check() {
    if (this.isFresh) {
      return;
    }

    // What such a connection still delivers is old.
    this.#current?.control.abort();
    this.#current = null;
    const attempts = [...this.#attempts];
    const since = time => Math.abs(Date.now() - time);
    attempts.filter(({ activeAt }) => since(activeAt) > attemptPatience).forEach(({ control }) => control.abort());
    const isLoading = attempts.some(({ hasBytes, activeAt }) => hasBytes && since(activeAt) < attemptInterval);
    if (!isLoading && since(this.#attemptedAt) >= attemptInterval) {
      this.#attempt();
    }
    this.#listener.onSilence();
  }

  async #attempt() {
    const attempt = { control: new AbortController(), activeAt: Date.now(), hasBytes: false, delay: Infinity };
    this.#attemptedAt = Date.now();
    this.#attempts.add(attempt);

    // The page's notice says that an attempt has failed.
    await this.#read(attempt).catch(() => {});
    attempt.control.abort();
    this.#attempts.delete(attempt);
    if (this.#current === attempt) {
      this.#current = null;
      this.check();
    }
  }

  async #read(attempt) {
    const { signal } = attempt.control;
    const options = { signal, cache: 'no-store', redirect: 'manual', headers: { Accept: 'text/event-stream' } };
    const response = await fetch('status', options).catch(() => null);
    this.#refusal = refusalOf(response);
    if (!response?.ok) {
      return;
    }
    const onBytes = () => Object.assign(attempt, { hasBytes: true, activeAt: Date.now() });
    for await (const [name, data] of eventsOf(response, onBytes)) {
      signal.throwIfAborted();
      attempt[name] = data;
      if (name === 'peers') {
        this.#show(attempt);
      }
    }
  }

  #show(attempt) {
    const { history, events, peers } = attempt;
    attempt.history = attempt.events = null;

    // An update is as old as it is later than the fastest one. So a connection that falls behind becomes stale, too.
    attempt.delay = Math.min(attempt.delay + drift * 1000, Date.now() - peers.time);
    this.#dataFrom = peers.time + attempt.delay;
    this.#current = attempt;
    [...this.#attempts].filter(other => other !== attempt).forEach(({ control }) => control.abort());

    // In a task of its own, so that a fault of the page doesn't look like one of the network.
    queueMicrotask(() => this.#listener.onData(peers, history, events));
  }
}
