import { discardMessage, discardPending, pauseMessages, resumeMessages, retryMessage, retryOrDiscardAll, selection } from "./actions.js";
import { read } from "./api.js";
import { h } from "./dom.js";
import { PAGE_SIZE, filterForm, pager } from "./lists.js";
import { href } from "./route.js";
import { SHOW_VALUES, card, childLink, code, count, date, duration, empty, errorText, heading, number, pill, relativeTime, table } from "./widgets.js";

/** The pauses, limits and backlogs of messages, and the stored messages in one state in the order of their times. */

const GROUPS = 5;

/** The hub counts the causes of the oldest 2,000 due messages. A filter on the cause searches as many, in pages. */
const SEARCH_SIZE = 200;
const SEARCH_PAGES = 10;

const KINDS = [["dead", "Dead letters"], ["pending", "Pending"], ["due", "Due"], ["compensated", "Compensated"]];

const args = (message) => (message.argsStatus === "SHOWN" ? code(message.args, `Arguments of ${message.id}`)
  : h("span", { class: "quiet" }, message.argsStatus === "HIDDEN" ? `Hidden. See ${SHOW_VALUES}.` : "Too large to show."));

const CAUSES = {
  TIME: "Not due yet",
  RETRY: "Waits for a retry",
  POSTPONEMENT: "Postponed",
  PAUSE: "Paused",
  EARLIER_MESSAGE: "Waits for an earlier message",
  LIMIT: "Waits for its turn",
  RECEIVER: "Waits for its receiver",
  RELEASE: "Waits for a release that supports it",
  ERASURE: "Being erased",
  RUNNING: "Running",
  READY: "Ready to start",
  UNKNOWN: "Its member has not reported",
};

const STATES = { PENDING: "Pending", DEAD: "Dead letter", COMPENSATED: "Compensated" };

const status = ({ state, cause, nextAttemptAt, blockedBy, pause, limit }) => [CAUSES[cause] ?? STATES[state],
  pause && h("small", {}, `Messages of ${selection(pause)}, by ${pause.by}`), limit && h("small", {}, `Limit ${limit}`),
  blockedBy && h("small", {}, `Behind ${blockedBy}`), nextAttemptAt && h("small", {}, pause ? "The pause ends " : "Next attempt ", relativeTime(nextAttemptAt))];

export const messageRows = (context, found) => table([
  ["Message", ({ id, receiver, method, sender, error, errorSummary, group, priority }) => [childLink(receiver), h("code", {}, method), h("small", { title: `Sent by ${sender}` }, id),
    group && h("small", {}, `Group ${group}`), priority !== "NORMAL" && h("small", {}, `Priority ${priority.toLowerCase()}`),
    error === "******" && errorSummary && h("code", {}, errorSummary),
    error && h("code", { class: "error" }, errorText(error))], "lead wide"],
  ["Status", status, "lead status"],
  ["Arguments", args, "lead"],
  ["Due", ({ dueAt }) => relativeTime(dueAt)],
  ["Failed attempts", ({ attempts }) => attempts],
  context.mayAct && ["Actions", (message) =>
    h("div", { class: "buttons" }, message.state === "DEAD" && retryMessage(context, message), discardMessage(context, message)), "actions"],
], found, ({ id }) => id);

const allowance = (total, perGroup) => [total ?? "Any", perGroup && h("small", {}, `${perGroup} per group`)];

const dueLink = (found, filters) => h("a", { href: href("messages", { state: "due", ...filters }) }, number(found));

const backlog = [
  ["Due messages", ({ due, group }) => (group ? dueLink(due, { group }) : number(due))],
  ["Longest wait", ({ due, oldestSeconds }) => (due > 0 ? duration(oldestSeconds * 1000) : "None")],
];

const actions = (context, render) => context.mayAct && ["Actions", (row) => h("div", { class: "buttons" }, render(row)), "actions"];

const limits = (context, found) => card("limits", "Limits", null, table([
  ["Limit", ({ name, types }) => [name, h("small", {}, types?.join(", "))], "lead wide"],
  ["At once", ({ maxConcurrent, maxConcurrentPerGroup }) => allowance(maxConcurrent, maxConcurrentPerGroup)],
  found.some((limit) => limit.reservedForHigh || limit.reservedForHighPerGroup)
    && ["Reserved for high priority", ({ reservedForHigh, reservedForHighPerGroup }) => allowance(reservedForHigh ?? "None", reservedForHighPerGroup)],
  ["Per second", ({ maxPerSecond, maxPerSecondPerGroup }) => allowance(maxPerSecond, maxPerSecondPerGroup)],
  ...backlog,
  actions(context, ({ name }) => pauseMessages(context, { limit: name })),
], found, ({ name }) => name));

const selectorKey = ({ type, limit, group }) => JSON.stringify([type || null, limit || null, group || null]);

const lines = (render) => (same) => same.map((pause) => h("div", {}, render(pause)));

/** The pauses with one selector share a row, because they end together. Only rows that the group filter can find are omitted. */
function pauses(context, found) {
  const { group } = context.params;
  const rows = [...Map.groupBy(found.pauses, selectorKey).values()].filter(([pause], index) => index < PAGE_SIZE || group || !pause.group);
  const shown = rows.flat().length;
  const title = group ? `Pauses that can apply to group ${group}` : "Pauses";
  return card("pauses", title, h("span", { class: "quiet" }, shown < found.count && `The first ${shown} of `, count(found.count, "pause")), table([
    ["Messages of", ([pause]) => selection(pause), "lead wide"],
    ["Set by", lines(({ by, since }) => [by, " ", h("span", { class: "quiet" }, relativeTime(since))]), "lead"],
    ["Ends", lines(({ until }) => (until ? relativeTime(until) : "When resumed"))],
    actions(context, (same) => resumeMessages(context, same)),
  ], rows, ([pause]) => selectorKey(pause)),
  shown < found.count && h("p", { class: "note" }, "To find the pauses of another group, enter it in the Group filter below."));
}

const causes = (waiting = {}) => Object.keys(waiting).length > 0 && card("causes", "Why the oldest due messages wait", null, table([
  ["Cause", ([cause]) => CAUSES[cause], "lead wide"],
  ["Messages", ([cause, found]) => dueLink(found.count, { cause })],
], Object.entries(waiting), ([cause]) => cause));

/** Offer to resume messages that have a pause of their own, and otherwise to pause them. */
function pauseOrResumeMessages(context, selected, known = []) {
  const own = known.filter((pause) => selectorKey(pause) === selectorKey(selected));
  return own.length > 0 ? resumeMessages(context, own) : pauseMessages(context, selected);
}

function pauseMarker({ group, pauses: known }) {
  const own = known.filter((pause) => group && pause.group === group);
  return own.length > 0 && [" ", pill(own.some(({ type, limit }) => !type && !limit) ? "Paused" : "Partly paused", "warn")];
}

function groups(context, { total, found }) {
  return found.length > 0 && card("groups", "Largest and oldest backlogs", h("span", { class: "quiet" }, count(total, "group")), table([
    ["Group", (row) => [row.group ? h("a", { class: "id", href: href("messages", { state: "pending", group: row.group }) }, row.group) : "No group",
      pauseMarker(row), h("small", {}, row.types?.join(", "))], "lead wide"],
    ...backlog,
    actions(context, ({ group, pauses: known }) => group && pauseOrResumeMessages(context, { group }, known)),
  ], found, ({ group }) => JSON.stringify(group ?? null)));
}

/** The filters of the list also select what these actions apply to. */
function bulkActions(context, page, paused) {
  const { state, type, group, search } = context.params;
  if (state === "pending" || state === "due") {
    return [(type || group) && pauseOrResumeMessages(context, { type, group }, paused?.pauses),
      state === "pending" && page?.messages?.length > 0 && discardPending(context, { type, group, search })];
  }
  return page?.messages?.[0]?.state === "DEAD" && !type && !group && retryOrDiscardAll(context, search?.trim());
}

/** A member that only calls does not count the backlog. */
const unlessCallOnly = (error) => (error.status === 409 ? null : Promise.reject(error));

/** Load the largest backlogs, followed by the oldest of the others. A group's pauses are read separately only if `listed` may lack them. */
async function loadGroups(hub, listed, filter) {
  const [backlogs, paused] = await Promise.all([read(hub, "message-groups", { limit: GROUPS }).catch(unlessCallOnly), listed]);
  const { largest = [], oldest = [] } = backlogs ?? {};
  const covers = (group) => (filter ? group === filter : paused.count === (paused.pauses?.length ?? 0));
  const pausesOf = async (group) => (!group || covers(group) ? paused : await read(hub, "message-pauses", { group })).pauses ?? [];
  const rows = [...largest, ...oldest.filter(({ group }) => !largest.some((row) => row.group === group))];
  return backlogs && { total: backlogs.count, found: await Promise.all(rows.map(async (row) => ({ ...row, pauses: await pausesOf(row.group) }))) };
}

/** Pending messages are listed in the order of their times, so the due ones come first. */
async function loadDue(hub, filters, cause) {
  const found = [];
  let next = filters.after;
  for (let pages = 0; pages === 0 || (cause && next && found.length < PAGE_SIZE && pages < SEARCH_PAGES); pages++) {
    const { messages: rows = [], next: more } = await read(hub, "messages", { ...filters, state: "pending", after: next, limit: cause ? SEARCH_SIZE : PAGE_SIZE });
    const due = rows.filter(({ dueAt }) => date(dueAt) <= Date.now());
    found.push(...due.filter((message) => !cause || message.cause === cause));
    next = due.length === rows.length ? more : undefined;
  }
  return { messages: found, next };
}

/** Without a chosen state, open the dead letters if there are any, and otherwise the pending messages. The list then keeps its state. */
async function loadPage(hub, { state: chosen, cause, type, group, search, after }, earlier) {
  const filters = { type, group, search, after };
  const state = chosen || earlier?.state || "dead";
  const page = await (state === "due" ? loadDue(hub, filters, cause) : read(hub, "messages", { ...filters, state, limit: PAGE_SIZE }));
  return chosen || earlier || page.messages?.length > 0 ? { ...page, state } : loadPage(hub, { ...filters, state: "pending" });
}

export const messages = {
  title: () => "Messages",

  async load(hub, params, earlier, summary) {
    if (!(await summary).messages) {
      return undefined;
    }
    const paused = read(hub, "message-pauses", { group: params.group });
    return Promise.all([loadPage(hub, params, earlier?.[0]), paused, loadGroups(hub, paused, params.group)]);
  },

  render(given, loaded) {
    const [page, paused, backlogs] = loaded || [];
    const context = { ...given, params: { state: page?.state, ...given.params } };
    const { state, type, group, search } = context.params;
    const cause = state === "due" && context.params.cause;
    return [
      h("div", { class: "title" }, heading("Messages"), h("div", { class: "buttons" }, bulkActions(context, page, paused))),
      paused?.count > 0 && pauses(context, paused),
      context.summary.messageLimits?.length > 0 && limits(context, context.summary.messageLimits),
      causes(context.summary.messages?.waiting),
      backlogs && groups(context, backlogs),
      h("section", { key: "messages", id: "messages", class: "card", "aria-label": "Messages" },
        !context.summary.messages ? empty("Messages need a database. See processhub.durability.store.") : [
          filterForm(context, (input, select) => [select("state", "State", KINDS), input("search", "Search", "Receiver, method or error"),
            input("type", "Type", "Exact type"), input("group", "Group", "Exact group"),
            state === "due" && select("cause", "Status", [["", "All"], ...Object.entries(CAUSES)])]),
          page && (page.messages?.length > 0 ? messageRows(context, page.messages)
            : empty(search || type || group || cause ? "No messages on this page match the filters." : "No messages are in this state.")),
          pager(context, page, count(page?.messages?.length ?? 0, "message")),
        ]),
    ];
  },
};
