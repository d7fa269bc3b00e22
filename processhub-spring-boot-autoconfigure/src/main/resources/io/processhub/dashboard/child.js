import { move, pauseOrResume, restart, stop } from "./actions.js";
import { read } from "./api.js";
import { h } from "./dom.js";
import { moveList } from "./moves.js";
import { backTo, href } from "./route.js";
import {
  SHOW_VALUES, WITHHELD, button, card, childState, clock, code, count, date, duration, empty, entityHref, errorNotice, facts, fullTime, heading, mainReplica,
  memberLabel, outcomePill, relativeTime, replicaState, statePill, table, tagLinks,
} from "./widgets.js";

/** The page of one child. */

const MAX_MOVES = 20;
const MAX_PROGRESS = 10;

const json = (value) => JSON.stringify(value, (key, part) => (typeof part === "bigint" ? JSON.rawJSON(String(part)) : part), 2);

/** Shorten an ISO 8601 duration such as PT1M30S. */
const period = (iso) => iso.replace(/^PT/, "").replace("H", " h ").replace("M", " min ").replace("S", " s").trim();

/** A state can be large and is read from another member, so it is read again only on request or after the child has changed. */
async function loadState(hub, child, earlier) {
  const version = json([child.id, child.state, child.replicas]);
  if (earlier?.version === version && !earlier.outdated) {
    return earlier;
  }
  const state = await read(hub, "state", { id: child.id }).catch((error) => ({ error: error.message }));
  return { ...state, version, readAt: new Date() };
}

function stateCard(context, state) {
  const reload = () => {
    state.outdated = true;
    context.refresh();
  };
  return card("stored-state", "Stored state", button("Reload", reload, { disabled: context.stale }),
    state.status === "SHOWN" ? code(state.json, "Stored state") : empty(state.error ?? WITHHELD[state.status]),
    h("p", { class: "note" }, state.bytes > 0 && `${count(state.bytes, "byte")}. `, state.alarm && `The alarm is set for ${fullTime(state.alarm)}. `,
      `Read at ${clock(state.readAt)}.`));
}

export const loadProgress = (hub, id) => read(hub, "progress", { id, limit: MAX_PROGRESS }).then(({ running = [] }) => running);

const progressValue = (work) => (work.status === "SHOWN" ? code(work.json, `Progress of ${work.method}`)
  : empty(work.status === "HIDDEN" ? `The value is hidden. See ${SHOW_VALUES}.` : "The value is too large, or cannot be serialized."));

export const progressCard = (running) => running?.length > 0 && card("progress", "Progress", null,
  running.map((work) => [h("p", {}, `${work.method} is running.`), progressValue(work)]));

const title = (id, ...rest) => [
  h("a", { class: "back", href: backTo("children") }, "← Children"),
  h("div", { class: "title" }, heading(h("span", { class: "id" }, id)), rest),
];

const movesCard = (summary, moves) => card("moves", "Moves", null, moveList(summary, moves, "This member has no record of a move."));

function endedPage({ summary, params }, { ended, moves }) {
  if (!ended) {
    return [title(params.id), card("ended", "Not found", null, empty("The hub has no child with this ID, and no record that one has ended recently."))];
  }
  return [
    title(ended.id, outcomePill(ended.outcome)),
    errorNotice("Error", ended.error),
    h("div", { class: "stack" },
      card("ended", "This child has ended", null, facts([
        ["Outcome", outcomePill(ended.outcome)],
        ended.by && ["Stopped by", ended.by],
        ended.at && ["Time", `${fullTime(ended.at)} (`, relativeTime(ended.at), ")"],
        ended.member && ["Member", memberLabel(summary, ended.member)],
        ["Type", ended.type],
      ])),
      movesCard(summary, moves)),
  ];
}

const failuresCard = (summary, failures) => failures?.length > 0 && card("failures", "Recent failures", null, table([
  ["Cause", ({ error }) => h("code", {}, error), "lead"],
  ["Time", ({ at }) => [relativeTime(at), h("small", {}, fullTime(at))]],
  ["Member", ({ member }) => memberLabel(summary, member)],
], failures, ({ at, member }) => `${at} ${member}`));

const timing = ({ runningSince, nextStart }) => (runningSince
  ? h("small", { title: `Since ${fullTime(runningSince)}` }, `for ${duration(Math.max(0, Date.now() - date(runningSince)))}`)
  : nextStart && h("small", {}, "Next start ", relativeTime(nextStart)));

const replicas = (summary, child) => child.replicas?.length > 0 && table([
  ["Member", (replica) => memberLabel(summary, replica.member), "lead"],
  ["Role", (replica) => (replica.role === "ACTIVE" ? "Active" : "Standby")],
  ["State", (replica) => [statePill(replicaState(summary, replica)), timing(replica),
    replica.lastHeartbeat && h("small", { class: "heartbeat" }, "Last heartbeat ", relativeTime(replica.lastHeartbeat)),
    replica !== mainReplica(child) && replica.error && h("code", { class: "error" }, replica.error)]],
  ["Epoch", (replica) => String(replica.epoch)],
  ["Restarts", (replica) => (replicaState(summary, replica) === "UNREACHABLE" ? "Unknown" : String(replica.restarts ?? 0))],
], child.replicas, (replica) => replica.member);

function livePage(context, { child, moves, state, progress }) {
  const { summary } = context;
  const status = childState(summary, child);
  const noInstance = Boolean(entityHref(child.id)) && !mainReplica(child);
  const idle = noInstance || ["PAUSED", "PENDING"].includes(status);
  const metadata = Object.entries(child.metadata ?? {}).filter(([name]) => !name.startsWith("processhub."));
  const args = json(child.args ?? null);
  return [
    title(child.id, statePill(status), h("div", { class: "buttons" },
      entityHref(child.id) && h("a", { class: "button", href: entityHref(child.id) }, "Show entity"),
      pauseOrResume(context, child.id, status === "PAUSED"), restart(context, child.id, idle), move(context, child, idle),
      !noInstance && stop(context, child))),
    entityHref(child.id) && context.mayAct && h("p", { key: "no-pause", id: "no-pause", class: "note" }, "An entity cannot be paused. ",
      summary.messages && ["You can ", h("a", { href: href("messages", { state: "pending", type: child.type }) }, "pause the messages of its type"),
        " or of a group, but calls continue."]),
    errorNotice("Last error", mainReplica(child)?.error),
    h("div", { key: "columns", class: "columns even" },
      h("div", { class: "stack" },
        card("placement", "Placement", null, h("p", { id: "why" }, child.why), replicas(summary, child)),
        failuresCard(summary, child.failures),
        child.blocked?.length > 0 && card("blocked", "Blocked code", null, child.blocked.map((blocked) =>
          [h("p", {}, `${blocked.operation} has not returned for ${blocked.seconds} s.`), code(blocked.stack, "Stack trace")])),
        card("details", "Details", null, facts([
          ["Type", h("a", { href: href("children", { type: child.type }) }, child.type)],
          child.tags?.length > 0 && ["Tags", tagLinks(child.tags)],
          !noInstance && ["Epoch", String(child.epoch)],
          ["Restart policy", child.restart
            ? `${child.restart.mode.toLowerCase()}, at most ${count(child.restart.maxRestarts, "restart")} in ${period(child.restart.within)}` : "The hub's default"],
          ["Grace period", period(child.shutdown)],
        ])),
        movesCard(summary, moves)),
      h("div", { class: "stack" },
        progressCard(progress),
        card("arguments", "Arguments", null, args === "null" ? empty("This child has no arguments.") : code(args, "Arguments"),
          args.includes('"******"') && h("p", { class: "note" }, `Some values are masked. See ${SHOW_VALUES}.`)),
        metadata.length > 0 && card("metadata", "Metadata", null, facts(metadata)),
        stateCard(context, state))),
  ];
}

export const child = {
  title: ({ id }) => id,

  tab: "children",

  async load(hub, { id }, earlier) {
    const [found, { moves = [], rangeMove }, progress] = await Promise.all([
      read(hub, "child", { id }).then((details) => ({ child: details }), (error) => {
        if (error.status !== 404) {
          throw error;
        }
        return { ended: error.problem?.ended };
      }),
      read(hub, "moves", { id, limit: MAX_MOVES }),
      loadProgress(hub, id),
    ]);
    return { ...found, moves: rangeMove ? [rangeMove] : moves, progress, state: found.child && await loadState(hub, found.child, earlier?.state) };
  },

  render: (context, data) => (!data ? title(context.params.id) : data.child ? livePage(context, data) : endedPage(context, data)),
};
