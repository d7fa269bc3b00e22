import { svg } from "./dom.js";
import { STATES, children, color, count, letter, number } from "./widgets.js";

/** Draws the ring: an arc for each member, sized by its weight, with a dot for each replica or a count if there are too many. */

const RADIUS = 176;
const OUTER = 152;
const INNER = 76;
const GAP = 0.06;
const MAX_UNHELD = 30;

const point = (angle, radius) => ({ x: +(radius * Math.cos(angle)).toFixed(1), y: +(radius * Math.sin(angle)).toFixed(1) });

/** Divide the circle among the members, starting at the top with the oldest. */
function sectors(members) {
  const sum = members.reduce((total, member) => total + member.weight, 0);
  let next = -Math.PI / 2;
  return members.map((member) => {
    const begin = next;
    next += (2 * Math.PI * member.weight) / sum;
    const gap = members.length > 1 ? Math.min(GAP, (next - begin) / 2) : 0;
    return { member, begin: begin + gap / 2, end: next - gap / 2 };
  });
}

function arc({ member, begin, end }, counted) {
  const [from, middle, to] = [begin, (begin + end) / 2, end].map((angle) => point(angle, RADIUS));
  const inside = point((begin + end) / 2, 120);
  const half = `A${RADIUS} ${RADIUS} 0 0 1`;
  return svg("g", { key: member.id, class: `${color(member.id)} ${member.status}` },
    svg("title", {}, `${member.name}: ${children(member.active)}`),
    svg("path", { class: "arc", d: `M${from.x} ${from.y}${half} ${middle.x} ${middle.y}${half} ${to.x} ${to.y}` }),
    svg("circle", { class: "knob", cx: middle.x, cy: middle.y, r: 16 }),
    svg("text", { class: "letter", ...middle }, letter(member.id)),
    counted && end - begin > 0.6 && svg("text", { class: "part", ...inside }, number(member.active)));
}

/** Return positions for the dots of a sector, in concentric rows and as far apart as possible. */
function places(wanted, begin, end) {
  for (let step = 26; ; step -= 0.5) {
    const found = [];
    for (let radius = OUTER; radius >= INNER && found.length < wanted; radius -= step) {
      const angle = step / radius;
      const row = Math.min(wanted - found.length, Math.max(1, Math.floor((end - begin - angle / 2) / angle)));
      const start = (begin + end - (row - 1) * angle) / 2;
      for (let i = 0; i < row; i++) {
        found.push({ ...point(start + i * angle, radius), size: Math.min(7, step * 0.36) });
      }
    }
    if (found.length === wanted || step <= 4) {
      return found;
    }
  }
}

function kind({ state, standby }) {
  const kinds = { RUNNING: standby ? "standby" : "running", STARTING: "running", PAUSED: "paused", PENDING: "pending" };
  return kinds[state] ?? "troubled";
}

function shape(style, size) {
  if (style === "paused") {
    return svg("path", { class: "dot paused", d: [-0.8, 0.2].map((x) => `M${x * size} ${-size}h${0.6 * size}v${2 * size}h${-0.6 * size}z`).join("") });
  }
  return style === "troubled"
    ? svg("rect", { class: "dot troubled", x: -size * 0.9, y: -size * 0.9, width: 1.8 * size, height: 1.8 * size, rx: 1 })
    : svg("circle", { class: `dot ${style}`, r: style === "running" ? size : size * 0.8 });
}

/** The key lets a dot keep its element when its child moves, so that a CSS transition animates the move. */
const dot = (replica, { x, y, size }) => svg("g",
  { key: `${replica.standby && replica.member} ${replica.id}`, class: `place ${replica.member ? color(replica.member) : ""}`, style: `transform: translate(${x}px, ${y}px)` },
  svg("title", {}, `${replica.id}: ${STATES[replica.state][0]}${replica.standby ? " (standby)" : ""}`),
  shape(kind(replica), size));

function dots(replicas, all) {
  const positions = new Map();
  all.forEach(({ member, begin, end }) => {
    const held = replicas.filter((replica) => replica.member === member.id);
    places(held.length, begin, end).forEach((place, i) => positions.set(held[i], place));
  });
  replicas.filter((replica) => !replica.member).slice(0, MAX_UNHELD).forEach((replica, i) =>
    positions.set(replica, { ...point((i * 2 * Math.PI) / MAX_UNHELD - Math.PI / 2, 58), size: 5 }));
  return replicas.filter((replica) => positions.has(replica)).map((replica) => dot(replica, positions.get(replica)));
}

export function ring(summary) {
  const all = sectors(summary.members);
  const counted = summary.dots.length === 0 && summary.children > 0;
  return svg("svg", { id: "ring", viewBox: "-200 -200 400 400", role: "img", "aria-label": `${children(summary.children)} on ${count(all.length, "member")}` },
    svg("g", {}, all.map((sector) => arc(sector, counted))),
    svg("text", { class: "total", y: -6 }, number(summary.children)),
    svg("text", { class: "unit", y: 22 }, summary.children === 1 ? "child" : "children"),
    svg("g", {}, dots(summary.dots, all)));
}

/** Return the symbol and the name of each kind of dot that the ring shows. */
export const legend = (summary) => [...new Set(summary.dots.map(kind))].sort().map((style) =>
  [svg("svg", { viewBox: "-8 -8 16 16", "aria-hidden": true }, shape(style, 6)), style === "troubled" ? (summary.states.UNREACHABLE ? "not running or unknown" : "not running") : style]);
