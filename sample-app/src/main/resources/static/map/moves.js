import { badge, letter, monitors } from "./names.js";

/** Renders the recent moves. Moves with the same members and reason that happen close together form one entry. */

const LIMIT = 300;
const GROUP_WINDOW = 3_000;
const NAMED = 3;
const REASONS = { TAKEOVER: "taken over", DRAIN: "drained", PLAN: "moved" };

const list = document.getElementById("moves");
const none = document.getElementById("no-moves");
const announcements = document.getElementById("news");
let newest;

function grouped(moves) {
  const groups = [];
  const open = new Map();
  moves.forEach((move) => {
    const key = [move.from, move.to, move.reason, move.promoted].join();
    const group = open.get(key);
    if (group && Date.parse(group.moves.at(-1).at) - Date.parse(move.at) < GROUP_WINDOW) {
      group.moves.push(move);
    } else {
      open.set(key, { ...move, moves: [move] });
      groups.push(open.get(key));
    }
  });
  return groups;
}

function names(moves) {
  const first = moves.map((move) => move.id).sort().slice(0, NAMED).join(", ");
  return moves.length > NAMED ? `${first} and ${(moves.length - NAMED).toLocaleString("en")} more` : first;
}

function how(group, migration) {
  const took = group.moves.map((move) => move.tookMillis).filter((millis) => millis !== null);
  const what = group.promoted ? "standby promoted" : REASONS[group.reason];
  const by = group.reason === "TAKEOVER" || group.promoted ? "" : ` by ${migration}`;
  return what + by + (took.length > 0 ? `, running after ${took.length > 1 ? "at most " : ""}${Math.max(...took)} ms` : "");
}

function item(group, migration) {
  const item = document.createElement("li");
  const time = item.appendChild(document.createElement("time"));
  time.dateTime = group.at;
  time.textContent = new Date(group.at).toLocaleTimeString("en-GB");
  const way = item.appendChild(document.createElement("span"));
  way.append(badge(group.from), " → ", badge(group.to));
  const what = item.appendChild(document.createElement("span"));
  what.className = "what";
  what.textContent = names(group.moves);
  const detail = what.appendChild(document.createElement("span"));
  detail.className = "how";
  detail.textContent = how(group, migration);
  return item;
}

/** Announce new moves to screen readers, in a single message. */
function announce(groups) {
  const fresh = groups.filter((group) => Date.parse(group.at) > newest);
  if (fresh.length > 0) {
    announcements.textContent = fresh
      .map((group) => `${monitors(group.moves.length)} moved from ${letter(group.from)} to ${letter(group.to)}`).join("; ");
  }
  newest = groups.length > 0 ? Date.parse(groups[0].at) : (newest ?? 0);
}

let loading = false;
let again = false;

/** Load the moves. A call made while a request is in flight triggers one more request afterwards. */
export async function loadMoves(hub) {
  again = loading;
  if (loading) {
    return;
  }
  loading = true;
  try {
    const response = await fetch(`actuator/processhub/${hub}/moves?limit=${LIMIT}`);
    if (response.ok) {
      const page = await response.json();
      const groups = grouped(page.moves);
      list.replaceChildren(...groups.map((group) => item(group, page.migration)));
      none.hidden = groups.length > 0;
      announce(groups);
    }
  } catch {
    // The member is unreachable, which the status banner already shows.
  } finally {
    loading = false;
    if (again) {
      loadMoves(hub);
    }
  }
}
