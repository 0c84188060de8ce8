// Keeps the live report current. Unlike a reload, it keeps the reader's place, and the last report if the node is down.

const TIMEOUT = 60_000; // ms; a hung node makes the report stale, too
const interval = Number(document.body.dataset.refresh) * 1000;

/** Replaces the report with the node's current one. */
async function refresh() {
  const signal = AbortSignal.timeout(TIMEOUT);
  const response = await fetch(location.origin + location.pathname + location.search, { signal });
  if (!response.ok) throw new Error(await response.text());
  const next = new DOMParser().parseFromString(await response.text(), 'text/html');
  for (const details of document.querySelectorAll('details[open]')) {
    next.getElementById(details.id)?.setAttribute('open', '');
  }
  const sideways = [...document.querySelectorAll('.scroll')].map((table) => table.scrollLeft);
  const focusable = () => [...document.querySelectorAll('a, summary, [tabindex]')];
  const focused = focusable().findIndex((element) => element === document.activeElement);
  document.title = next.title;
  document.body.replaceChildren(...next.body.children);
  document.querySelectorAll('.scroll').forEach((table, i) => { table.scrollLeft = sideways[i] ?? 0; });
  /** @type {HTMLElement | undefined} */ (focusable()[focused])?.focus({ preventScroll: true });
}

/** Refreshes unless the page is hidden or the reader has selected text, and schedules the next time. */
async function tick() {
  if (!document.hidden && !getSelection()?.toString()) {
    await refresh().catch(() => document.getElementById('stale')?.removeAttribute('hidden'));
  }
  setTimeout(tick, interval);
}

setTimeout(tick, interval);
