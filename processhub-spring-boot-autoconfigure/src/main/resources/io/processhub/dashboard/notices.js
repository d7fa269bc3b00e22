import { h, patch } from "./dom.js";
import { button, count, date, duration } from "./widgets.js";

/** Shows the actions that are in progress, and their results. */

const RESULT_DURATION = 6_000;
const MAX_ERASURES = 3;

const toast = document.getElementById("toast");

/** The requests that await a response. They stay visible on every view. */
const waiting = new Set();
let result;
let resultTimer;

/** The erasures that the member reports, and the keys of those whose results were dismissed. */
let erasures = [];
const dismissed = new Set();

const notice = (key, tone, text, dismiss) => h("div", { key, class: `notice ${tone}` }, h("span", {}, text), dismiss && button("Dismiss", () => {
  dismiss();
  draw();
}));

/** Screen readers would announce every tick. */
const elapsed = (since) => Date.now() - since >= 2000 && h("span", { class: "quiet", "aria-hidden": true }, ` ${duration(Date.now() - since)}`);

export const erased = ({ entities, messages, pauses }) =>
  `${count(entities, "entity", "entities")}, ${count(messages, "message")} and ${count(pauses, "pause")}`;

const erasureKey = ({ selector, startedAt }) => JSON.stringify([selector, startedAt]);

const isRunning = (erasure) => !erasure.result && !erasure.failure;

const selects = ({ selector }, { type, id }) => selector.type === type && selector.id === id;

function erasureNotice(erasure) {
  const { selector: { id, prefix, group }, startedAt, result: counts, failure } = erasure;
  const key = erasureKey(erasure);
  const what = id ?? (prefix ? `the prefix ${prefix}` : `the group ${group}`);
  if (isRunning(erasure)) {
    return notice(key, "info", [`The erasure of ${what} is still running. It keeps trying while calls or messages arrive, or while a member or the database does not respond.`, elapsed(date(startedAt))]);
  }
  return notice(key, failure ? "bad" : "good", failure ?? `The erasure of ${what} is complete. Erased ${erased(counts)}.`, () => dismissed.add(key));
}

function draw() {
  patch(toast,
    erasures.filter((erasure) => !dismissed.has(erasureKey(erasure)))
      .toSorted((one, other) => isRunning(other) - isRunning(one)).slice(0, MAX_ERASURES).map(erasureNotice),
    [...waiting].filter(({ entity }) => !entity || !erasures.some((erasure) => selects(erasure, entity) && isRunning(erasure)))
      .map(({ text, since }) => notice(since, "info", [text, elapsed(since)])),
    result && notice("result", result.tone, result.text, result.stays && clearResult));
}

setInterval(() => (waiting.size > 0 || erasures.length > 0) && draw(), 1000);

export function showErasures(summary) {
  erasures = summary?.erasures ?? [];
  draw();
}

/** Return whether a summary reports an erasure of an entity that an earlier summary did not report. */
export const reportsNewErasure = (summary, earlier, entity) => (summary.erasures ?? [])
  .some((erasure) => selects(erasure, entity) && !earlier.erasures?.some((known) => erasureKey(known) === erasureKey(erasure)));

export function clearResult() {
  clearTimeout(resultTimer);
  result = undefined;
  draw();
}

/** Show a result. An error stays until it is dismissed or replaced, and so does a result for which the user had to wait since the given time. */
export function notify(text, tone, since = Date.now()) {
  clearTimeout(resultTimer);
  result = { text, tone, stays: tone === "bad" || Date.now() - since > RESULT_DURATION };
  resultTimer = result.stays ? undefined : setTimeout(clearResult, RESULT_DURATION);
  draw();
}

/** Show a text until a request has ended, and return its result. For the erasure of an `entity`, the member's own report replaces the text. */
export async function during(text, request, entity) {
  const entry = { text, entity, since: Date.now() };
  waiting.add(entry);
  clearResult();
  try {
    return await request();
  } finally {
    waiting.delete(entry);
    draw();
  }
}
