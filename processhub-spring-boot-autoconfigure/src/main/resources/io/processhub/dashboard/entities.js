import { deleteEntity, eraseEntity } from "./actions.js";
import { read } from "./api.js";
import { loadProgress, progressCard } from "./child.js";
import { h } from "./dom.js";
import { replaceState } from "./editor.js";
import { PAGE_SIZE, filterForm, pager } from "./lists.js";
import { messageRows } from "./messages.js";
import { moveList } from "./moves.js";
import { backTo, href } from "./route.js";
import {
  WITHHELD, card, childLink, code, count, empty, errorNotice, errorText, facts, fullTime, heading, pill, relativeTime, statePill, table,
} from "./widgets.js";

/** The list of stored entities, and the page of one. Neither activates an entity. */

/** The endpoint omits `active` if the entity's member does not respond. */
const stateOf = ({ active }) => (active ? "ACTIVE" : active === false ? "PASSIVATED" : "UNREACHABLE");

const status = (found) => (found.unreadable ? pill("Unreadable", "bad") : statePill(stateOf(found)));

const rows = (found) => table([
  ["ID", ({ type, id, unreadable, lastError }) => [h("a", { class: "id", href: href("entity", { type, id }), title: id }, id),
    unreadable ? h("code", { class: "error" }, errorText(unreadable)) : lastError && h("small", {}, "Has an error on record")], "lead wide"],
  ["State", status],
  ["Version", ({ version }) => version],
  ["Size", ({ bytes }) => count(bytes, "byte")],
  ["Written", ({ writtenAt }) => writtenAt && relativeTime(writtenAt)],
  ["Alarm", ({ alarm }) => alarm && relativeTime(alarm)],
], found, ({ id }) => id);

export const entities = {
  title: () => "Entities",

  async load(hub, { type, prefix, after }, earlier, summary) {
    const chosen = type || (await summary).entityTypes[0];
    return chosen && read(hub, "entities", { type: chosen, prefix, after, limit: PAGE_SIZE });
  },

  render: (context, page) => [
    h("div", { class: "title" }, heading("Entities")),
    h("section", { id: "entities", class: "card", "aria-label": "Entities" },
      context.summary.entityTypes.length === 0 ? empty("This member has no entity types.") : [
        filterForm(context, (input, select) => [
          input("prefix", "ID", "The beginning of the ID"),
          select("type", "Type", context.summary.entityTypes.map((type) => [type, type])),
        ]),
        page && (page.entities.length > 0 ? rows(page.entities) : empty("No stored entities match.")),
        pager(context, page, count(page?.entities.length ?? 0, "entity", "entities")),
      ]),
  ],
};

const details = (found) => [
  errorNotice("The stored state cannot be read", found.unreadable, "unreadable"),
  h("div", { key: "columns", class: "columns even" },
    card("stored-state", "Stored state", null, found.status === "SHOWN" ? code(found.json, "Stored state") : empty(WITHHELD[found.status]),
      !found.revision && h("p", { class: "note" }, "A state that is hidden or partly masked cannot be replaced.")),
    card("details", "Details", null, facts([
      ["Type", found.type],
      found.version && ["Version", found.version],
      ["Size", count(found.bytes, "byte")],
      found.writtenAt && ["Written", fullTime(found.writtenAt)],
      ["Alarm", found.alarm ? fullTime(found.alarm) : "None"],
      ["Instance", found.active ? childLink(`@entity/${found.type}/${found.id}`) : found.active === false ? "None" : "Unknown, because its member does not respond"],
    ]))),
  found.lastError && card("last-error", "Last error", null, code(errorText(found.lastError), "Last error"),
    h("p", { class: "note" }, "An error remains on record after its cause has been fixed.")),
];

const MAX_MESSAGES = 20;

/** The page also works while the messages are unavailable. A message that fails during these requests is listed once. */
const loadMessages = async (hub, id, summary) => (await summary).messages
  && Promise.all(["pending", "dead", "compensated"].map((state) => read(hub, "messages", { id, state, limit: MAX_MESSAGES })))
    .then((pages) => ({ found: [...new Map(pages.flatMap((page) => page.messages ?? []).map((message) => [message.id, message])).values()] }),
      (error) => ({ found: [], problem: error.message }));

const messagesCard = (context, { found, problem }) => card("entity-messages", "Waiting and failed messages", null,
  found.length > 0 ? messageRows(context, found) : empty(problem ?? "No messages were found."),
  h("p", { class: "note" }, `Up to ${MAX_MESSAGES} messages are listed for each state.`));

export const entity = {
  title: ({ id }) => id,

  tab: "entities",

  async load(hub, { type, id }, earlier, summary) {
    const key = `@entity/${type}/${id}`;
    const [stored, messages, { moves = [], rangeMove, unresponsive = [] }, progress] = await Promise.all([
      read(hub, "entity", { type, id }).then((found) => ({ found }), (error) => (error.status === 404 ? { missing: true } : Promise.reject(error))),
      loadMessages(hub, key, summary),
      read(hub, "moves", { id: key, limit: 1 }),
      loadProgress(hub, key),
    ]);
    return { ...stored, messages, moves: rangeMove ? [rangeMove] : moves, movesUnknown: unresponsive.length > 0, progress };
  },

  render: (context, { found, missing, messages, moves, movesUnknown, progress } = {}) => [
    h("a", { class: "back", href: backTo("entities", { type: context.params.type }) }, "← Entities"),
    h("div", { class: "title" }, heading(h("span", { class: "id" }, context.params.id)),
      found && status(found),
      (found || missing) && h("div", { class: "buttons" },
        found && [replaceState(context, found), deleteEntity(context, found)], eraseEntity(context, context.params))),
    progressCard(progress),
    found && details(found),
    missing && card("missing", "Not found", null, empty("This entity is neither stored nor active.")),
    messages && messagesCard(context, messages),
    found && card("last-move", "Last move", null, moveList(context.summary, moves, movesUnknown ? "Unknown, because the entity's member does not respond." : "No move is on record.")),
  ],
};
