import { h } from "./dom.js";
import { childLink, children, count, duration, empty, memberLabel, number, pill, relativeTime } from "./widgets.js";

/** Renders a list of moves. An entry is one move of a child, or a batch with `ids` and a `count`. */

const REASONS = { TAKEOVER: "taken over", DRAIN: "drained", PLAN: "moved" };

/** The hub does not record why a standby was promoted while both members remain. */
const PROMOTIONS = { TAKEOVER: "promoted from standby", DRAIN: "for a drain", PLAN: "after a failure or a change of placement" };

function names({ ids, count: total, partial }) {
  const more = total - ids.length;
  return h("div", { class: "names" }, ids.map(childLink), more > 0 && h("span", {}, `and ${partial ? "at least " : ""}${number(more)} more`));
}

/** Only a takeover has a duration. Any other move is timed from its new claim, which omits how long the child had no member. */
function describe(move) {
  const standby = move.role === "PASSIVE";
  const lost = move.reason === "TAKEOVER";
  const how = move.promoted && !lost ? "promoted from standby" : standby && lost ? "replaced" : REASONS[move.reason];
  const one = standby ? `Standby ${how}` : how[0].toUpperCase() + how.slice(1);
  const what = move.ids ? `${move.partial ? "At least " : ""}${standby ? count(move.count, "standby") : children(move.count)} ${how}` : one;
  const took = lost && move.tookMillis > 0 && `running ${move.count > 1 ? "at most " : ""}${duration(move.tookMillis)} after the loss was detected`;
  const details = [move.epoch && `epoch ${move.epoch}`, move.promoted && PROMOTIONS[move.reason], took].filter(Boolean).join(", ");
  return [lost && [pill("Member lost", "bad"), " "], h("strong", {}, what), details && h("span", { class: "quiet" }, ` · ${details}`)];
}

export function moveList(summary, moves, none) {
  return moves.length === 0 ? empty(none) : h("ol", { class: "moves" }, moves.map((move) => h("li", { key: [move.at, move.from, move.to].join() },
    h("div", { class: "what" }, h("div", {}, describe(move)), move.ids && names(move)),
    h("div", { class: "way" }, memberLabel(summary, move.from), h("span", { class: "quiet", role: "img", "aria-label": "to" }, "→"), memberLabel(summary, move.to)),
    relativeTime(move.at))));
}
