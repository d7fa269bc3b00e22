import { query } from "./api.js";

/** Keeps the view and its parameters in the URL's fragment, as in `#/child?hub=default&id=EUR%2FUSD`. */

export function currentRoute() {
  const [, view, parameters] = location.hash.match(/^#\/(\w*)\??(.*)$/) ?? [];
  return { view: view || "overview", params: Object.fromEntries(new URLSearchParams(parameters)) };
}

/** Return the link to a view of the current hub. */
export function href(view, params = {}) {
  const parameters = query({ hub: currentRoute().params.hub, ...params });
  return `#/${view}${parameters && `?${parameters}`}`;
}
