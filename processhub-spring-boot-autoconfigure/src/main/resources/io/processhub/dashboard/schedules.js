import { SCHEDULE, pauseOrResume, trigger } from "./actions.js";
import { read } from "./api.js";
import { h } from "./dom.js";
import { href } from "./route.js";
import { date, duration, empty, fullTime, heading, memberLabel, outcomePill, pill, relativeTime, statePill, table } from "./widgets.js";

/** The scheduled methods, with their last and next runs. */

function lastRun({ schedule, running, lastRun: run, unavailable, paused }) {
  if (unavailable && !paused) {
    return [pill("Unavailable", "warn"), h("small", {}, unavailable)];
  }
  return [
    running && h("div", {}, pill(paused ? "Started" : "Running", "info"), " ", relativeTime(running.startedAt)),
    run && h("div", {}, outcomePill(run.outcome), " ", relativeTime(run.startedAt),
      run.endedAt && h("span", { class: "quiet" }, ` · took ${duration(date(run.endedAt) - date(run.startedAt))}`)),
    run?.error && h("code", { class: "error", title: run.error }, run.error),
    !running && !run && h("span", { class: "quiet" }, schedule ? "Never" : "Unknown"),
  ];
}

const nextRun = ({ nextRun: at, paused }) => (paused
  ? [statePill("PAUSED"), at && h("small", {}, `${date(at) < Date.now() ? "Missed" : "Due"} ${fullTime(at)}`)]
  : at && [relativeTime(at), h("small", {}, fullTime(at))]);

const rows = (context, all) => table([
  ["Name", ({ name, schedule }) => [h("a", { class: "id", href: href("child", { id: SCHEDULE + name }) }, name), h("small", {}, schedule)], "lead"],
  ["Last run", lastRun, "wide"],
  ["Next run", nextRun],
  ["Member", ({ member }) => member && memberLabel(context.summary, member)],
  context.mayAct && ["Actions", ({ name, paused }) =>
    h("div", { class: "buttons" }, pauseOrResume(context, SCHEDULE + name, paused), trigger(context, name, paused)), "actions"],
], all.toSorted((one, other) => one.name.localeCompare(other.name)), ({ name }) => name);

export const schedules = {
  title: () => "Schedules",

  load: (hub) => read(hub, "schedules"),

  render: (context, page) => [
    h("div", { class: "title" }, heading("Schedules")),
    page && h("section", { id: "schedules", class: "card", "aria-label": "Schedules" },
      page.schedules?.length > 0 ? rows(context, page.schedules) : empty("This hub has no @HubScheduled methods.")),
  ],
};
