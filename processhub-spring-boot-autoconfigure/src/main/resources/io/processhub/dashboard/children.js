import { pauseOrResume, pauseOrResumeAll, restartParked } from "./actions.js";
import { read } from "./api.js";
import { h } from "./dom.js";
import { PAGE_SIZE, filterForm, pager } from "./lists.js";
import { href } from "./route.js";
import { STATES, childLink, childState, children as countChildren, empty, heading, mainReplica, memberLabel, relativeTime, statePill, table, tagLinks } from "./widgets.js";

/** The searchable list of children. */

const ALL = ["", "All"];

const filters = (context) => filterForm(context, (input, select) => [
  input("search", "ID", "Any part of the ID"),
  select("type", "Type", [ALL, ...context.summary.types.map((type) => [type, type])]),
  input("tag", "Tag", "Exact tag"),
  select("state", "State", [ALL, ...Object.entries(STATES).map(([state, [label]]) => [state, label]), ["FAILING", "Failing repeatedly"]]),
  select("member", "Member", [ALL, ...context.summary.members.map((member) => [member.id, member.name])]),
]);

const errorLine = (error) => error && h("code", { class: "error", title: error }, error);

function rows(context, found) {
  const { summary } = context;
  return table([
    ["ID", (child) => [childLink(child.id), errorLine(mainReplica(child)?.error ?? child.recentFailure?.error)], "lead wide"],
    ["State", (child) => [statePill(childState(summary, child)), child.recentFailure && h("small", { class: "failed" }, "Failed ", relativeTime(child.recentFailure.at))]],
    ["Type", (child) => h("span", { class: "clip", title: child.type }, child.type)],
    ["Member", (child) => mainReplica(child) && [memberLabel(summary, mainReplica(child).member), child.replicas.length > 1 && ` +${child.replicas.length - 1}`]],
    ["Tags", (child) => tagLinks(child.tags)],
    context.mayAct && ["Actions", (child) => pauseOrResume(context, child.id, childState(summary, child) === "PAUSED"), "actions"],
  ], found, (child) => child.id);
}

function nothingFound({ params }) {
  return empty("No children match. ", params.search && h("a", { href: href("child", { id: params.search }) }, "Check whether a child with this exact ID has ended."));
}

export const children = {
  title: () => "Children",

  load: (hub, { search, type, tag, state, member, after }) => read(hub, "children", { search, type, tag, state, member, after, limit: PAGE_SIZE }),

  render(context, page) {
    const field = ["tag", "type"].find((name) => context.params[name]);
    return [
      h("div", { class: "title" }, heading("Children"),
        h("div", { class: "buttons" }, context.summary.states.FAILED > 0 && restartParked(context, context.params),
          field && pauseOrResumeAll(context, field, context.params[field]))),
      h("section", { id: "children", class: "card", "aria-label": "Children" },
        filters(context),
        page && (page.children?.length > 0 ? rows(context, page.children) : nothingFound(context)),
        pager(context, page, countChildren(page?.children?.length ?? 0))),
    ];
  },
};
