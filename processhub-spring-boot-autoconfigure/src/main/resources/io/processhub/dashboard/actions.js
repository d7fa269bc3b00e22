import { act, read } from "./api.js";
import { h, patch } from "./dom.js";
import { button, children, count, findMember, mainReplica, memberName, number } from "./widgets.js";

/** The operator actions, with their confirmations and results. Each function takes the view's context and returns a button. */

const TOAST_DURATION = 6_000;
const PAUSE_DURATIONS = [["", "Until resumed"], ["5m", "5 minutes"], ["30m", "30 minutes"], ["2h", "2 hours"], ["1d", "1 day"]];
const JOINING_MEMBER = "new-member:5701";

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

/** Open the dialog, and return whether the user confirmed. Without a label, the dialog only informs. */
function ask(title, text, label, ...controls) {
  answer(false);
  const close = (confirmed) => () => {
    dialog.close();
    answer(confirmed);
  };
  dialog.replaceChildren(h("h2", { id: "dialog-title" }, title), h("p", { id: "dialog-text" }, text), ...controls,
    h("div", { class: "buttons" },
      button(label ? "Cancel" : "Close", close(false), { id: "cancel", autofocus: controls.length === 0 }),
      label && button(label, close(true), { id: "confirm", class: /Stop|Drain|Delete|Discard|Erase/.test(label) ? "danger solid" : "solid" })));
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

/** Create the button of an action, or nothing if the user may not act. `subject` completes its accessible name. */
const offer = (context, label, subject, onclick, attributes = {}) => context.mayAct
  && button(label, onclick, { "aria-label": `${label} ${subject}`, ...attributes, disabled: context.stale || attributes.disabled });

const confirmed = (context, label, subject, text, operation, fields, done, attributes) => offer(context, label, subject,
  async () => await ask(`${label} ${subject}?`, text, label) && perform(context, operation, fields, done), attributes);

const isEntity = (id) => id.startsWith("@entity/");

/** Entities cannot be paused. The two buttons share a key, so that the focus stays when one replaces the other. */
export const pauseOrResume = (context, id, paused) => !isEntity(id) && offer(context, paused ? "Resume" : "Pause", id,
  () => perform(context, paused ? "resume" : "pause", { id }, `${paused ? "Resumed" : "Paused"} ${id}.`), { key: "pause" });

/** Offer to pause and resume all children with a tag or a type. */
export function pauseOrResumeAll(context, field, value) {
  const subject = `with the ${field} ${value}`;
  const scope = `This applies to every child ${subject}, regardless of the other filters.`;
  const done = (verb) => (result) => `${verb} ${children(result.ids?.length ?? 0)}.`;
  return [
    confirmed(context, "Pause all", subject, `${scope} Paused children keep their state and reject calls.`, "pause", { [field]: value }, done("Paused")),
    confirmed(context, "Resume all", subject, scope, "resume", { [field]: value }, done("Resumed")),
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

export const stop = (context, { id, source }) => confirmed(context, "Stop", id,
  isEntity(id) ? "The entity's active instance is stopped. The next call activates the entity again."
    : "The child is removed from the hub and its stored state is deleted. This cannot be undone. "
      + (source ? `The source ${source} will start it again, without its state, if it still returns the child. ` : "")
      + "To keep the state, pause the child instead.",
  "stop", { id }, `Stopped ${id}.`, { class: "danger" });

export function move(context, child, disabled) {
  const targets = context.summary.members.filter((member) => member.status === "UP" && member.id !== mainReplica(child)?.member);
  return offer(context, "Move", child.id, async () => {
    const target = h("select", { id: "target" }, targets.map((member) => h("option", { value: member.id }, member.name)));
    if (await ask(`Move ${child.id}?`, "The child stays on the new member until members join or leave, or until a rebalance.", "Move",
      h("label", {}, "New member", target))) {
      perform(context, "move", { id: child.id, member: target.value }, `Moved ${child.id} to ${memberName(context.summary, target.value)}.`);
    }
  }, { disabled: disabled || targets.length === 0 });
}

export const trigger = (context, name) => confirmed(context, "Trigger", name,
  "The method runs one additional time. Its schedule does not change.", "trigger", { id: name }, `Triggered ${name}.`);

export const retryMessage = (context, { id, method, receiver }) => confirmed(context, "Retry", `message ${id}`,
  `${method} is delivered to ${receiver} again. Later messages from the same sender may already have taken effect.`,
  "retry-message", { id }, "The message is pending again.");

export const discardMessage = (context, { id, slot, state, cause, method, receiver, compensation }) => offer(context, "Discard", `message ${id}`, async () => {
  const interrupt = h("select", { id: "interrupt" }, h("option", { value: "" }, "Let it finish"), h("option", { value: "true" }, "Interrupt it"));
  if (await ask(`Discard message ${id}?`,
    `${method} will never be delivered to ${receiver}${state === "PENDING" ? ", unless it is already running" : ""}. ${compensation && state === "PENDING" ? "Its onFailure message is not sent either. " : ""}This cannot be undone.`,
    "Discard", ...(cause === "RUNNING" ? [h("label", {}, "Running method", interrupt)] : []))) {
    perform(context, "discard-message", { id, slot: slot ?? undefined, interrupt: interrupt.value || undefined }, "Discarded the message.");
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
  if (await ask(`Pause the messages of ${selection(messages)}?`, "Running messages end, and new ones wait. The pause survives deployments.", "Pause",
    h("label", {}, "Duration", duration))) {
    perform(context, "pause-messages", { ...selector(messages), duration: duration.value || undefined },
      () => `Paused the messages of ${selection(messages)}.`);
  }
});

export const resumeMessages = (context, messages) => offer(context, "Resume", `messages of ${selection(messages)}`,
  () => perform(context, "resume-messages", selector(messages), `Resumed the messages of ${selection(messages)}.`));

/** Offer to discard all pending messages that match the filters, of which there must be one. */
export function discardPending(context, { type, group, search }) {
  const words = search?.trim() || undefined;
  const subject = ["pending messages", (type || group) && `of ${selection({ type, group })}`, words && `that match ${words}`].filter(Boolean).join(" ");
  return (type || group || words) && confirmed(context, "Discard all", subject,
    "This includes delayed messages and those on other pages. They will never be delivered, and their onFailure messages are not sent. This cannot be undone.",
    "discard-messages", { ...selector({ type, group }), search: words },
    (result) => `Discarded ${count(result.count, "message")}.${result.more ? " Repeat the action for the rest." : ""}`, { class: "danger" });
}

export const deleteEntity = (context, { type, id }) => confirmed(context, "Delete", id,
  "The entity's state, alarm and idempotency keys are deleted. The next call finds a new entity. This cannot be undone.",
  "delete-entity", { type, id }, `Deleted ${id}.`, { class: "danger" });

const erased = ({ entities, messages, pauses }) =>
  `${number(entities)} ${entities === 1 ? "entity" : "entities"}, ${count(messages, "message")} and ${count(pauses, "pause")}`;

/** A deleted entity can still have messages, so this action needs no stored entity. */
export const eraseEntity = (context, { type, id }) => offer(context, "Erase", id, async () => {
  notify("Counting what would be erased…", "info");
  try {
    const counts = await act(context.hub, "erase", { type, id, dryRun: "true" });
    clearResult();
    if (await ask(`Erase ${id}?`, `This erases ${erased(counts)}. Pending messages from other senders are given up, and their onFailure messages`
      + " are sent. This cannot be undone.", "Erase")) {
      await perform(context, "erase", { type, id }, (result) => `Erased ${erased(result)}.`);
    }
  } catch (error) {
    notify(error.message, "bad");
  }
}, { class: "danger", key: "erase" });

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

export const drain = (context, { id, name, active }) => confirmed(context, "Drain", name,
  `The member hands over ${children(active)} and leaves the hub. Its application keeps running, and must be restarted to rejoin.`
    + (id === context.summary.localMember ? " This member serves the dashboard, so this page will stop showing live data." : ""),
  "drain", { member: id }, `${name} is handing over its children.`, { class: "danger" });

export const resumeMoves = (context) => offer(context, "Resume", "moves", () => perform(context, "resume-moves", {}, "Resumed moves."));

/** Show how many children would move if a member left, or if one joined when none is given. This changes nothing. */
export const preview = (context, member) => button(member ? "Preview" : "Preview a join", async () => {
  try {
    const plan = await read(context.hub, "plan", { limit: 1, ...(member ? { leave: member.id } : { join: JOINING_MEMBER }) });
    const shares = Object.entries((member ? plan.gains : plan.losses) ?? {}).filter(([, moved]) => moved > 0)
      .map(([id, moved]) => `${number(moved)} ${member ? "to" : "from"} ${findMember(context.summary, id)?.name ?? id}`);
    ask(member ? `If ${member.name} left` : "If another member joined",
      `${number(plan.moving)} of ${children(plan.children)} would move${shares.length > 0 ? `: ${shares.join(", ")}` : ""}.`);
  } catch (error) {
    notify(error.message, "bad");
  }
}, { disabled: context.stale, "aria-label": member && `Preview ${member.name} leaving`, title: member && "Show what would move if this member left" });
