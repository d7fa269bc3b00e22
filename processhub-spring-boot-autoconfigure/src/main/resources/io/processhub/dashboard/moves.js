import { h } from "./dom.js";
import { childLink, children, count, duration, empty, memberLabel, number, relativeTime } from "./widgets.js";

/** Renders a list of moves. An entry is one move of a child, or a batch with `ids` and a `count`. */

const REASONS = { TAKEOVER: "taken over", DRAIN: "drained", PLAN: "moved" };

function names({ ids, count: total, partial }) {
  const more = total - ids.length;
  return h("div", { class: "names" }, ids.map(childLink), more > 0 && h("span", {}, `and ${partial ? "at least " : ""}${number(more)} more`));
}

function describe(move) {
  const standby = move.role === "PASSIVE";
  const how = move.promoted ? "promoted from standby" : standby && move.reason === "TAKEOVER" ? "replaced" : REASONS[move.reason];
  const one = standby ? `Standby ${how}` : how[0].toUpperCase() + how.slice(1);
  const what = move.ids ? `${move.partial ? "At least " : ""}${standby ? count(move.count, "standby") : children(move.count)} ${how}` : one;
  const took = move.tookMillis > 0 && `running after ${move.count > 1 ? "at most " : ""}${duration(move.tookMillis)}`;
  const details = [move.epoch && `epoch ${move.epoch}`, took].filter(Boolean).join(", ");
  return [h("strong", {}, what), details && h("span", { class: "quiet" }, ` · ${details}`)];
}

export function moveList(summary, moves, none) {
  return moves.length === 0 ? empty(none) : h("ol", { class: "moves" }, moves.map((move) => h("li", { key: [move.at, move.from, move.to].join() },
    h("div", { class: "what" }, h("div", {}, describe(move)), move.ids && names(move)),
    h("div", { class: "way" }, memberLabel(summary, move.from), h("span", { class: "quiet", role: "img", "aria-label": "to" }, "→"), memberLabel(summary, move.to)),
    relativeTime(move.at))));
}
