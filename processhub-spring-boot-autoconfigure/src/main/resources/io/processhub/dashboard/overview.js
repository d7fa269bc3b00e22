import { cordonOrUncordon, drain, preview, rebalance, restartParked, resumeMoves } from "./actions.js";
import { busiestCard, loadBusiest } from "./busiest.js";
import { h } from "./dom.js";
import { moveList } from "./moves.js";
import { legend, ring } from "./ring.js";
import { href } from "./route.js";
import { STATES, address, card, childLink, children, color, count, duration, facts, heading, memberLabel, memberPill, number, pill, table, unreachable } from "./widgets.js";

/** The overview of a hub. It needs no data besides the summary. */

const TROUBLES = [
  ["FAILED", "bad", "parked", "Parked children have failed too often or are quarantined."],
  ["STUCK", "bad", "stuck", "Stuck children were asked to stop, but are still running."],
  ["FAILING", "bad", "failing repeatedly"],
  ["RESTARTING", "warn", "waiting to restart"],
  ["PENDING", "warn", "pending", "No member holds these children. A child's page explains why."],
];

const issue = (tone, key, title, detail, action) =>
  h("li", { key, class: `notice ${tone}` }, h("div", {}, h("strong", {}, title), detail), action);

const line = (text) => text && h("p", {}, text);

const showAll = (label, params, view = "children") => h("a", { class: "button", href: href(view, params), "aria-label": `Show all ${label}` }, "Show all");

/** Link to the children that a member holds in a role. A restarted member shares its address with its lost predecessor. */
const heldBy = ({ members }, { id }, role) =>
  href("children", { member: members.some((other) => other.id !== id && address(other.id) === address(id)) ? id : address(id), role });

/** The hub stops counting messages at this number. */
const MAX_COUNT = 10_000;

const countMessages = (value, noun) => `${value >= MAX_COUNT ? "At least " : ""}${count(value, noun)}`;

function describeUnreachable({ active, standby, silentSeconds }) {
  const held = `${children(active)}${standby > 0 ? ` and ${count(standby, "standby")}` : ""}`;
  return silentSeconds
    ? `It has not responded for ${duration(silentSeconds * 1000)}, so the state of its ${held} is unknown. Other members take over once it is removed `
      + "from the cluster. That is automatic if a partition tolerance strategy is set. Otherwise, end its process unless it recovers."
    : `It holds ${held}, which other members take over once it is confirmed to be down.`;
}

/** Return what needs an operator's attention, most serious first. */
function issues(context) {
  const { quorum, examples, warnings, movesPaused, messages } = context.summary;
  const states = { ...context.summary.states, FAILING: context.summary.failing };
  return [
    !quorum.held && issue("bad", "quorum", "No quorum", line(`This member runs no children. ${quorum.visible < quorum.required
      ? `It sees ${quorum.visible} of the ${quorum.required} voters that a quorum requires.` : "Too few voters have confirmed its lease in time."}`)),
    unreachable(context.summary).map((member) => issue("bad", member.id, `${member.name} is unreachable`, line(describeUnreachable(member)),
      showAll(`children of ${member.name}`, { member: member.id }))),
    TROUBLES.filter(([state]) => states[state]).map(([state, tone, adjective, explanation]) =>
      issue(tone, state, `${children(states[state])} ${states[state] === 1 ? "is" : "are"} ${adjective}`,
        [examples[state].every(({ error }) => !error) && line(explanation),
          examples[state].map(({ id, error }) => h("p", { key: id, class: "example" }, childLink(id), error && h("code", { title: error }, error)))],
        h("div", { class: "buttons" }, state === "FAILED" && restartParked(context, {}), showAll(`${adjective} children`, { state, role: state === "FAILING" ? "" : "active" })))),
    messages?.dead > 0 && issue("bad", "dead", countMessages(messages.dead, "dead letter"),
      line("Dead letters are kept until you retry or discard them."), showAll("dead letters", { state: "dead" }, "messages")),
    messages?.late && issue("warn", "late", "Messages are late",
      line(`${countMessages(messages.due, "message")} due. One could have started ${duration(messages.overdueSeconds * 1000)} ago.`),
      showAll("due messages", { state: "due" }, "messages")),
    messages?.waiting.RELEASE && issue("warn", "release", "Messages wait for a release",
      line(`The running release cannot execute ${count(messages.waiting.RELEASE.count, "message")}. Later messages of the same senders wait too.`),
      showAll("waiting messages", { state: "due", cause: "RELEASE" }, "messages")),
    warnings.map(({ title, detail }) => issue("warn", title, title, line(detail))),
    movesPaused && issue("warn", "moves", "Moves are paused", line("Children move only if their member leaves or is lost."), resumeMoves(context)),
  ].flat().filter(Boolean);
}

function attention(context) {
  const found = issues(context);
  return h("section", { id: "attention", "aria-label": "Needs attention" },
    h("ul", {}, found.length > 0 ? found : !context.stale && issue("good", "none", "Nothing needs attention")));
}

const tiles = ({ states }) => h("nav", { id: "states", "aria-label": "Children by state" },
  Object.entries(STATES).filter(([state]) => state !== "UNREACHABLE" || states[state]).map(([state, [label, tone, title]]) =>
    h("a", { key: state, class: `tile ${states[state] ? tone : "plain"}`, "data-state": state, href: href("children", { state, role: "active" }), title },
      h("span", {}, label), h("strong", {}, number(states[state] ?? 0)))));

function memberTable(context) {
  const { summary } = context;
  const most = Math.max(1, ...summary.members.map((member) => member.active));
  const differ = (field) => new Set(summary.members.map((member) => member[field])).size > 1;
  const notes = (member) => [member.id === summary.localMember && "serves this page", member.version && `version ${member.version}`,
    differ("weight") && `weight ${member.weight}`].filter(Boolean).join(" · ");
  const load = (member) => [
    h("a", { class: `load ${color(member.id)}`, href: heldBy(summary, member, "active"), "aria-label": `${children(member.active)} on ${member.name}` },
      number(member.active), h("span", { class: "meter" }, h("span", { style: `width: ${(100 * member.active) / most}%` }))),
    member.standby > 0 && h("small", {}, h("a", { href: heldBy(summary, member, "standby"), "aria-label": `${count(member.standby, "standby")} on ${member.name}` },
      count(member.standby, "standby"))),
  ];
  return table([
    ["Member", (member) => [memberLabel(summary, member.id),
      h("small", { title: Object.entries(member.labels).map((label) => label.join("=")).join("\n") }, notes(member))], "lead"],
    ["Status", (member) => [memberPill(member), member.unproven && h("small", { class: "unproven" }, member.unproven)]],
    ["Children", load],
    ["Actions", (member) => ["UP", "STARTING", "UNPROVEN", "CORDONED"].includes(member.status)
      && h("div", { class: "buttons" }, preview(context, member), cordonOrUncordon(context, member), drain(context, member)), "actions"],
  ], summary.members, (member) => member.id);
}

function quorumPill({ quorum: { held, visible, required }, arbitrated }) {
  if (arbitrated && held) {
    return pill("Quorum: one member and the database suffice", "good", "The database evicts a lost member, and the others continue");
  }
  return required === 0 ? pill("No quorum required", "plain")
    : pill(`${held ? "Quorum" : "No quorum"}: ${visible} visible, ${required} required`, held ? "good" : "bad");
}

const sentence = (text) => text.charAt(0).toUpperCase() + text.slice(1);

export const overview = {
  title: () => "Overview",

  load: (hub, params, previous, summary) => loadBusiest(hub, params, summary),

  render(context, busiest) {
    const { summary } = context;
    const connected = summary.members.filter((member) => member.status !== "UNREACHABLE" || member.silentSeconds).length;
    return [
      h("div", { class: "title" }, heading("Overview"),
        h("span", { id: "totals", class: "quiet" }, `${children(summary.children)} on ${count(connected, "member")}`), quorumPill(summary)),
      attention(context),
      tiles(summary),
      h("div", { class: "columns" },
        h("div", { class: "stack" },
          card("members", "Members", h("div", { class: "buttons" }, preview(context), rebalance(context)), memberTable(context)),
          busiestCard(context, busiest),
          card("moves", "Recent moves", null, moveList(summary, summary.moves, "No child has moved since this member started."))),
        h("div", { class: "stack" },
          card("distribution", "Ring", null, ring(summary), h("ul", { class: "legend" }, legend(summary).map((entry) => h("li", {}, entry)))),
          card("strategies", "Strategies", null,
            facts(Object.entries(summary.strategies).map(([name, value]) => [sentence(name.replace(/-|(?=[A-Z])/g, " ").toLowerCase()), value])),
            h("p", { class: "note" }, `${sentence(summary.expectedFailover)}.`)))),
    ];
  },
};
