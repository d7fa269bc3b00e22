import { read } from "./api.js";
import { h } from "./dom.js";
import { address, card, childLink, empty, memberLabel, memberName, number, table } from "./widgets.js";

/** The overview's list of the busiest children, for the hub or for the member in the URL. */

const selectedMember = ({ members }, params) => members.findLast((member) => address(member.id) === params.member);

const isUnreachable = (member) => member.status === "UNREACHABLE";

/** A member that has left is no longer selected, so the list then covers the hub. */
export async function loadBusiest(hub, params, summary) {
  const member = params.member && selectedMember(await summary, params);
  if (!member) {
    const [found, { members }] = await Promise.all([read(hub, "busiest"), summary]);
    return { ...found, unresponsive: [...new Set([...found.unresponsive ?? [], ...members.filter(isUnreachable).map(({ id }) => id)])] };
  }
  const unknown = { unresponsive: [member.id] };
  return isUnreachable(member) ? unknown
    : read(hub, "busiest", { member: member.id }).catch((error) => (error.memberLeft ? unknown : Promise.reject(error)));
}

const rate = (value) => (value > 0 && value < 0.1 ? "< 0.1" : value.toLocaleString("en", { maximumFractionDigits: value < 10 ? 1 : 0 }));

const percent = (share) => (share < 0.01 ? "< 1 %" : `${Math.round(100 * share)} %`);

function memberSelect({ summary, params, setParams }) {
  const selected = selectedMember(summary, params);
  const options = new Map([["", "All members"], ...summary.members.map((member) => [address(member.id), member.name])]);
  return h("select", { id: "busiest-member", "aria-label": "Member of the busiest children", model: selected ? params.member : "",
    onchange: (event) => setParams({ ...params, member: event.target.value }, 0) },
  [...options].map(([value, text]) => h("option", { key: value, value }, text)));
}

const rankingSelect = ({ params, setParams }) => h("select", { id: "busiest-ranking", "aria-label": "Ranking of the busiest children",
  model: params.by === "calls" ? "calls" : "", onchange: (event) => setParams({ ...params, by: event.target.value }, 0) },
h("option", { value: "" }, "By time busy"), h("option", { value: "calls" }, "By calls"));

export function busiestCard(context, data) {
  const { summary, params } = context;
  const { busiest = [], mostCalled = [], unresponsive = [] } = data ?? {};
  const ranked = params.by === "calls" ? mostCalled : busiest;
  const silent = unresponsive.map((id) => memberName(summary, id)).join(", ");
  const rows = () => table([
    ["Child", (row) => childLink(row.id), "lead"],
    ["Member", (row) => memberLabel(summary, row.member)],
    ["Time busy", (row) => percent(row.timeShare)],
    ["Calls/s", (row) => rate(row.callsPerSecond)],
    ["Queue", (row) => number(row.queued)],
  ], ranked, (row) => row.id);
  return card("busiest", "Busiest children", h("div", { class: "choices" }, rankingSelect(context), memberSelect(context)),
    data && (ranked.length > 0 ? rows() : unresponsive.length === 0 && empty("No child has handled a call in the last minute.")),
    unresponsive.length > 0 && h("p", { key: "missing", class: "note" },
      ranked.length > 0 ? `The list lacks the children of ${silent}, which did not respond.` : `The busiest children are unknown, because ${silent} did not respond.`),
    h("p", { key: "scope", class: "note" }, "Covers the calls, messages and callbacks of about the last minute. The work of ", h("code", {}, "run"), " is not counted."));
}
