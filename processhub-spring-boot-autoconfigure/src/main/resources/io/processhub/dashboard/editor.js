import { WAITING, offer } from "./actions.js";
import { act, read } from "./api.js";
import { ask } from "./dialog.js";
import { h, patch } from "./dom.js";
import { during, notify } from "./notices.js";
import { button, code } from "./widgets.js";

/** The editor of an entity's state. The state stays text, because parsing it would round large numbers. */

/** The user's last text that was not stored, by entity. It lasts until the page is closed. */
const drafts = new Map();

/** The browser names the line and the column of a syntax error. */
function requireJson(text) {
  try {
    JSON.parse(text);
  } catch (error) {
    throw new Error(`The new state is not valid JSON. ${error.message}`);
  }
}

/** After a rejection, the editor reopens with the user's text. The hub itself checks that the state is still the one that the user has seen. */
async function edit(context, { type, id, ...shown }) {
  const key = JSON.stringify([context.hub, type, id]);
  const editor = h("textarea", { id: "new-state", rows: 10, spellcheck: "false", autofocus: true });
  const problem = h("div", { role: "alert" });
  const tools = h("div", {});
  const showProblem = (error) => patch(problem, error && h("p", { class: "notice bad" }, error.message));
  let stored;

  const keepDraft = () => editor.value !== stored.json && drafts.set(key, editor.value);

  function show(entity) {
    editor.value = entity.json ?? "";
    // The editor normalizes line breaks.
    stored = { json: editor.value, revision: entity.revision };
    patch(tools, drafts.has(key) && [h("p", { class: "note" }, "Your earlier text, which was not stored:"), code(drafts.get(key), "Your earlier text")],
      h("div", { class: "buttons" }, drafts.has(key) && button("Use my text", restoreDraft), button("Reload", reload, { "aria-label": "Reload the state" })));
  }

  function restoreDraft() {
    editor.value = drafts.get(key);
    editor.focus();
  }

  async function reload() {
    try {
      const current = await read(context.hub, "entity", { type, id });
      keepDraft();
      show(current);
      showProblem();
    } catch (error) {
      showProblem(error);
    }
  }

  show(shown);
  while (await ask(`Replace the state of ${id}?`, "The new state is validated, and is stored only if the entity has not changed meanwhile.",
    "Replace", problem, h("label", {}, "State as JSON", editor), tools)) {
    try {
      requireJson(editor.value);
      await during(WAITING, () => act(context.hub, "replace-state", { type, id, revision: stored.revision, json: editor.value }));
      drafts.delete(key);
      notify(`Replaced the state of ${id}.`, "good");
      return;
    } catch (error) {
      showProblem(error.status === 409 ? new Error("The state has changed, so it was not replaced. Reload it, and repeat your change. Your text is kept.") : error);
    }
  }
  keepDraft();
}

export const replaceState = (context, entity) => offer(context, "Edit state", `of ${entity.id}`,
  () => edit(context, entity).then(context.refresh), { disabled: !entity.revision });
