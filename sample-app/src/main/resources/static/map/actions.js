import { letter, monitors, shares } from "./names.js";

/** Sends plan and drain requests to the actuator endpoint, and shows the result or the error. */

const outcome = document.getElementById("outcome");
const dialog = document.getElementById("confirm");
const JOINING_MEMBER = "new-member:5701";

function showMessage(text, kind = "info") {
  outcome.textContent = text;
  outcome.dataset.kind = kind;
}

async function request(url, options) {
  const response = await fetch(url, options);
  const body = await response.json().catch(() => ({}));
  if (response.status === 405) {
    throw new Error("Rejected (405): the endpoint is read-only. Set management.endpoint.processhub.access=unrestricted.");
  }
  if (!response.ok) {
    throw new Error(`${body.title ?? body.error ?? "Request failed"} (${response.status}): ${body.detail ?? "no reason was given"}`);
  }
  return body;
}

async function attempt(action) {
  try {
    await action();
  } catch (problem) {
    showMessage(problem instanceof TypeError ? "Cannot reach this member." : problem.message, "bad");
  }
}

export const planLeave = (hub, segment) => attempt(async () => {
  const plan = await request(`${hub}/plan?limit=1&leave=${encodeURIComponent(segment.id)}`);
  showMessage(`If ${letter(segment.id)} left, ${monitors(plan.moving)} of ${plan.children.toLocaleString("en")} would move`
    + (plan.moving > 0 ? `: ${shares(plan.gains, "to") || "no other member can run them"}.` : "."));
});

export const planJoin = (hub) => attempt(async () => {
  const plan = await request(`${hub}/plan?limit=1&join=${JOINING_MEMBER}`);
  showMessage(`If another member joined, ${monitors(plan.moving)} of ${plan.children.toLocaleString("en")} would move to it`
    + (plan.moving > 0 ? `: ${shares(plan.losses, "from")}.` : "."));
});

const drain = (hub) => attempt(async () => {
  const response = await request(`${hub}/drain`, { method: "POST", headers: { "Content-Type": "application/json" }, body: "{}" });
  showMessage(`This member is handing over ${monitors(response.children)} and leaving the hub.`);
});

/** Ask for confirmation, because a drained member only rejoins after a restart. */
export function confirmDrain(segment) {
  document.getElementById("confirm-text").textContent = `${segment.name} will hand over ${monitors(segment.active)} to the other members`
    + " and leave the hub. The application keeps running, but accepts no monitors until you restart it.";
  dialog.showModal();
}

export function prepareDialog(hub) {
  document.getElementById("cancel").addEventListener("click", () => dialog.close());
  document.getElementById("go").addEventListener("click", () => {
    dialog.close();
    drain(hub());
  });
}
