import { read } from "./api.js";
import { h } from "./dom.js";
import { address, card, childLink, empty, memberLabel, memberName, number, table } from "./widgets.js";

/** The overview's list of the busiest children, for the hub or for the member in the URL. */

const selectedMember = ({ members }, params) => members.findLast((member) => address(member.id) === params.member);

/** A member that has left is no longer selected, so the list then covers the hub. */
export async function loadBusiest(hub, params, summary) {
  const member = params.member && selectedMember(await summary, params);
  return read(hub, "busiest", { member: member?.id });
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

export function busiestCard(context, data) {
  const { summary } = context;
  const { busiest = [], unresponsive = [] } = data ?? {};
  const rows = () => table([
    ["Child", (row) => childLink(row.id), "lead"],
    ["Member", (row) => memberLabel(summary, row.member)],
    ["Time busy", (row) => percent(row.timeShare)],
    ["Calls/s", (row) => rate(row.callsPerSecond)],
    ["Queue", (row) => number(row.queued)],
  ], busiest, (row) => `${row.member} ${row.id}`);
  return card("busiest", "Busiest children", memberSelect(context),
    data && (busiest.length > 0 ? rows() : unresponsive.length === 0 && empty("No child has handled a call in the last minute.")),
    unresponsive.length > 0 && h("p", { key: "missing", class: "note" },
      `The list lacks the children of ${unresponsive.map((id) => memberName(summary, id)).join(", ")}, which did not respond.`),
    h("p", { key: "scope", class: "note" }, "Covers the calls, messages and callbacks of about the last minute. The work of ", h("code", {}, "run"), " is not counted."));
}
