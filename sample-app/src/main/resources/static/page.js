/** Renders the monitors with their latest results and incidents, and handles adding, pausing and removing them. */

const PAGE = 20;
const POLL_INTERVAL = 2_000;
const TIMEOUT = 15_000;
const SLOW = 1_000; // the response time in milliseconds at which a bar stops growing
const BAR = 6;
const HEIGHT = 30;
const MAX_MEGABYTES = 16; // of an imported file, as on the server

const list = document.getElementById("monitors");
const added = document.getElementById("added");
const form = document.getElementById("add");
const file = document.getElementById("file");
const status = document.getElementById("status");
const removal = document.getElementById("removal");
const rows = new Map();
const earlierPages = []; // the value of `after` for each page before this one
let after = "";
let next;
let timer;
let stream;
let watched = "";
const warnings = { monitors: "", incidents: "" };

function warn(subject, text) {
  warnings[subject] = text;
  status.textContent = warnings.monitors || warnings.incidents;
}

function showMessage(text, kind = "info") {
  added.textContent = text;
  added.dataset.kind = kind;
  added.scrollTop = 0;
}

/**
 * List the errors of a request and the monitors that it has added, which it may have done although others failed.
 * Either list can be long, so the number of added monitors comes first and their names last.
 */
function describeOutcome(errors, outcomes = []) {
  const ids = outcomes.filter(({ outcome }) => outcome === "started").map(({ id }) => id);
  if (ids.length === 0) {
    return errors.join("\n");
  }
  const summary = `Added ${ids.length.toLocaleString("en")} ${ids.length === 1 ? "monitor" : "monitors"}`;
  return errors.length === 0 ? `${summary}: ${ids.join(", ")}` : [`${summary}.`, ...errors, `Added: ${ids.join(", ")}`].join("\n");
}

/**
 * Send a request, replace the previous message with its outcome, and return whether it succeeded.
 * `ifInvalid` introduces the errors of a request that was rejected as a whole.
 */
async function send(url, options, ifInvalid = "") {
  try {
    const response = await fetch(url, options);
    const { outcomes, detail = `Request failed (${response.status}).` } = await response.json().catch(() => ({}));
    const errors = response.ok ? [] : [response.status < 500 && !outcomes ? ifInvalid : "", detail];
    showMessage(describeOutcome(errors.filter(Boolean), outcomes), response.ok ? "info" : "bad");
    return response.ok;
  } catch {
    showMessage("Cannot reach this member.", "bad");
    return false;
  }
}

function confirmRemoval(id) {
  document.getElementById("question").textContent = `Remove ${id}? Its results are deleted.`;
  removal.returnValue = "";
  removal.showModal();
  return new Promise((resolve) => removal.onclose = () => removal.open || resolve(removal.returnValue === "remove"));
}

function part(parent, name, className) {
  const node = parent.appendChild(document.createElement(name));
  node.className = className ?? "";
  return node;
}

/** Ignore an action while it is in progress, as after a second press of Enter. */
function oneAtATime(action) {
  let busy = false;
  return async () => {
    if (!busy) {
      busy = true;
      await action().finally(() => busy = false);
    }
  };
}

function button(parent, onClick) {
  const node = part(parent, "button");
  node.type = "button";
  node.addEventListener("click", oneAtATime(async () => {
    await onClick();
    load();
  }));
  return node;
}

/** Create a monitor's row, which is then updated in place to preserve the keyboard focus. */
function create(id) {
  const item = document.createElement("li");
  const path = `monitors/${encodeURIComponent(id)}`;
  const row = { item, state: part(item, "span", "state") };
  const what = part(item, "div", "what");
  row.name = part(what, "b");
  row.url = part(what, "span");
  row.bars = part(item, "div");
  row.uptime = part(item, "div", "uptime");
  const buttons = part(item, "div", "buttons");
  row.pause = button(buttons, () => send(`${path}/${row.paused ? "resume" : "pause"}`, { method: "POST" }));
  const remove = button(buttons, async () => await confirmRemoval(id) && send(path, { method: "DELETE" }));
  remove.textContent = "Remove";
  remove.setAttribute("aria-label", `Remove ${id}`);
  row.incident = part(item, "div", "incident");
  row.incident.dataset.kind = "resolved";
  row.incidentText = part(row.incident, "span");
  row.snooze = part(row.incident, "i");
  Object.assign(part(row.incident, "a"), { href: `${path}/incident`, textContent: "History" });
  row.acknowledge = button(row.incident, () => send(`${path}/incident/acknowledge`, { method: "POST" }));
  row.acknowledge.textContent = "Acknowledge";
  row.acknowledge.setAttribute("aria-label", `Acknowledge the incident of ${id}`);
  row.retest = button(row.incident, () => send(`${path}/retest`, { method: row.retesting ? "DELETE" : "POST" }));
  row.progress = part(row.incident, "progress");
  row.progress.setAttribute("aria-label", `Retest of ${id}`);
  row.tally = part(row.incident, "output");
  showRetest(row, id);
  row.name.textContent = id;
  row.name.title = id;
  return row;
}

const isUp = (result) => !result.error && result.status < 400;
const outcome = (result) => result.error ?? `${result.status}`;

function state(report) {
  const [newest] = report.results;
  if (report.paused) {
    return "paused";
  }
  if (!report.answered) {
    return "away";
  }
  return newest ? (isUp(newest) ? "up" : "down") : "new";
}

/** Draw a bar for each check, with the newest on the right. Failed checks have the full height. */
function bars(results) {
  const svg = document.createElementNS("http://www.w3.org/2000/svg", "svg");
  svg.setAttribute("viewBox", `0 0 ${PAGE * BAR} ${HEIGHT}`);
  svg.setAttribute("role", "img");
  svg.setAttribute("aria-label", `${results.filter(isUp).length} of the last ${results.length} checks succeeded`);
  results.forEach((result, i) => {
    const bar = svg.appendChild(document.createElementNS("http://www.w3.org/2000/svg", "rect"));
    const height = isUp(result) ? 5 + Math.min(1, result.millis / SLOW) * (HEIGHT - 10) : HEIGHT;
    const shape = { x: (PAGE - 1 - i) * BAR, y: HEIGHT - height, width: BAR - 2, height, class: isUp(result) ? "" : "down" };
    Object.entries(shape).forEach(([key, value]) => bar.setAttribute(key, value));
    const title = bar.appendChild(document.createElementNS("http://www.w3.org/2000/svg", "title"));
    title.textContent = `${new Date(result.time).toLocaleTimeString("en-GB")}: ${outcome(result)}, ${result.millis} ms`;
  });
  return svg;
}

function fill(row, report) {
  const kind = state(report);
  const [newest] = report.results;
  row.paused = report.paused;
  row.state.textContent = kind;
  row.state.dataset.kind = kind;
  row.url.textContent = kind === "down" ? `${outcome(newest)} from ${report.monitor.url}` : report.monitor.url;
  row.url.title = row.url.textContent;
  row.bars.replaceChildren(bars(report.results));
  row.uptime.textContent = report.uptime === null ? "" : `${Math.floor(report.uptime * 1000) / 10} %`;
  part(row.uptime, "span").textContent = report.averageMillis === null ? "" : `${Math.round(report.averageMillis)} ms`;
  row.pause.textContent = report.paused ? "Resume" : "Pause";
  row.pause.setAttribute("aria-label", `${row.pause.textContent} ${report.monitor.id}`);
}

/** A retest and its result stay visible after the incident is resolved. */
function showOrHideIncident(row) {
  row.incident.hidden = row.incident.dataset.kind === "resolved" && !row.tally.textContent;
}

/** A snooze is a pause of messages, which cannot be watched. The next poll repeats a request that fails. */
async function loadSnoozes() {
  const response = await fetch(`incidents/snoozes?limit=${PAGE}&after=${encodeURIComponent(after)}`, { signal: AbortSignal.timeout(POLL_INTERVAL) });
  if (response.ok) {
    const ends = new Map(Object.entries(await response.json()));
    const describe = (end) => end ? `Snoozed until ${new Date(end).toLocaleString("en-GB")}` : "Snoozed without an end";
    rows.forEach((row, id) => row.snooze.textContent = ends.has(id) ? describe(ends.get(id)) : "");
  }
}

function showIncident({ monitor, incident }) {
  const row = rows.get(monitor);
  if (row) {
    const kind = incident?.status.toLowerCase() ?? "resolved";
    row.incident.dataset.kind = kind;
    showOrHideIncident(row);
    row.incidentText.textContent = incident ? `Incident ${kind} · ${incident.cause} · escalations: ${incident.escalations}` : "";
    row.acknowledge.hidden = kind !== "open";
  }
}

/** The progress and the stored result arrive in any order, and the result may be that of an earlier retest. */
function isOutdated(update, shown) {
  if (update.tally.startedAt === shown?.tally.startedAt) {
    return shown.status === "COMPLETED";
  }
  return Date.parse(update.tally.startedAt) < Date.parse(shown?.tally.startedAt);
}

function showRetest(row, id, update) {
  const { startedAt, done = 0, failed = 0, total = 1 } = update?.tally ?? {};
  row.latestRetest = update;
  row.retesting = update?.status === "RUNNING";
  row.retest.textContent = row.retesting ? "Cancel" : "Retest";
  row.retest.setAttribute("aria-label", row.retesting ? `Cancel the retest of ${id}` : `Retest ${id}`);
  Object.assign(row.progress, { hidden: !row.retesting, max: total, value: done });
  const time = row.retesting ? "" : ` (${new Date(startedAt).toLocaleString("en-GB")})`;
  row.tally.textContent = update ? `Retest ${update.status.toLowerCase()}: ${failed} of ${done} checks failed${time}` : "";
  showOrHideIncident(row);
}

/**
 * Follow the incidents of the monitors on this page. The server sends their current states, and then each change.
 * A browser reconnects by itself, except after an HTTP error. The next poll then opens a new stream.
 */
function watchIncidents(ids) {
  if (watched !== ids.join("\n") || stream?.readyState === EventSource.CLOSED) {
    watched = ids.join("\n");
    stream?.close();
    stream = watched ? new EventSource(`incidents/events?limit=${PAGE}&after=${encodeURIComponent(after)}`) : undefined;
    stream?.addEventListener("message", (event) => showIncident(JSON.parse(event.data)));
    let open = false;
    stream?.addEventListener("open", () => {
      open = true;
      warn("incidents", "");
      // A retest may have ended while the page was disconnected. The server reports those that run or have completed.
      rows.forEach((row, id) => row.retesting && showRetest(row, id));
    });
    // The server ends each stream after some minutes, so only a failed attempt to connect is a problem.
    stream?.addEventListener("error", () => {
      warn("incidents", open ? "" : "Reconnecting. The incidents below may be out of date.");
      open = false;
    });
    if (!stream) {
      warn("incidents", "");
    }
    stream?.addEventListener("retest", (event) => {
      const update = JSON.parse(event.data);
      const row = rows.get(update.monitor);
      if (row && update.tally && !isOutdated(update, row.latestRetest)) {
        showRetest(row, update.monitor, update);
      }
    });
  }
}

function show(page) {
  if (page.monitors.length === 0 && earlierPages.length > 0) {
    turnTo(earlierPages.pop());
    return;
  }
  const shown = new Set(page.monitors.map((report) => report.monitor.id));
  rows.forEach((row, id) => {
    if (!shown.has(id)) {
      row.item.remove();
      rows.delete(id);
    }
  });
  page.monitors.forEach((report, i) => {
    const { id } = report.monitor;
    if (!rows.has(id)) {
      rows.set(id, create(id));
    }
    const row = rows.get(id);
    fill(row, report);
    if (list.children[i] !== row.item) {
      list.insertBefore(row.item, list.children[i] ?? null);
    }
  });
  watchIncidents([...shown]);
  if (list.querySelector(".incident:not([hidden])")) {
    loadSnoozes().catch(() => {});
  }
  next = page.next;
  document.getElementById("no-monitors").hidden = shown.size > 0;
  document.getElementById("pages").hidden = !next && after === "";
  document.getElementById("first").disabled = after === "";
  document.getElementById("next").disabled = !next;
}

/** Load the current page of monitors, and keep polling while the browser tab is visible. */
async function load() {
  clearTimeout(timer);
  if (document.hidden) {
    watchIncidents([]);
  } else {
    const requested = after;
    try {
      const response = await fetch(`monitors?with=results&limit=${PAGE}&after=${encodeURIComponent(requested)}`,
        { signal: AbortSignal.timeout(TIMEOUT) });
      warn("monitors", response.ok ? "" : `The request failed (${response.status}). The monitors below may be out of date.`);
      if (response.ok && requested === after) {
        show(await response.json());
      }
    } catch {
      watchIncidents([]);
      warn("monitors", "Connection lost. The monitors below may be out of date.");
    }
  }
  clearTimeout(timer);
  timer = setTimeout(load, POLL_INTERVAL);
}

function turnTo(place) {
  after = place;
  load();
}

async function add() {
  const { url, id, interval } = Object.fromEntries(new FormData(form));
  const name = id.trim() || url.trim().replace(/^\w+:\/*/, "").replace(/\/$/, "");
  showMessage("Adding the monitor …");
  const started = await send("monitors", {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ id: name, url, interval }),
  });
  if (started) {
    form.reset();
    document.getElementById("url").focus();
    load();
  }
}

async function importFile() {
  const [chosen] = file.files;
  file.value = "";
  if (chosen?.size > MAX_MEGABYTES * 1024 * 1024) {
    // The server closes the connection of a much larger upload, so its response would not arrive.
    showMessage(`No monitors were added.\nThe file is larger than ${MAX_MEGABYTES} MB. Split it into several files.`, "bad");
  } else if (chosen) {
    const body = new FormData();
    body.append("file", chosen);
    showMessage("Importing the file …");
    await send("monitors/import", { method: "POST", body }, "No monitors were added.");
    load();
  }
}

// By the second click of a double click, another row's button or the dialog may be under the pointer.
addEventListener("click", (event) => {
  if (event.detail > 1 && event.target.closest("main button:not(#pages *), dialog button")) {
    event.preventDefault();
    event.stopPropagation();
  }
}, { capture: true });

document.getElementById("dismiss").addEventListener("click", () => {
  showMessage("");
  file.focus({ preventScroll: true });
});
form.addEventListener("submit", (event) => event.preventDefault());
form.addEventListener("submit", oneAtATime(add));
file.addEventListener("change", importFile);
document.getElementById("first").addEventListener("click", () => {
  earlierPages.length = 0;
  turnTo("");
});
document.getElementById("next").addEventListener("click", () => {
  if (next !== after) {
    earlierPages.push(after);
    turnTo(next);
  }
});
document.addEventListener("visibilitychange", load);
load();
