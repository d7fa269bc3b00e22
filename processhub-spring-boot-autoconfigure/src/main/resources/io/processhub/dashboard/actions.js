import { act, read } from "./api.js";
import { actionButton, confirm } from "./dialog.js";
import { h } from "./dom.js";
import { during, erased, notify, reportsNewErasure } from "./notices.js";
import { children, count, date, findMember, fullTime, mainReplica, memberName, memberNames, number } from "./widgets.js";

/** The operator actions, with their confirmations and results. Each function takes the view's context and returns a button. */

/** A confirmation counts at most this many rows of a list. */
const MAX_COUNTED = 200;

export const WAITING = "Waiting for the hub…";
const SCHEDULE_TAG = "processhub.schedule";
const PAUSE_DURATIONS = [["", "Until resumed"], ["5m", "5 minutes"], ["30m", "30 minutes"], ["2h", "2 hours"], ["1d", "1 day"]];
const JOINING_MEMBER = "new-member:5701";

/** Precedes the name of a schedule in the ID of its child. */
export const SCHEDULE = "@schedule/";

async function perform(context, operation, fields, done) {
  const since = Date.now();
  try {
    const result = await during(WAITING, () => act(context.hub, operation, fields));
    const text = typeof done === "string" ? done : done(result);
    if (result?.unresponsive) {
      notify(`${text} ${memberNames(context.summary, result.unresponsive)} does not respond, so this takes effect there only once it does.`, "bad");
    } else {
      notify(text, "good", since);
    }
  } catch (error) {
    notify(error.message, "bad");
  }
  context.refresh();
}

/** Create the button of an action, or nothing if the user may not act. `subject` completes its accessible name. */
export const offer = (context, label, subject, onclick, attributes = {}) => context.mayAct
  && actionButton(label, onclick, { "aria-label": `${label} ${subject}`, ...attributes, disabled: context.stale || attributes.disabled });

/**
 * Create the button of an action that needs a confirmation. `outcome` is a text, or a function that reads the hub and returns a text or the
 * parts of a question. `fields` is a function if it depends on the dialog's controls.
 */
const confirmed = (context, label, subject, outcome, operation, fields, done, attributes) => offer(context, label, subject, async () => {
  const describe = async () => {
    const found = typeof outcome === "string" ? outcome : await outcome();
    return found && { title: `${label} ${subject}?`, label, ...(typeof found === "string" ? { text: found } : found) };
  };
  if (await confirm(describe)) {
    await perform(context, operation, typeof fields === "function" ? fields() : fields, done);
  }
}, attributes);

/** The outcome of an action that has nothing to act on. Its dialog only informs. */
const nothing = (verb, text) => ({ title: `Nothing to ${verb}`, text, label: undefined });

const loadSummary = (context) => read(context.hub, "summary");

/** Return a child's current details, or throw if it has ended. */
const loadChild = (context, id) => read(context.hub, "child", { id })
  .catch((error) => Promise.reject(error.status === 404 ? new Error("The child no longer exists.") : error));

/** Count the rows of a list, or return nothing if it has none. A page of messages can be empty although others follow. */
async function countRows(context, list, filters, one, many = `${one}s`) {
  const { [list]: rows = [], next } = await read(context.hub, list, { ...filters, limit: MAX_COUNTED });
  return rows.length > 0 ? `${next ? "at least " : ""}${count(rows.length, one, many)}` : next && `an unknown number of ${many}`;
}

const isEntity = (id) => id.startsWith("@entity/");

const sentences = (...parts) => parts.filter(Boolean).join(" ");

const CATCHING_UP = "unless the schedule is set to skip missed runs";

/** Resuming a schedule needs a confirmation only if a run follows. */
async function missedRun(context, id) {
  const { nextRun } = (await read(context.hub, "schedules")).schedules.find(({ name }) => SCHEDULE + name === id) ?? {};
  return !nextRun ? `If a run was missed during the pause, it starts now, ${CATCHING_UP}.`
    : date(nextRun) < Date.now() && `The run of ${fullTime(nextRun)} was missed during the pause. It starts now, ${CATCHING_UP}.`;
}

/** Entities cannot be paused. The two buttons share a key, so that the focus stays when one replaces the other. */
export const pauseOrResume = (context, id, paused) => !isEntity(id) && (paused && id.startsWith(SCHEDULE)
  ? confirmed(context, "Resume", id, () => missedRun(context, id), "resume", { id }, `Resumed ${id}.`, { key: "pause" })
  : offer(context, paused ? "Resume" : "Pause", id,
    () => perform(context, paused ? "resume" : "pause", { id }, `${paused ? "Resumed" : "Paused"} ${id}.`), { key: "pause" }));

/** Offer to pause and resume all children with a tag or a type. */
export function pauseOrResumeAll(context, field, value) {
  const subject = `with the ${field} ${value}`;
  const all = (verb, operation, note) => confirmed(context, `${verb} all`, subject, async () => {
    const { changed } = await act(context.hub, operation, { [field]: value, dryRun: "true" });
    return changed ? `This ${operation}s ${children(changed)}, regardless of the other filters. ${note}`
      : nothing(operation, `No child ${subject} can be ${operation}d.`);
  }, operation, { [field]: value }, (result) => `${verb}d ${children(result.changed)}.`);
  return [
    all("Pause", "pause", "Paused children keep their state and reject calls."),
    all("Resume", "resume", value === SCHEDULE_TAG || value.startsWith(SCHEDULE) ? `A run that was missed during the pause starts now, ${CATCHING_UP}.`
      : "Children that their source or spec has paused stay paused."),
  ];
}

/** A parked child that another operator has restarted meanwhile has work to lose. */
export const restart = (context, id, disabled) => confirmed(context, "Restart", id,
  async () => ((await loadChild(context, id)).state === "FAILED" ? "The parked child is started again."
    : "The child is stopped if it is running, and started again. Work that it has not saved is lost."),
  "restart", { id }, `Requested a restart of ${id}.`, { disabled });

export function restartParked(context, { type, tag }) {
  const scope = [type && `the type ${type}`, tag && `the tag ${tag}`].filter(Boolean).join(" and ");
  return confirmed(context, "Restart parked", scope ? `children with ${scope}` : "children", async () => {
    const parked = await countRows(context, "children", { type, tag, state: "FAILED" }, "parked child", "parked children");
    return parked ? `This applies to ${parked} on all members, and ignores any search. Quarantined children stay down.`
      : nothing("restart", "No such child is parked.");
  }, "restart-parked", { type: type || undefined, tag: tag || undefined }, (result) => `Requested a restart of ${children(result.count)}.`);
}

function effectOfStop({ id, source, configured }) {
  if (isEntity(id)) {
    return "The entity's active instance is stopped. The next call, message or alarm activates the entity again.";
  }
  if (id.startsWith(SCHEDULE)) {
    return "The record of the schedule's last run is deleted. If a member declares the schedule, it starts again within seconds. "
      + "To keep it from running, pause it instead.";
  }
  return sentences("The child is removed from the hub and its stored state is deleted. This cannot be undone.",
    source && `The source ${source} will start it again, without its state, if it still returns the child.`,
    configured && "Unless children are durable, it starts again, without its state, when a member starts that lists it in processhub.children.",
    "To keep the state, pause the child instead.");
}

export const stop = (context, child) => confirmed(context, "Stop", child.id, async () => effectOfStop(await loadChild(context, child.id)),
  "stop", { id: child.id }, `Stopped ${child.id}.`, { class: "danger" });

function effectOfMove({ id, replicas = [] }) {
  if (isEntity(id)) {
    return "All entities in this entity's range move, and stay on the new member until members join or leave, or you rebalance.";
  }
  return replicas.some((replica) => replica.role !== "ACTIVE")
    ? "The active replica stays on the new member until its previous member leaves, the child is paused, or you rebalance."
    : "The child stays on the new member until members join or leave, the child is paused, or you rebalance.";
}

/** Create a control of a dialog. It keeps the user's choice if the question is repeated. */
function choice(id, label, options) {
  const select = h("select", { id }, options.map(([value, text]) => h("option", { value }, text)));
  return { control: h("label", {}, label, select), value: () => select.value || undefined };
}

export function move(context, child, disabled) {
  const targets = context.summary.members.filter((member) => member.status === "UP" && member.id !== mainReplica(child)?.member);
  const target = choice("target", "New member", targets.map(({ id, name }) => [id, name]));
  return confirmed(context, "Move", child.id, async () => ({ text: effectOfMove(await loadChild(context, child.id)), controls: [target.control] }),
    "move", () => ({ id: child.id, member: target.value() }), ({ member }) => `Moved ${child.id} to ${memberName(context.summary, member)}.`,
    { disabled: disabled || targets.length === 0 });
}

export const trigger = (context, name, disabled) => confirmed(context, "Trigger", name,
  "The method runs one additional time, after any current run. Its schedule does not change.", "trigger", { id: name }, `Triggered ${name}.`, { disabled });

export const retryMessage = (context, { id, method, receiver }) => confirmed(context, "Retry", `message ${id}`,
  `${method} is delivered to ${receiver} again. Later messages from the same sender may already have taken effect.`,
  "retry-message", { id }, "The message is pending again.");

/** A message can become a dead letter, or be retried, at any time. One that is far down in its receiver's list stays as the page has shown it. */
async function reloadMessage(context, message) {
  const pages = await Promise.all(["pending", "dead", "compensated"]
    .map((state) => read(context.hub, "messages", { id: message.receiver, state, limit: MAX_COUNTED })));
  return pages.flatMap((page) => page.messages ?? []).find(({ id }) => id === message.id) ?? message;
}

export function discardMessage(context, message) {
  const interrupt = choice("interrupt", "Running method", [["", "Let it finish"], ["true", "Interrupt it"]]);
  let current = message;
  return confirmed(context, "Discard", `message ${message.id}`, async () => {
    current = await reloadMessage(context, message);
    const { state, cause, method, receiver, compensation } = current;
    return {
      text: sentences(cause === "RUNNING" ? `${method} is running in ${receiver}, and is not attempted again.`
        : `${method} will never be delivered to ${receiver}${state === "PENDING" ? ", unless it is already running" : ""}.`,
      compensation && state === "PENDING" && "Its onFailure message is not sent either.", "This cannot be undone."),
      controls: [cause === "RUNNING" && interrupt.control],
    };
  }, "discard-message", () => ({ id: message.id, slot: current.slot ?? undefined, interrupt: interrupt.value() }),
  () => sentences("Discarded the message.", current.cause === "RUNNING" && "Its running attempt may still take effect."), { class: "danger" });
}

/** Offer to retry and discard all dead letters that match a search. */
export function retryOrDiscardAll(context, search) {
  const subject = search ? `dead letters that match ${search}` : "dead letters";
  const fields = search ? { search } : {};
  const outcome = (verb, note) => async () => {
    const letters = await countRows(context, "messages", { state: "dead", search }, "dead letter");
    return letters ? `This applies to ${letters} on all pages. ${note}` : nothing(verb, `There are no ${subject}.`);
  };
  const done = (verb) => (result) => `${verb} ${count(result.count, "dead letter")}.${result.more ? " Repeat the action for the rest." : ""}`;
  return [
    confirmed(context, "Retry all", subject, outcome("retry", "Later messages from the same senders may already have taken effect."),
      "retry-dead-letters", fields, done("Retried")),
    confirmed(context, "Discard all", subject, outcome("discard", "They will never be delivered. This cannot be undone."),
      "discard-dead-letters", fields, done("Discarded"), { class: "danger" }),
  ];
}

/** Name the messages of a type, a limit or a group. */
export const selection = ({ type, limit, group }) =>
  [group && `group ${group}`, type && `type ${type}`, limit && `limit ${limit}`].filter(Boolean).join(" of ");

const selector = ({ type, limit, group }) => ({ type: type || undefined, limit: limit || undefined, group: group || undefined });

export function pauseMessages(context, messages) {
  const duration = choice("duration", "Duration", PAUSE_DURATIONS);
  const text = "Running messages finish, and the others wait. The pause survives deployments, and replaces an operator's earlier pause of the same messages.";
  return confirmed(context, "Pause", `messages of ${selection(messages)}`, () => ({ text, controls: [duration.control] }),
    "pause-messages", () => ({ ...selector(messages), duration: duration.value() }), `Paused the messages of ${selection(messages)}.`);
}

/**
 * Offer to end all pauses with one selector, which the hub cannot end singly. Other pauses may still apply to their messages. Only the single
 * pause that the page shows ends without a confirmation.
 */
export function resumeMessages(context, shown) {
  const subject = `messages of ${selection(shown[0])}`;
  let pauses = shown;
  return confirmed(context, "Resume", subject, async () => {
    pauses = (await read(context.hub, "message-pauses", { group: shown[0].group })).pauses
      .filter((pause) => JSON.stringify(selector(pause)) === JSON.stringify(selector(shown[0])));
    return pauses.length === 0 ? nothing("resume", `The ${subject} have no pause of their own.`)
      : (pauses.length > 1 || pauses[0].by !== shown[0].by) && `This ends ${count(pauses.length, "pause")}, set by ${pauses.map(({ by }) => by).sort().join(" and ")}.`;
  }, "resume-messages", selector(shown[0]), () => `Ended ${count(pauses.length, "pause")} of the ${subject}.`);
}

/** Offer to discard all pending messages that match the filters, of which there must be one. */
export function discardPending(context, { type, group, search }) {
  const words = search?.trim() || undefined;
  const subject = ["pending messages", (type || group) && `of ${selection({ type, group })}`, words && `that match ${words}`].filter(Boolean).join(" ");
  const fields = { ...selector({ type, group }), search: words };
  return (type || group || words) && confirmed(context, "Discard all", subject, async () => {
    const pending = await countRows(context, "messages", { ...fields, state: "pending" }, "message");
    return !pending ? nothing("discard", `There are no ${subject}.`)
      : `This applies to ${pending} on all pages, including delayed ones. They will never be delivered, unless they are already running. `
        + "Their onFailure messages are not sent. This cannot be undone.";
  }, "discard-messages", fields,
  (result) => `Discarded ${count(result.count, "message")}.${result.more ? " Repeat the action for the rest." : ""}`, { class: "danger" });
}

export const deleteEntity = (context, { type, id }) => confirmed(context, "Delete", id,
  "The entity's state, alarm and idempotency keys are deleted, and so are its pending and failed messages to itself. Its other messages remain. "
    + "The next call or message finds a new entity. This cannot be undone.",
  "delete-entity", { type, id }, `Deleted ${id}.`, { class: "danger" });

/**
 * An erasure can take minutes, and outlast a proxy's timeout or this page. Its progress and result therefore come from the member's summary.
 * The response is shown only if the summary lacks the erasure, as after a rejection or behind a load balancer.
 */
async function erase(context, entity) {
  const since = Date.now();
  const [text, tone] = await during(`Erasing ${entity.id}…`, () => act(context.hub, "erase", entity), entity)
    .then((result) => [`Erased ${erased(result)}.`, "good"], (error) => [error.message, "bad"]);
  if (!await loadSummary(context).then((summary) => reportsNewErasure(summary, context.summary, entity), () => false)) {
    notify(text, tone, since);
  }
  context.refresh();
}

/** The pending messages of a busy entity come and go, and the erasure also deletes later ones. Their number therefore needs no new confirmation. */
async function describeErasure(context, { type, id }) {
  const counts = await act(context.hub, "erase", { type, id, dryRun: "true" });
  return {
    title: `Erase ${id}?`,
    label: "Erase",
    text: `This erases ${erased(counts)}. Pending messages from other senders are given up, and their onFailure messages are sent. This cannot be undone. `
      + "It takes some seconds. If the application keeps writing to the entity, the erasure deletes those writes too, and fails after some minutes.",
    outcome: erased({ ...counts, messages: 0 }),
  };
}

/** A deleted entity can still have messages, so this action needs no stored entity. */
export const eraseEntity = (context, { type, id }) => offer(context, "Erase", id,
  async () => await confirm(() => describeErasure(context, { type, id })) && erase(context, { type, id }), { class: "danger", key: "erase" });

export function cordonOrUncordon(context, { id, name, status }) {
  const label = status === "CORDONED" ? "Uncordon" : "Cordon";
  return offer(context, label, name, () => perform(context, label.toLowerCase(), { member: id }, `${label}ed ${name}.`),
    { key: "cordon", title: "A cordoned member keeps its children, but receives no new ones" });
}

const loadPlan = (context, member) => read(context.hub, "plan", { limit: 1, ...(member ? { leave: member.id } : { join: JOINING_MEMBER }) });

/** The plan counts only active entities, and does not tell them from other children. */
const effectOnEntities = ({ members, entityTypes }, leaving) => entityTypes.length > 0
  && (members.some(({ id, status }) => id !== leaving.id && ["UP", "UNPROVEN"].includes(status)) ? "Idle entities start on another member when they are next used."
    : "The member's entities are unavailable until another member accepts children.");

/** Describe what stops if a member leaves. */
function outage({ summary }, { stopping, quorum }, leaving) {
  if (quorum === "LOST") {
    return `The other members will lose the quorum, so ${children(stopping)} will stop until more members join.`;
  }
  return sentences(stopping > 0 && `${children(stopping)} will stop, because no other member can run ${stopping === 1 ? "it" : "them"}.`,
    effectOnEntities(summary, leaving),
    quorum === "UNKNOWN" && "This instance only calls, and does not know whether the other members keep the quorum.");
}

const whileUnresponsive = ({ summary }, { unresponsive = [] }) => unresponsive.length > 0
  && `${memberNames(summary, unresponsive)} does not respond, so no child can move from or to it, and its active entities are not counted.`;

function effectOfDrain(context, member, plan) {
  if (plan.error) {
    return `The member leaves the hub. It is unknown how many children will stop: ${plan.error.message}`;
  }
  const handedOver = member.active - plan.stopping;
  return sentences(handedOver > 0 ? `The member hands over ${children(handedOver)} and leaves the hub.` : "The member leaves the hub.",
    outage(context, plan, member), whileUnresponsive(context, plan));
}

/** A member can also be drained if the plan is unavailable, for example because the distribution strategy fails. */
export const drain = (context, { id, name }) => confirmed(context, "Drain", name, async () => {
  const [summary, plan] = await Promise.all([loadSummary(context), loadPlan(context, { id }).catch((error) => ({ error }))]);
  const member = findMember(summary, id);
  if (member?.silentSeconds) {
    return nothing("drain", "The member does not respond, so it cannot hand over its children.");
  }
  return !member || ["DRAINING", "UNREACHABLE"].includes(member.status) ? nothing("drain", "The member has left the hub, or is leaving.")
    : sentences(effectOfDrain({ summary }, member, plan), "The member's application keeps running, and must be restarted to rejoin.",
      id === summary.localMember && "This member serves the dashboard, so this page will stop showing live data.");
}, "drain", { member: id }, `Requested a drain of ${name}.`, { class: "danger" });

const whileMovesPaused = ({ movesPaused }) => movesPaused && "Moves are paused, so this happens only after they are resumed.";

export const rebalance = (context) => confirmed(context, "Rebalance", "the children",
  async () => sentences("Children that were moved manually or after failures return to their owners.", whileMovesPaused(await loadSummary(context))),
  "rebalance", {}, "Requested a rebalance.");

export const resumeMoves = (context) => offer(context, "Resume", "moves", () => perform(context, "resume-moves", {}, "Resumed moves."));

function describeMoves({ summary }, plan, leaving) {
  const moving = Object.values(plan.gains ?? {}).reduce((sum, gained) => sum + gained, 0);
  const shares = Object.entries((leaving ? plan.gains : plan.losses) ?? {})
    .map(([id, moved]) => `${number(moved)} ${leaving ? "to" : "from"} ${findMember(summary, id)?.name ?? id}`);
  const what = summary.members.some((member) => member.standby > 0)
    ? `${count(moving, "replica")} of ${children(plan.children)}, including standbys,` : `${number(moving)} of ${children(plan.children)}`;
  return `${what} would move${shares.length > 0 ? `: ${shares.join(", ")}` : ""}.`;
}

/** Show how many children would move or stop if a member left, or if one joined when none is given. This changes nothing. */
export const preview = (context, member) => actionButton(member ? "Preview" : "Preview a join", () => confirm(async () => {
  const plan = await loadPlan(context, member);
  return {
    title: member ? `If ${member.name} left` : "If another member joined",
    text: sentences(plan.quorum !== "LOST" && describeMoves(context, plan, Boolean(member)), member ? outage(context, plan, member) : whileMovesPaused(context.summary),
      whileUnresponsive(context, plan)),
  };
}), { disabled: context.stale, "aria-label": member && `Preview ${member.name} leaving`, title: member && "Show what would happen if this member left" });
