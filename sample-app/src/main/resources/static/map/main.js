import { confirmDrain, planJoin, planLeave, prepareDialog } from "./actions.js";
import { follow } from "./feed.js";
import { showMembers } from "./members.js";
import { followMonitors } from "./monitors.js";
import { loadMoves } from "./moves.js";
import { members, monitors } from "./names.js";
import { drawRing } from "./ring.js";

/** Entry point of the dashboard. Holds the shared state: the hub's ID and the latest cluster snapshot. */

let hub;
let last;
let seenAt;

const endpoint = () => `actuator/processhub/${hub}`;
const self = () => last?.segments.find((segment) => segment.self);

function status(kind, text) {
  const status = document.getElementById("status");
  status.dataset.kind = kind;
  if (status.textContent !== text) {
    status.textContent = text;
  }
  document.body.classList.toggle("stale", kind !== "fine");
}

function describe(state) {
  const { held, visible, required } = state.quorum;
  if (!state.alive) {
    status("wait", ended(self()));
  } else if (!held) {
    status("bad", `No quorum: this member sees ${visible} of the ${required} required voting members.`
      + " It runs no monitors and rejects start and stop requests. This page may be out of date.");
  } else {
    const connected = state.segments.filter((segment) => segment.status !== "UNSEEN").length;
    const waiting = state.waiting > 0 ? ` (${state.waiting.toLocaleString("en")} pending)` : "";
    status("fine", `${connected === 1 ? "1 member" : `${members(connected)} connected`}, ${monitors(state.monitors)}${waiting}.`
      + (required > 0 ? ` Quorum: ${required} required, ${visible} visible.` : " No quorum is required."));
  }
}

function ended(segment) {
  if (segment?.status !== "DRAINING") {
    return "The hub is not running on this member. It has not started yet or has stopped.";
  }
  const left = segment.active + segment.passive;
  return left > 0
    ? `This member is leaving the hub and has ${monitors(left)} left to hand over.`
    : "This member has left the hub, and its monitors run on the other members. This page is no longer updated.";
}

/** Load the hub's ID and strategies, which do not change while the member runs. */
async function loadOverview() {
  const response = await fetch("actuator/processhub");
  const overview = (await response.json()).hubs[0];
  hub = encodeURIComponent(overview.id);
  const { expectedFailover, strategies } = overview;
  document.getElementById("strategies").textContent = `Hub ${overview.id}: ${Object.values(strategies).join(" · ")}. `
    + expectedFailover.charAt(0).toUpperCase() + expectedFailover.slice(1) + ".";
}

async function onState(state) {
  last = state;
  seenAt = new Date();
  drawRing(state);
  showMembers(state, (segment) => planLeave(endpoint(), segment));
  document.getElementById("drain").disabled = !state.alive;
  describe(state);
  if (!hub) {
    await loadOverview().catch(() => {});
  }
  if (hub) {
    loadMoves(hub);
  }
}

function onLost() {
  const since = seenAt ? ` Last updated at ${seenAt.toLocaleTimeString("en-GB")}.` : "";
  status("wait", `Connection lost. Reconnecting.${since}`);
}

prepareDialog(endpoint);
document.getElementById("plan-join").addEventListener("click", () => planJoin(endpoint()));
document.getElementById("drain").addEventListener("click", () => self() && confirmDrain(self()));
followMonitors();
follow("map/events", onState, onLost);
