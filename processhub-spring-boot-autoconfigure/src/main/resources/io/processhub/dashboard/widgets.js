import { h } from "./dom.js";
import { href } from "./route.js";

/** Formatting and small elements that the views share. */

const COLORS = 8;

/** The label, tone and explanation of each state, in display order. */
export const STATES = {
  RUNNING: ["Running", "good", "Running on a member"],
  STARTING: ["Starting", "info", "The bean is being created"],
  PAUSED: ["Paused", "info", "Paused, with its state kept"],
  RESTARTING: ["Restarting", "warn", "Waiting to be restarted"],
  PENDING: ["Pending", "warn", "No member holds it"],
  UNREACHABLE: ["Unknown", "warn", "Its member does not respond"],
  FAILED: ["Parked", "bad", "Failed too often, or is quarantined because it may have crashed a member"],
  STUCK: ["Stuck", "bad", "Was asked to stop, but is still running"],
};

const OTHER_STATES = {
  ACTIVE: ["Active", "good", "Has an instance on a member"], PASSIVATED: ["Passivated", "plain", "Stored, and activated by the next call"],
  COMPLETED: ["Completed", "good"], STOPPED: ["Stopped", "plain"], SUCCEEDED: ["Succeeded", "good"], INTERRUPTED: ["Interrupted", "warn"],
};

const MEMBER_STATUSES = {
  UP: ["Up", "good"],
  STARTING: ["Starting", "info", "Receives children once its application is ready"],
  UNPROVEN: ["On trial", "plain", "Borrows a few children until it has shown that it works"],
  CORDONED: ["Cordoned", "warn", "Keeps its children, but receives no new ones"],
  DRAINING: ["Draining", "warn"],
  UNREACHABLE: ["Unreachable", "bad", "Does not respond to the member that serves this page"],
};

export const SHOW_VALUES = "management.endpoint.processhub.show-values";

export const WITHHELD = {
  NONE: "No state is stored for this child.",
  HIDDEN: `The state is hidden. See ${SHOW_VALUES}.`,
  TOO_LARGE: "The state is too large to show.",
  NOT_JSON: "The state is not JSON, so it cannot be shown.",
};

/** Explain an error that the endpoint has masked, because it may quote values that this user must not see. */
export const errorText = (error) => (error === "******" ? "The error is hidden, because it may quote hidden values." : error);

export const number = (value) => value.toLocaleString("en");

export const count = (value, one, many = `${one}s`) => `${number(value)} ${value === 1 ? one : many}`;

export const children = (value) => count(value, "child", "children");

export const pill = (label, tone, title) => h("span", { class: `pill ${tone}`, title }, label);

export const statePill = (state) => pill(...(STATES[state] ?? OTHER_STATES[state] ?? [state, "plain"]));

export const memberPill = ({ status }) => pill(...MEMBER_STATUSES[status]);

/** Like statePill, for the outcome of a child or a run, where `FAILED` does not mean parked. */
export const outcomePill = (outcome) => (outcome === "FAILED" ? pill("Failed", "bad") : statePill(outcome));

/** Parse a time, which is a number of seconds if the application writes dates as timestamps. */
export const date = (value) => new Date(typeof value === "number" ? value * 1000 : value);

export const clock = (value) => value.toLocaleTimeString("en-GB");

export function duration(millis) {
  const units = [[86_400_000, "d"], [3_600_000, "h"], [60_000, "min"], [1000, "s"]];
  const [size, unit] = units.find(([length]) => millis >= length * (length > 1000 ? 2 : 1)) ?? [1, "ms"];
  return `${Math.round(millis / size)} ${unit}`;
}

export function relativeTime(value) {
  const at = date(value);
  const ahead = at - Date.now();
  const text = Math.abs(ahead) < 1000 ? "now" : ahead > 0 ? `in ${duration(ahead)}` : `${duration(-ahead)} ago`;
  return h("time", { datetime: at.toISOString(), title: at.toString() }, text);
}

export const fullTime = (value) => date(value).toLocaleString("en-GB", { dateStyle: "medium", timeStyle: "medium" });

export const address = (id) => id.replace(/#[^#]*$/, "");

/** Members get a letter and a color in the order in which the page first sees them. The key is the address, because the ID differs between hubs. */
const numbers = new Map();

export function memberNumber(id) {
  if (!numbers.has(address(id))) {
    numbers.set(address(id), numbers.size);
  }
  return numbers.get(address(id));
}

export function letter(id) {
  const n = memberNumber(id);
  return String.fromCharCode(65 + (n % 26)) + (n < 26 ? "" : Math.floor(n / 26));
}

export const color = (id) => `m${memberNumber(id) % COLORS}`;

export const findMember = (summary, id) => summary.members.find((member) => member.id === id);

export const memberName = (summary, id) => findMember(summary, id)?.name ?? address(id);

export const memberNames = (summary, ids) => ids.map((id) => memberName(summary, id)).join(", ");

/** Return the members that are silent, or that are lost and still hold children. */
export const unreachable = (summary) => summary.members.filter(({ status }) => status === "UNREACHABLE");

export const memberLabel = (summary, id) => h("span", { class: "member", title: id },
  h("span", { class: `badge ${color(id)}`, "aria-hidden": true }, letter(id)), h("span", {}, memberName(summary, id)));

export const childLink = (id) => h("a", { class: "id", href: href("child", { id }), title: id }, id);

/** Return the link to the entity with a child ID, or nothing if the child is not an entity. */
export function entityHref(childId) {
  const [, type, id] = childId.match(/^@entity\/([^/]+)\/(.+)$/s) ?? [];
  return type && href("entity", { type, id });
}

export const tagLinks = (tags = []) => tags.map((tag) => h("a", { key: tag, class: "tag", href: href("children", { tag }), title: tag }, tag));

/** Return the active replica, or the first one. */
export const mainReplica = ({ replicas = [] }) => replicas.find((replica) => replica.role === "ACTIVE") ?? replicas[0];

/** Return a replica's state. What it last reported means nothing if its member is unreachable. */
export function replicaState(summary, replica) {
  const status = findMember(summary, replica.member)?.status ?? "UNREACHABLE";
  return status === "UNREACHABLE" ? status : replica.state;
}

export function childState(summary, child) {
  const replica = mainReplica(child);
  if (["PAUSED", "PASSIVATED", "UNREACHABLE"].includes(child.state)) {
    return child.state;
  }
  return replica ? replicaState(summary, replica) : "PENDING";
}

/** Create a button. A disabled one stays focusable, so that disabling it does not lose the keyboard position. */
export const button = (label, onclick, { disabled, ...attributes } = {}) => h("button",
  { type: "button", key: label, "aria-disabled": Boolean(disabled), onclick: (event) => disabled || onclick(event), ...attributes }, label);

export const heading = (...content) => h("h1", { tabindex: -1 }, content);

export const card = (id, title, extra, ...content) => h("section", { key: id, id, class: "card", "aria-labelledby": `${id}-title` },
  h("div", { class: "card-head" }, h("h2", { id: `${id}-title` }, title), extra), content);

export const code = (text, label) => h("pre", { tabindex: 0, role: "region", "aria-label": label }, text);

export const errorNotice = (label, error, id = "error") => error
  && h("div", { key: id, id, class: "notice bad" }, h("div", {}, h("strong", {}, label), h("code", {}, errorText(error))));

export const empty = (...content) => h("p", { key: "empty", class: "empty" }, content);

export const facts = (entries) => h("dl", { class: "facts" },
  entries.filter(Boolean).map(([name, ...value]) => h("div", { key: name }, h("dt", {}, name), h("dd", {}, value))));

/** Create a table from columns of the form [title, render, class]. On a narrow screen, each row becomes a block. */
export function table(columns, rows, keyOf) {
  const shown = columns.filter(Boolean);
  return h("table", {},
    h("thead", {}, h("tr", {}, shown.map(([title, , style]) => h("th", { scope: "col", class: style }, title)))),
    h("tbody", {}, rows.map((row) => h("tr", { key: keyOf(row) },
      shown.map(([title, render, style]) => h("td", { class: style, "data-label": title }, render(row)))))));
}
