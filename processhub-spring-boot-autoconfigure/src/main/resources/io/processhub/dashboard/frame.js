import { h } from "./dom.js";
import { href } from "./route.js";
import { button, clock, memberName, pill, unreachable } from "./widgets.js";

/** Renders what surrounds every view: the top bar, and the banner that reports when the data is not live. */

const TABS = [["overview", "Overview"], ["children", "Children"], ["entities", "Entities"], ["messages", "Messages"], ["schedules", "Schedules"]];

const LOGO = document.querySelector("link[rel=icon]").href;

const hubChoice = (hubs, hub) => (hubs.length === 1 ? h("span", { class: "hub clip", title: `Hub ${hub}` }, hub)
  : h("select", { id: "hub", "aria-label": "Hub", model: hub, onchange: (event) => location.assign(href("overview", { hub: event.target.value })) },
    hubs.map((id) => h("option", { key: id, value: id }, id))));

function status({ summary, stale, failure }) {
  if (stale || failure) {
    return pill("Not live", "bad");
  }
  return summary ? pill("Live", "good", `Served by ${memberName(summary, summary.localMember)}`) : pill("Connecting", "plain");
}

export const bar = (page) => h("div", { class: "inner" },
  h("div", { class: "brand" }, h("img", { src: LOGO, alt: "" }), h("strong", {}, "ProcessHub"), page.session && hubChoice(page.session.hubs, page.hub)),
  h("nav", { "aria-label": "Views" }, TABS.map(([view, label]) => h("a", { href: href(view), "aria-current": view === page.tab && "page" }, label))),
  h("div", { class: "session" },
    page.session?.user && h("span", { key: "user", id: "user", class: "quiet clip" }, page.session.user),
    page.session && !page.session.mayAct && pill("Read-only", "plain", page.session.writable
      ? "The application's security rules reject this user's POST requests" : "Actions require management.endpoint.processhub.access=unrestricted"),
    h("span", { key: "live", id: "live" }, status(page))));

const notice = (tone, title, text, action) => h("div", { class: `notice ${tone}` }, h("div", {}, h("strong", {}, title), h("p", {}, text)), action);

export function banner({ failure, summary, updatedAt, viewError, tab }) {
  if (failure?.kind === "login" || failure?.kind === "forbidden") {
    return notice("bad", failure.kind === "login" ? "Your login has expired" : "Access denied", "Sign in again to see the hub.",
      button("Sign in", () => location.reload()));
  }
  if (failure) {
    return notice("bad", failure.kind === "lost" ? "Connection lost" : "The hub cannot be shown",
      `${failure.message} ${summary ? `The data below is from ${clock(updatedAt)} and may be out of date. ` : ""}This page keeps retrying.`);
  }
  if (summary && !summary.alive) {
    return notice("bad", "The hub is not running on this member",
      "It was drained or stopped, or has not started yet. The data below may be out of date. Open the dashboard of another member.");
  }
  if (summary && !summary.quorum.held) {
    return notice("warn", "This member has no quorum", "What it reports about other members may be out of date.");
  }
  const silent = summary && tab !== "overview" ? unreachable(summary) : [];
  return [
    viewError && notice("bad", viewError.status < 500 ? "The request was rejected" : "The data is unavailable", viewError.message),
    silent.length > 0 && notice("warn", `${silent.map(({ name }) => name).join(", ")} ${silent.length === 1 ? "is" : "are"} unreachable`,
      "The state of the children there is unknown. Their progress, their recent failures and the active entities among them are missing."),
  ];
}
