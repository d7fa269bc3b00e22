import { act, read } from "./api.js";
import { h, patch } from "./dom.js";
import { button, children, count, findMember, mainReplica, memberName, number } from "./widgets.js";

/** The operator actions, with their confirmations and results. Each function takes the view's context and returns a button. */

const TOAST_DURATION = 6_000;
const PAUSE_DURATIONS = [["", "Until resumed"], ["5m", "5 minutes"], ["30m", "30 minutes"], ["2h", "2 hours"], ["1d", "1 day"]];
const JOINING_MEMBER = "new-member:5701";

/** Precedes the name of a schedule in the ID of its child. */
export const SCHEDULE = "@schedule/";

const dialog = document.getElementById("dialog");
const toast = document.getElementById("toast");
let toastTimer;
let answer = () => {};

/** Show a result. An error stays until it is dismissed or replaced. */
function notify(text, tone) {
  clearTimeout(toastTimer);
  patch(toast, h("div", { class: `notice ${tone}` }, h("span", {}, text), tone === "bad" && button("Dismiss", () => patch(toast))));
  if (tone === "good") {
    toastTimer = setTimeout(() => patch(toast), TOAST_DURATION);
  }
}

/** Create a button that ignores the second click of a double click. By then, another row or a dialog may be under the pointer. */
const actionButton = (label, onclick, attributes) => button(label, (event) => event.detail > 1 || onclick(), attributes);

/** Open the dialog, and return whether the user confirmed. Without a label, the dialog only informs. */
function ask(title, text, label, ...controls) {
  answer(false);
  const close = (confirmed) => () => {
    dialog.close();
    answer(confirmed);
  };
  dialog.replaceChildren(h("h2", { id: "dialog-title" }, title), h("p", { id: "dialog-text" }, text), ...controls,
    h("div", { class: "buttons" },
      actionButton(label ? "Cancel" : "Close", close(false), { id: "cancel", autofocus: controls.length === 0 }),
      label && actionButton(label, close(true), { id: "confirm", class: /Stop|Drain|Delete|Discard|Erase/.test(label) ? "danger solid" : "solid" })));
  dialog.showModal();
  return new Promise((resolve) => answer = resolve);
}

// This event arrives late, when the next question may already be open.
dialog.addEventListener("close", () => dialog.open || answer(false));

export const cancelDialog = () => dialog.close();

export const isEditing = () => dialog.open && dialog.querySelector("textarea") !== null;

export const clearResult = () => patch(toast);

async function perform(context, operation, fields, done) {
  notify("Waiting for the hub…", "info");
  try {
    const result = await act(context.hub, operation, fields);
    notify(typeof done === "string" ? done : done(result), "good");
  } catch (error) {
    notify(error.message, "bad");
  }
  context.refresh();
}

/** Find out what an action would do, and pass that to `next`, unless the user has turned to something else meanwhile. */
async function prepare(request, next) {
  const view = location.hash;
  notify("Checking what would happen…", "info");
  try {
    const effect = await request();
    clearResult();
    if (location.hash === view && !dialog.open) {
      await next(effect);
    }
  } catch (error) {
    notify(error.message, "bad");
  }
}

/** Create the button of an action, or nothing if the user may not act. `subject` completes its accessible name. */
const offer = (context, label, subject, onclick, attributes = {}) => context.mayAct
  && actionButton(label, onclick, { "aria-label": `${label} ${subject}`, ...attributes, disabled: context.stale || attributes.disabled });

const confirmed = (context, label, subject, text, operation, fields, done, attributes) => offer(context, label, subject,
  async () => await ask(`${label} ${subject}?`, text, label) && perform(context, operation, fields, done), attributes);

const isEntity = (id) => id.startsWith("@entity/");

const sentences = (...parts) => parts.filter(Boolean).join(" ");

/** Entities cannot be paused. The two buttons share a key, so that the focus stays when one replaces the other. */
export const pauseOrResume = (context, id, paused) => !isEntity(id) && offer(context, paused ? "Resume" : "Pause", id,
  () => perform(context, paused ? "resume" : "pause", { id }, `${paused ? "Resumed" : "Paused"} ${id}.`), { key: "pause" });

/** Offer to pause and resume all children with a tag or a type. */
export function pauseOrResumeAll(context, field, value) {
  const subject = `with the ${field} ${value}`;
  const all = (verb, operation, note) => offer(context, `${verb} all`, subject, () => prepare(
    () => act(context.hub, operation, { [field]: value, dryRun: "true" }),
    async ({ changed }) => {
      if (!changed) {
        ask(`Nothing to ${operation}`, `No child ${subject} can be ${operation}d.`);
      } else if (await ask(`${verb} all ${subject}?`, `This ${operation}s ${children(changed)}, regardless of the other filters. ${note}`, `${verb} all`)) {
        await perform(context, operation, { [field]: value }, (result) => `${verb}d ${children(result.changed)}.`);
      }
    }));
  return [
    all("Pause", "pause", "Paused children keep their state and reject calls."),
    all("Resume", "resume", "Children that their source or spec has paused stay paused."),
  ];
}

export const restart = (context, id, disabled) => confirmed(context, "Restart", id,
  "The child is stopped if it is running, and started again. Work that it has not saved is lost.",
  "restart", { id }, `Requested a restart of ${id}.`, { disabled });

export function restartParked(context, { type, tag }) {
  const scope = [type && `the type ${type}`, tag && `the tag ${tag}`].filter(Boolean).join(" and ");
  return confirmed(context, "Restart parked", scope ? `children with ${scope}` : "children",
    "This applies to all members, and ignores any search. Quarantined children stay down.", "restart-parked",
    { type: type || undefined, tag: tag || undefined }, (result) => `Requested a restart of ${children(result.count)}.`);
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

export const stop = (context, child) => confirmed(context, "Stop", child.id, effectOfStop(child),
  "stop", { id: child.id }, `Stopped ${child.id}.`, { class: "danger" });

function effectOfMove({ id, replicas = [] }) {
  if (isEntity(id)) {
    return "All entities in this entity's range move, and stay on the new member until members join or leave, or you rebalance.";
  }
  return replicas.some((replica) => replica.role !== "ACTIVE")
    ? "The active replica stays on the new member until its previous member leaves, the child is paused, or you rebalance."
    : "The child stays on the new member until members join or leave, the child is paused, or you rebalance.";
}

export function move(context, child, disabled) {
  const targets = context.summary.members.filter((member) => member.status === "UP" && member.id !== mainReplica(child)?.member);
  return offer(context, "Move", child.id, async () => {
    const target = h("select", { id: "target" }, targets.map((member) => h("option", { value: member.id }, member.name)));
    if (await ask(`Move ${child.id}?`, effectOfMove(child), "Move",
      h("label", {}, "New member", target))) {
      perform(context, "move", { id: child.id, member: target.value }, `Moved ${child.id} to ${memberName(context.summary, target.value)}.`);
    }
  }, { disabled: disabled || targets.length === 0 });
}

export const trigger = (context, name, disabled) => confirmed(context, "Trigger", name,
  "The method runs one additional time, after any current run. Its schedule does not change.", "trigger", { id: name }, `Triggered ${name}.`, { disabled });

export const retryMessage = (context, { id, method, receiver }) => confirmed(context, "Retry", `message ${id}`,
  `${method} is delivered to ${receiver} again. Later messages from the same sender may already have taken effect.`,
  "retry-message", { id }, "The message is pending again.");

export const discardMessage = (context, { id, slot, state, cause, method, receiver, compensation }) => offer(context, "Discard", `message ${id}`, async () => {
  const interrupt = h("select", { id: "interrupt" }, h("option", { value: "" }, "Let it finish"), h("option", { value: "true" }, "Interrupt it"));
  if (await ask(`Discard message ${id}?`,
    `${method} will never be delivered to ${receiver}${state === "PENDING" ? ", unless it is already running" : ""}. ${compensation && state === "PENDING" ? "Its onFailure message is not sent either. " : ""}This cannot be undone.`,
    "Discard", ...(cause === "RUNNING" ? [h("label", {}, "Running method", interrupt)] : []))) {
    perform(context, "discard-message", { id, slot: slot ?? undefined, interrupt: interrupt.value || undefined },
      sentences("Discarded the message.", cause === "RUNNING" && "Its running attempt may still take effect."));
  }
}, { class: "danger" });

/** Offer to retry and discard all dead letters that match a search. */
export function retryOrDiscardAll(context, search) {
  const subject = search ? `dead letters that match ${search}` : "dead letters";
  const fields = search ? { search } : {};
  const done = (verb) => (result) => `${verb} ${count(result.count, "dead letter")}.${result.more ? " Repeat the action for the rest." : ""}`;
  return [
    confirmed(context, "Retry all", subject, "This includes those on other pages. Later messages from the same senders may already have taken effect.",
      "retry-dead-letters", fields, done("Retried")),
    confirmed(context, "Discard all", subject, "This includes those on other pages. They will never be delivered. This cannot be undone.",
      "discard-dead-letters", fields, done("Discarded"), { class: "danger" }),
  ];
}

/** Name the messages of a type, a limit or a group. */
export const selection = ({ type, limit, group }) =>
  [group && `group ${group}`, type && `type ${type}`, limit && `limit ${limit}`].filter(Boolean).join(" of ");

const selector = ({ type, limit, group }) => ({ type: type || undefined, limit: limit || undefined, group: group || undefined });

export const pauseMessages = (context, messages) => offer(context, "Pause", `messages of ${selection(messages)}`, async () => {
  const duration = h("select", { id: "duration" }, PAUSE_DURATIONS.map(([value, text]) => h("option", { value }, text)));
  if (await ask(`Pause the messages of ${selection(messages)}?`,
    "Running messages finish, and the others wait. The pause survives deployments, and replaces an operator's earlier pause of the same messages.", "Pause",
    h("label", {}, "Duration", duration))) {
    perform(context, "pause-messages", { ...selector(messages), duration: duration.value || undefined },
      () => `Paused the messages of ${selection(messages)}.`);
  }
});

/** Offer to end all pauses with one selector, which the hub cannot end singly. Other pauses may still apply to their messages. */
export function resumeMessages(context, pauses) {
  const subject = `messages of ${selection(pauses[0])}`;
  const text = `This ends ${count(pauses.length, "pause")}, set by ${pauses.map(({ by }) => by).join(" and ")}.`;
  return offer(context, "Resume", subject, async () => (pauses.length === 1 || await ask(`Resume ${subject}?`, text, "Resume"))
    && perform(context, "resume-messages", selector(pauses[0]), `Ended ${count(pauses.length, "pause")} of the ${subject}.`));
}

/** Offer to discard all pending messages that match the filters, of which there must be one. */
export function discardPending(context, { type, group, search }) {
  const words = search?.trim() || undefined;
  const subject = ["pending messages", (type || group) && `of ${selection({ type, group })}`, words && `that match ${words}`].filter(Boolean).join(" ");
  return (type || group || words) && confirmed(context, "Discard all", subject,
    "This includes delayed messages and those on other pages. They will never be delivered, unless they are already running. "
      + "Their onFailure messages are not sent. This cannot be undone.",
    "discard-messages", { ...selector({ type, group }), search: words },
    (result) => `Discarded ${count(result.count, "message")}.${result.more ? " Repeat the action for the rest." : ""}`, { class: "danger" });
}

export const deleteEntity = (context, { type, id }) => confirmed(context, "Delete", id,
  "The entity's state, alarm and idempotency keys are deleted. The next call finds a new entity. This cannot be undone.",
  "delete-entity", { type, id }, `Deleted ${id}.`, { class: "danger" });

const erased = ({ entities, messages, pauses }) =>
  `${number(entities)} ${entities === 1 ? "entity" : "entities"}, ${count(messages, "message")} and ${count(pauses, "pause")}`;

/** A deleted entity can still have messages, so this action needs no stored entity. */
export const eraseEntity = (context, { type, id }) => offer(context, "Erase", id, () => prepare(
  () => act(context.hub, "erase", { type, id, dryRun: "true" }),
  async (counts) => {
    if (await ask(`Erase ${id}?`, `This erases ${erased(counts)}. Pending messages from other senders are given up, and their onFailure messages`
      + " are sent. This cannot be undone. It takes some seconds, and cannot complete while the application keeps writing to the entity.", "Erase")) {
      await perform(context, "erase", { type, id }, (result) => `Erased ${erased(result)}.`);
    }
  }), { class: "danger", key: "erase" });

/** The state stays text, because parsing it would round large numbers. After a rejection, the editor reopens with the user's text. */
export const replaceState = (context, { type, id, json, revision }) => offer(context, "Edit state", `of ${id}`, async () => {
  const editor = h("textarea", { id: "new-state", rows: 10, spellcheck: "false", model: json });
  let problem = "";
  while (await ask(`Replace the state of ${id}?`, "The new state is validated, and is stored only if the entity has not changed since you opened this editor.",
    "Replace", problem, h("label", {}, "State as JSON", editor))) {
    notify("Waiting for the hub…", "info");
    try {
      await act(context.hub, "replace-state", { type, id, revision, json: editor.value });
      notify(`Replaced the state of ${id}.`, "good");
      break;
    } catch (error) {
      clearResult();
      problem = h("p", { class: "notice bad", role: "alert" }, error.message);
    }
  }
  context.refresh();
}, { disabled: !revision });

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

function effectOfDrain(context, member, plan) {
  if (plan.error) {
    return `The member leaves the hub. It is unknown how many children will stop: ${plan.error.message}`;
  }
  const handedOver = member.active - plan.stopping;
  return sentences(handedOver > 0 ? `The member hands over ${children(handedOver)} and leaves the hub.` : "The member leaves the hub.",
    outage(context, plan, member));
}

/** A member can also be drained if the plan is unavailable, for example because the distribution strategy fails. */
export const drain = (context, member) => offer(context, "Drain", member.name, () => prepare(
  () => loadPlan(context, member).catch((error) => ({ error })),
  async (plan) => await ask(`Drain ${member.name}?`,
    sentences(effectOfDrain(context, member, plan), "The member's application keeps running, and must be restarted to rejoin.",
      member.id === context.summary.localMember && "This member serves the dashboard, so this page will stop showing live data."), "Drain")
    && perform(context, "drain", { member: member.id }, `Requested a drain of ${member.name}.`)), { class: "danger" });

const whileMovesPaused = ({ summary }) => summary.movesPaused && "Moves are paused, so this happens only after they are resumed.";

export const rebalance = (context) => confirmed(context, "Rebalance", "the children",
  sentences("Children that were moved manually or after failures return to their owners.", whileMovesPaused(context)),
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
export const preview = (context, member) => actionButton(member ? "Preview" : "Preview a join", () => prepare(
  () => loadPlan(context, member),
  (plan) => ask(member ? `If ${member.name} left` : "If another member joined",
    sentences(plan.quorum !== "LOST" && describeMoves(context, plan, Boolean(member)), member ? outage(context, plan, member) : whileMovesPaused(context)))),
{ disabled: context.stale, "aria-label": member && `Preview ${member.name} leaving`, title: member && "Show what would happen if this member left" });
