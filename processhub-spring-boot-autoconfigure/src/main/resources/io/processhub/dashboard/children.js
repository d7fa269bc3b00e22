import { pauseMessages, pauseOrResume, pauseOrResumeAll, restartParked } from "./actions.js";
import { read } from "./api.js";
import { h } from "./dom.js";
import { PAGE_SIZE, filterForm, pager } from "./lists.js";
import { href } from "./route.js";
import {
  STATES, address, childLink, childState, children as countChildren, empty, heading, mainReplica, memberLabel, memberName, memberNames, relativeTime,
  replicaState, statePill, table, tagLinks,
} from "./widgets.js";

/** The searchable list of children. */

const ALL = ["", "All"];

/** The filter uses the address of a member, because its ID changes with every start. */
const memberOptions = ({ members }) => new Map(members.map((member) => [address(member.id), member.name]));

const isInHub = ({ members }, member) => members.some(({ id }) => [id, address(id)].includes(member));

const filters = (context) => filterForm(context, (input, select) => [
  input("search", "ID", "Any part of the ID"),
  select("type", "Type", [ALL, ...context.summary.types.map((type) => [type, type])]),
  input("tag", "Tag", "Exact tag"),
  select("state", "State", [ALL, ...Object.entries(STATES).map(([state, [label]]) => [state, label]), ["FAILING", "Failing repeatedly"]]),
  select("member", "Member", [ALL, ...memberOptions(context.summary)]),
  (context.params.role || context.summary.members.some(({ standby }) => standby > 0))
    && select("role", "Replica", [["", "Any"], ["active", "Active"], ["standby", "Standby"]]),
]);

const errorLine = (error) => error && h("code", { class: "error", title: error }, error);

/** The filters can also match these replicas, so each shows its member, and its state unless it is running. */
const otherReplicas = (summary, child) => child.replicas.filter((replica) => replica !== mainReplica(child)).map((replica) =>
  h("small", {}, `${replica.role === "ACTIVE" ? "Also" : "Standby"} on ${memberName(summary, replica.member)} `,
    replicaState(summary, replica) !== "RUNNING" && statePill(replicaState(summary, replica))));

function rows(context, found) {
  const { summary } = context;
  return table([
    ["ID", (child) => [childLink(child.id), errorLine(mainReplica(child)?.error ?? child.recentFailure?.error)], "lead wide"],
    ["State", (child) => [statePill(childState(summary, child)), child.recentFailure && h("small", { class: "failed" }, "Failed ", relativeTime(child.recentFailure.at))]],
    ["Type", (child) => h("span", { class: "clip", title: child.type }, child.type)],
    ["Member", (child) => mainReplica(child) && [memberLabel(summary, mainReplica(child).member), otherReplicas(summary, child)]],
    ["Tags", (child) => tagLinks(child.tags)],
    context.mayAct && ["Actions", (child) => pauseOrResume(context, child.id, childState(summary, child) === "PAUSED"), "actions"],
  ], found, (child) => child.id);
}

const missingEntities = ({ summary }, { unresponsive = [] }) => unresponsive.length > 0
  && h("p", { key: "missing", id: "missing", class: "note" }, `The list lacks the active entities of ${memberNames(summary, unresponsive)}, which did not respond.`);

function nothingFound({ params }, { memberLeft }) {
  if (memberLeft) {
    return empty("This member is not in the hub.");
  }
  return empty("No children match. ", params.search && h("a", { href: href("child", { id: params.search }) }, "Check whether a child with this exact ID has ended."));
}

/** Entities cannot be paused, but their messages can. */
function pauseAll(context) {
  const { params, summary } = context;
  const field = ["tag", "type"].find((name) => params[name]);
  return field === "type" && summary.entityTypes.includes(params.type) ? summary.messages && pauseMessages(context, { type: params.type })
    : field && pauseOrResumeAll(context, field, params[field]);
}

export const children = {
  title: () => "Children",

  async load(hub, { search, type, tag, state, member, role, after }, earlier, summary) {
    return member && !isInHub(await summary, member) ? { memberLeft: true }
      : read(hub, "children", { search, type, tag, state, member, role, after, limit: PAGE_SIZE })
        .catch((error) => (error.memberLeft ? { memberLeft: true } : Promise.reject(error)));
  },

  render(context, page) {
    return [
      h("div", { class: "title" }, heading("Children"),
        h("div", { class: "buttons" }, context.summary.states.FAILED > 0 && restartParked(context, context.params),
          pauseAll(context))),
      h("section", { id: "children", class: "card", "aria-label": "Children" },
        filters(context),
        page && (page.children?.length > 0 ? rows(context, page.children) : nothingFound(context, page)),
        page && missingEntities(context, page),
        pager(context, page, countChildren(page?.children?.length ?? 0))),
    ];
  },
};
