import { h } from "./dom.js";
import { button } from "./widgets.js";

/** The filters and the pager of a list. Their values live in the URL, so a refresh renders what the user has typed. */

export const PAGE_SIZE = 25;
const TYPING_DELAY = 200;

/** The cursor of the previous page, by the cursor of each page that the user has turned to. */
const previous = new Map();

/** Create the form. `controls` receives the functions that create an input and a select, whose first option is the default. */
export function filterForm({ params, setParams }, controls) {
  const change = (name, delay) => (event) => {
    previous.clear();
    setParams({ ...params, [name]: event.type === "input" ? event.target.value.trim() : event.target.value, after: "" }, delay);
  };
  const input = (name, label, placeholder) => h("label", { key: name }, label,
    h("input", { id: name, type: "search", autocomplete: "off", spellcheck: "false", maxlength: 512, placeholder, model: params[name], oninput: change(name, TYPING_DELAY) }));
  const select = (name, label, options) => {
    const unlisted = params[name] && !options.some(([value]) => value === params[name]) ? [[params[name], params[name]]] : [];
    return h("label", { key: name }, label, h("select", { id: name, model: params[name] || options[0]?.[0], onchange: change(name, 0) },
      [...options, ...unlisted].map(([value, text]) => h("option", { key: value, value }, text))));
  };
  return h("form", { class: "filters", role: "search", onsubmit: (event) => event.preventDefault() }, controls(input, select));
}

export function pager({ params, setParams }, page, found) {
  const turnTo = (after) => setParams({ ...params, after }, 0);
  return h("div", { class: "pager" }, h("span", { id: "found", class: "quiet", role: "status" },
    page && `${found}${page.next || params.after ? " on this page" : ""}`),
  h("div", { class: "buttons" },
    button("First", () => turnTo(""), { disabled: !params.after }),
    button("Previous", () => turnTo(previous.get(params.after)), { disabled: !previous.has(params.after) }),
    button("Next", () => {
      previous.set(page.next, params.after ?? "");
      turnTo(page.next);
    }, { disabled: !page?.next || page.next === params.after })));
}
