import { openSession, read } from "./api.js";
import { child } from "./child.js";
import { children } from "./children.js";
import { cancelDialog, isEditing } from "./dialog.js";
import { patch } from "./dom.js";
import { entities, entity } from "./entities.js";
import { banner, bar } from "./frame.js";
import { messages } from "./messages.js";
import { clearResult, showErasures } from "./notices.js";
import { overview } from "./overview.js";
import { currentRoute, href, remember } from "./route.js";
import { schedules } from "./schedules.js";
import { memberNumber } from "./widgets.js";

/** Entry point. Polls the hub's summary and the current view's data while the tab is visible, and renders them. */

const POLL_INTERVAL = 2_000;

/** Data of this age is not shown as live, even if no request has failed: the tab may have been hidden, or the computer asleep. */
const MAX_AGE = 7_000;

const VIEWS = new Map(Object.entries({ overview, children, child, entities, entity, messages, schedules }));
const main = document.getElementById("view");

/** The route that `data` belongs to. The URL is ahead of it until the `hashchange` event arrives. */
let shown = currentRoute();
let session;
let summary;
let data;
let updatedAt;
let failure;
let viewError;
let timer;
let latest = 0;
let focusHeading = false;

function route() {
  const { view, params } = shown;
  const name = VIEWS.has(view) ? view : "overview";
  return { name, view: VIEWS.get(name), params, hub: params.hub ?? session?.hubs[0] };
}

function render() {
  const { name, view, params, hub } = route();
  const stale = Boolean(summary && (failure || !summary.alive || Date.now() - updatedAt > MAX_AGE));
  const context = { hub, params, summary, stale, mayAct: Boolean(session?.mayAct), refresh, setParams };
  const page = { ...context, session, failure, viewError, updatedAt, tab: view.tab ?? name };
  const focused = main.contains(document.activeElement);
  document.title = [(stale || failure) && "Not live", view.title(params), hub, "ProcessHub"].filter(Boolean).join(" · ");
  main.classList.toggle("stale", stale);
  patch(document.getElementById("bar"), bar(page));
  patch(document.getElementById("banner"), banner(page));
  showErasures(stale ? undefined : summary);
  patch(main, summary && view.render(context, data));
  // Also recover the focus if its element has disappeared, as the Stop button does.
  if (summary && (focusHeading || (focused && document.activeElement === document.body))) {
    main.querySelector("h1").focus({ preventScroll: true });
    focusHeading = false;
  }
}

async function load() {
  const opened = !session || failure ? await openSession() : session;
  const { view, params } = route();
  const hub = params.hub ?? opened.hubs[0];
  const nextSummary = read(hub, "summary");
  const [loaded, result] = await Promise.all([nextSummary, view.load(hub, params, data, nextSummary).then((value) => ({ value }), (error) => {
    if (!["rejected", "late"].includes(error.kind)) {
      throw error;
    }
    return { error };
  })]);
  return () => {
    [session, summary, data, viewError, failure, updatedAt] = [opened, loaded, result.value, result.error, undefined, new Date()];
    summary.members.forEach((member) => memberNumber(member.id));
  };
}

function fail(error) {
  failure = error;
  // A failed poll must not discard what the user has typed.
  if (error.kind !== "lost" || !isEditing()) {
    cancelDialog();
  }
  if (error.kind === "login" || error.kind === "forbidden") {
    session = summary = data = undefined;
  }
}

/** Load now. The responses to earlier requests are ignored. */
async function refresh() {
  clearTimeout(timer);
  const mine = ++latest;
  if (document.hidden) {
    return;
  }
  const apply = await load().catch((error) => () => fail(error));
  if (mine === latest) {
    timer = setTimeout(refresh, POLL_INTERVAL);
    apply();
    render();
  }
}

/** Change the current view's parameters without adding a history entry, and load after a delay. */
function setParams(params, delay) {
  history.replaceState(null, "", href(route().name, params));
  shown = currentRoute();
  latest++;
  clearTimeout(timer);
  timer = setTimeout(refresh, delay);
  render();
}

addEventListener("hashchange", () => {
  remember(shown);
  shown = currentRoute();
  cancelDialog();
  clearResult();
  data = viewError = undefined;
  summary = summary?.id === route().hub ? summary : undefined;
  focusHeading = document.activeElement.id !== "hub";
  main.replaceChildren();
  scrollTo(0, 0);
  render();
  refresh();
});

document.addEventListener("visibilitychange", () => {
  render();
  refresh();
});

setInterval(() => summary && Date.now() - updatedAt > MAX_AGE && render(), 1000);
render();
refresh();
