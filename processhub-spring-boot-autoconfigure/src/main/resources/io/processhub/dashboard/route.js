import { query } from "./api.js";

/** Keeps the view and its parameters in the URL's fragment, as in `#/child?hub=default&id=EUR%2FUSD`. */

export function currentRoute() {
  const [, view, parameters] = location.hash.match(/^#\/(\w*)\??(.*)$/) ?? [];
  return { view: view || "overview", params: Object.fromEntries(new URLSearchParams(parameters)) };
}

/** The parameters with which each view was last shown. */
const visited = new Map();

export const remember = ({ view, params }) => visited.set(view, params);

/** Return the link back to a list, with its last filters and page if they agree with the given parameters. */
export function backTo(view, params = {}) {
  const last = visited.get(view);
  const fits = last && last.hub === currentRoute().params.hub && Object.keys(params).every((name) => !last[name] || last[name] === params[name]);
  return href(view, { ...(fits && last), ...params });
}

/** Return the link to a view of the current hub. */
export function href(view, params = {}) {
  const parameters = query({ hub: currentRoute().params.hub, ...params });
  return `#/${view}${parameters && `?${parameters}`}`;
}
