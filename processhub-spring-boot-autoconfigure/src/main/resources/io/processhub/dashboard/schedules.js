import { SCHEDULE, pauseOrResume, trigger } from "./actions.js";
import { read } from "./api.js";
import { h } from "./dom.js";
import { href } from "./route.js";
import { card, date, duration, empty, fullTime, heading, memberLabel, outcomePill, pill, relativeTime, statePill, table } from "./widgets.js";

/** The scheduled methods, with their last and next runs. With a name in the URL, the view shows that schedule and its recent runs. */

const errorLine = ({ error }) => error && h("code", { class: "error", title: error }, error);

/** Runs of a few seconds would otherwise all look alike. */
const runTime = (millis) => (millis >= 1000 && millis < 9950 ? `${(Math.round(millis / 100) / 10).toFixed(1)} s` : duration(millis));

function lastRun({ schedule, running, runs, unavailable, paused }) {
  const run = runs?.[0];
  if (unavailable && !paused) {
    return [pill("Unavailable", "warn"), h("small", {}, unavailable)];
  }
  return [
    running && h("div", {}, pill(paused ? "Started" : "Running", "info"), " ", relativeTime(running.startedAt)),
    run && h("div", {}, outcomePill(run.outcome), " ", relativeTime(run.startedAt),
      Number.isFinite(run.tookMillis) && h("span", { class: "quiet" }, ` · took ${runTime(run.tookMillis)}`)),
    run && errorLine(run),
    !running && !run && h("span", { class: "quiet" }, schedule ? "Never" : "Unknown"),
  ];
}

const nextRun = ({ nextRun: at, paused }) => (paused
  ? [statePill("PAUSED"), at && h("small", {}, `${date(at) < Date.now() ? "Missed" : "Due"} ${fullTime(at)}`)]
  : at && [relativeTime(at), h("small", {}, fullTime(at))]);

const runsLink = ({ name }) => h("a", { class: "runs", href: href("schedules", { name }), "aria-label": `Recent runs of ${name}` }, "Recent runs");

const rows = (context, all) => table([
  ["Name", ({ name, schedule }) => [h("a", { class: "id", href: href("child", { id: SCHEDULE + name }) }, name), h("small", {}, schedule)], "lead"],
  ["Last run", (status) => [lastRun(status), !context.params.name && runsLink(status)], "wide"],
  ["Next run", nextRun],
  ["Member", ({ member }) => member && memberLabel(context.summary, member)],
  context.mayAct && ["Actions", ({ name, paused }) =>
    h("div", { class: "buttons" }, pauseOrResume(context, SCHEDULE + name, paused), trigger(context, name, paused)), "actions"],
], all.toSorted((one, other) => one.name.localeCompare(other.name)), ({ name }) => name);

const runRows = (summary, runs) => table([
  ["Outcome", (run) => [outcomePill(run.outcome), errorLine(run)], "lead wide"],
  ["Scheduled for", ({ scheduledTime }) => fullTime(scheduledTime)],
  ["Started", ({ startedAt }) => [fullTime(startedAt), h("small", {}, relativeTime(startedAt))]],
  ["Duration", ({ tookMillis }) => (Number.isFinite(tookMillis) ? runTime(tookMillis) : h("span", { class: "quiet" }, "Unknown"))],
  ["Member", ({ member }) => memberLabel(summary, member)],
], runs, ({ scheduledTime, startedAt }) => `${scheduledTime} ${startedAt}`);

const runsCard = ({ summary }, { runs, unavailable, paused }) => card("runs", "Recent runs", null,
  runs?.length > 0 ? runRows(summary, runs)
    : empty(runs ? "No run has ended yet." : "The runs are unknown, because the schedule's stored state is not available."),
  runs && unavailable && !paused && h("p", { key: "stored", class: "note" }, "These are the stored runs. A later run may be missing."));

const list = (context, found, otherwise) => h("section", { id: "schedules", class: "card", "aria-label": "Schedules" },
  found.length > 0 ? rows(context, found) : empty(otherwise));

function onePage(context, page) {
  const found = page?.schedules?.filter(({ name }) => name === context.params.name) ?? [];
  return [
    h("a", { class: "back", href: href("schedules") }, "← Schedules"),
    h("div", { class: "title" }, heading(context.params.name)),
    page && list(context, found, "This hub has no schedule with this name."),
    found.map((status) => runsCard(context, status)),
  ];
}

const listPage = (context, page) => [
  h("div", { class: "title" }, heading("Schedules")),
  page && list(context, page.schedules ?? [], "This hub has no @HubScheduled methods."),
];

export const schedules = {
  title: ({ name }) => name || "Schedules",

  load: (hub) => read(hub, "schedules"),

  render: (context, page) => (context.params.name ? onePage(context, page) : listPage(context, page)),
};
