/** Builds elements and updates the page in place. Strings always become text nodes, so user text is never parsed as HTML. */

const HANDLERS = ["onclick", "oninput", "onchange", "onsubmit"];

function build(node, attributes, children) {
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (name === "key" || HANDLERS.includes(name)) {
      node[name] = value;
    } else if (name === "model") {
      node.model = value ?? "";
    } else if (name === "style") {
      node.style.cssText = value; // the Content-Security-Policy forbids the attribute
    } else if (value !== undefined && value !== null && value !== false) {
      node.setAttribute(name, value === true && !name.startsWith("aria-") ? "" : value);
    }
  }
  node.append(...nodes(children));
  if (node.model !== undefined) {
    node.value = node.model;
  }
  return node;
}

const nodes = (children) => children.flat(Infinity)
  .filter((child) => child !== undefined && child !== null && child !== false && child !== "")
  .map((child) => (child instanceof Node ? child : document.createTextNode(child)));

/** Create an HTML element. `key` identifies it among its siblings, and `model` is the value of a form control. */
export const h = (name, attributes, ...children) => build(document.createElement(name), attributes, children);

export const svg = (name, attributes, ...children) =>
  build(document.createElementNS("http://www.w3.org/2000/svg", name), attributes, children);

function byKey(list) {
  const counts = new Map();
  return new Map(list.map((node) => {
    const kind = `${node.nodeName} ${node.key ?? ""}`;
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
    return [`${counts.get(kind)} ${kind}`, node];
  }));
}

/** Make the children of `parent` match the given ones. Existing nodes are reused, which preserves focus, selection and scrolling. */
export function patch(parent, ...children) {
  const wanted = byKey(nodes(children));
  const existing = byKey([...parent.childNodes]);
  existing.forEach((node, key) => wanted.has(key) || node.remove());
  let cursor = parent.firstChild;
  wanted.forEach((next, key) => {
    const node = existing.get(key) ?? next;
    if (node !== next) {
      update(node, next);
    }
    // Moving an element would take its focus, so the nodes before it are moved behind it instead.
    if (node === cursor || node.contains(document.activeElement)) {
      cursor = node.nextSibling;
    } else {
      parent.insertBefore(node, cursor);
    }
  });
}

function update(node, next) {
  if (node.nodeType === Node.TEXT_NODE) {
    if (node.data !== next.data) {
      node.data = next.data;
    }
    return;
  }
  node.getAttributeNames().filter((name) => !next.hasAttribute(name)).forEach((name) => node.removeAttribute(name));
  for (const { name, value } of next.attributes) {
    if (node.getAttribute(name) === value) {
      continue;
    }
    if (name === "style") {
      node.style.cssText = value;
    } else {
      node.setAttribute(name, value);
    }
  }
  HANDLERS.forEach((name) => {
    node[name] = next[name];
  });
  patch(node, [...next.childNodes]);
  // A filter's value is trimmed, which must not remove the space that the user has just typed.
  if (next.model !== undefined && ![node.value, node.value.trim()].includes(next.model)) {
    node.value = next.model;
  }
}
