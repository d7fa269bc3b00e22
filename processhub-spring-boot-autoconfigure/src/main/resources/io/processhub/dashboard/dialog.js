import { h } from "./dom.js";
import { during, notify } from "./notices.js";
import { button } from "./widgets.js";

/** Asks the user to confirm an action, and makes sure that the question still holds when they do. */

/** The fraction by which a count may change without another question. The counts of a busy hub never stand still. */
const TOLERANCE = 0.1;

const dialog = document.getElementById("dialog");
let answer = () => {};

/** Create a button that ignores the second click of a double click. By then, another row or a dialog may be under the pointer. */
export const actionButton = (label, onclick, attributes) => button(label, (event) => event.detail > 1 || onclick(), attributes);

/** Open the dialog, and return whether the user confirmed. Without a label, the dialog only informs. */
export function ask(title, text, label, ...controls) {
  answer(false);
  const close = (confirmed) => () => {
    dialog.close();
    answer(confirmed);
  };
  dialog.replaceChildren(h("h2", { id: "dialog-title" }, title), h("p", { id: "dialog-text" }, text), ...controls.filter(Boolean),
    h("div", { class: "buttons" },
      actionButton(label ? "Cancel" : "Close", close(false), { id: "cancel", autofocus: !controls.some((control) => control && control.querySelector("select, textarea")) }),
      label && actionButton(label, close(true), { id: "confirm", class: /Stop|Drain|Delete|Discard|Erase/.test(label) ? "danger solid" : "solid" })));
  dialog.showModal();
  return new Promise((resolve) => answer = resolve);
}

// This event arrives late, when the next question may already be open.
dialog.addEventListener("close", () => dialog.open || answer(false));

export const cancelDialog = () => dialog.close();

export const isEditing = () => dialog.open && dialog.querySelector("textarea") !== null;

function isSameOutcome(one, other) {
  const [before, after] = [one, other].map(({ text, outcome = text, label }) => `${label} ${outcome}`.split(/(?<=\s)(\d[\d,]*)(?= [a-z])/));
  const value = (digits) => Number(digits.replaceAll(",", ""));
  return before.length === after.length && before.every((part, i) =>
    (i % 2 === 0 ? part === after[i] : Math.abs(value(after[i]) - value(part)) <= TOLERANCE * value(part)));
}

/**
 * Return whether the user has confirmed what an action would do now. `describe` reads that from the hub, and returns the dialog's `title`,
 * `text`, `label` and `controls`, or nothing if the action needs no confirmation. It runs again after each confirmation, and the question is
 * repeated if its outcome has changed. An `outcome` is compared instead of a text that also has figures that do not matter.
 */
export async function confirm(describe) {
  const view = location.hash;
  const check = () => during("Checking what would happen…", describe);
  try {
    let confirmed;
    for (let question = await check(); question && !(confirmed && isSameOutcome(confirmed, question)); question = await check()) {
      if (location.hash !== view || dialog.open) {
        if (confirmed) {
          notify(`Nothing was changed, because the outcome is no longer the one that you confirmed. ${question.text}`, "bad");
        }
        return false;
      }
      const changed = confirmed && h("p", { class: "notice warn", role: "alert" }, "The outcome has changed since you were asked, so nothing has been done yet.");
      if (!await ask(question.title, question.text, question.label, changed, ...question.controls ?? [])) {
        return false;
      }
      confirmed = question;
    }
    return true;
  } catch (error) {
    notify(`Nothing was changed. ${error.message}`, "bad");
    return false;
  }
}
