import { pauseOrResume, pauseOrResumeAll } from "./actions.js";
import { read } from "./api.js";
import { h } from "./dom.js";
import { href } from "./route.js";
import { STATES, button, childLink, childState, children as countChildren, empty, heading, mainReplica, memberLabel, statePill, table, tagLinks } from "./widgets.js";

/** The searchable list of children. The filters live in the URL, so a refresh renders what the user has typed. */

const PAGE_SIZE = 25;
const TYPING_DELAY = 200;

/** The cursor of the previous page, by the cursor of each page that the user has turned to. */
const previous = new Map();

function filters({ params, summary, setParams }) {
  const change = (name, delay) => (event) => {
    previous.clear();
    setParams({ ...params, [name]: event.target.value, after: "" }, delay);
  };
  const input = (name, label, placeholder) => h("label", { key: name }, label,
    h("input", { id: name, type: "search", autocomplete: "off", spellcheck: "false", maxlength: 512, placeholder, model: params[name], oninput: change(name, TYPING_DELAY) }));
  const select = (name, label, options) => {
    const unlisted = params[name] && !options.some(([value]) => value === params[name]) ? [[params[name], params[name]]] : [];
    return h("label", { key: name }, label, h("select", { id: name, model: params[name], onchange: change(name, 0) },
      [["", "All"], ...options, ...unlisted].map(([value, text]) => h("option", { key: value, value }, text))));
  };
  return h("form", { class: "filters", role: "search", onsubmit: (event) => event.preventDefault() },
    input("search", "ID", "Any part of the ID"),
    select("type", "Type", summary.types.map((type) => [type, type])),
    input("tag", "Tag", "Exact tag"),
    select("state", "State", Object.entries(STATES).map(([state, [label]]) => [state, label])),
    select("member", "Member", summary.members.map((member) => [member.id, member.name])));
}

function rows(context, found) {
  const { summary } = context;
  return table([
    ["ID", (child) => [childLink(child.id), mainReplica(child)?.error && h("code", { class: "error", title: mainReplica(child).error }, mainReplica(child).error)], "lead wide"],
    ["State", (child) => statePill(childState(summary, child))],
    ["Type", (child) => h("span", { class: "clip", title: child.type }, child.type)],
    ["Member", (child) => mainReplica(child) && [memberLabel(summary, mainReplica(child).member), child.replicas.length > 1 && ` +${child.replicas.length - 1}`]],
    ["Tags", (child) => tagLinks(child.tags)],
    context.mayAct && ["Actions", (child) => pauseOrResume(context, child.id, childState(summary, child) === "PAUSED"), "actions"],
  ], found, (child) => child.id);
}

function nothingFound({ params }) {
  return empty("No children match. ", params.search && h("a", { href: href("child", { id: params.search }) }, "Check whether a child with this exact ID has ended."));
}

function pager({ params, setParams }, page) {
  const turnTo = (after) => setParams({ ...params, after }, 0);
  return h("div", { class: "pager" }, h("span", { id: "found", class: "quiet", role: "status" },
    page && `${countChildren(page.children?.length ?? 0)}${page.next || params.after ? " on this page" : ""}`),
  h("div", { class: "buttons" },
    button("First", () => turnTo(""), { disabled: !params.after }),
    button("Previous", () => turnTo(previous.get(params.after)), { disabled: !previous.has(params.after) }),
    button("Next", () => {
      previous.set(page.next, params.after ?? "");
      turnTo(page.next);
    }, { disabled: !page?.next || page.next === params.after })));
}

export const children = {
  title: () => "Children",

  load: (hub, { search, type, tag, state, member, after }) => read(hub, "children", { search, type, tag, state, member, after, limit: PAGE_SIZE }),

  render(context, page) {
    const field = ["tag", "type"].find((name) => context.params[name]);
    return [
      h("div", { class: "title" }, heading("Children"),
        field && h("div", { class: "buttons" }, pauseOrResumeAll(context, field, context.params[field]))),
      h("section", { id: "children", class: "card", "aria-label": "Children" },
        filters(context),
        page && (page.children?.length > 0 ? rows(context, page.children) : nothingFound(context)),
        pager(context, page)),
    ];
  },
};
