import { unreachable } from "./widgets.js";

/** Sends requests to the endpoint. URLs are relative to the page, so they work under any path prefix. */

const READ_TIMEOUT = 5_000;
const SESSION = "@dashboard/session";

/** The second header keeps Spring Security from showing a password prompt, or returning to this URL after a login. */
const HEADERS = { Accept: "application/json, application/problem+json", "X-Requested-With": "XMLHttpRequest" };

/** Fields whose keys belong to the application. */
const USER_DATA = new Set(["args", "metadata", "labels", "gains", "losses"]);

/**
 * A failed request. Its kind is `lost` (no response), `late` (no response, although the member serves other requests), `login`, `forbidden` or `rejected`.
 * `memberLeft` means that it named a member that is gone.
 */
export class RequestError extends Error {
  constructor(kind, message, status, problem) {
    super(message);
    Object.assign(this, { kind, status, problem });
  }
}

/** Keep integers that a double would round, such as 64-bit IDs in arguments. */
const exact = (key, value, context) =>
  (typeof value === "number" && !Number.isSafeInteger(value) && /^-?\d+$/.test(context?.source) ? BigInt(context.source) : value);

/** Undo a naming strategy that the application has configured for Jackson. */
function camelCase(value) {
  if (Array.isArray(value)) {
    return value.map(camelCase);
  }
  if (value === null || typeof value !== "object") {
    return value;
  }
  return Object.fromEntries(Object.entries(value).map(([key, part]) =>
    [key.replace(/[_-]([a-z])/g, (_, letter) => letter.toUpperCase()), USER_DATA.has(key) ? part : camelCase(part)]));
}

async function send(url, options, timeout) {
  let response;
  let body;
  try {
    response = await fetch(url, { ...options, cache: "no-store", redirect: "manual", signal: timeout && AbortSignal.timeout(timeout) });
    const text = await response.text();
    body = text && /json/.test(response.headers.get("Content-Type")) ? camelCase(JSON.parse(text, exact)) : undefined;
  } catch (error) {
    const timedOut = error.name === "TimeoutError";
    throw Object.assign(new RequestError("lost", timedOut ? `The member did not respond within ${timeout / 1000} s.` : "The member cannot be reached."), { timedOut });
  }
  const { status } = response;
  // Some proxies respond with their login page instead of a redirect.
  if (response.type === "opaqueredirect" || status === 401 || (status === 200 && body === undefined)) {
    throw new RequestError("login", "Your login has expired.", status);
  }
  if (status === 403) {
    throw new RequestError("forbidden", "You do not have permission for this request (403).", status);
  }
  if (!response.ok) {
    throw body?.detail ? new RequestError("rejected", body.detail, status, body)
      : new RequestError("lost", `The request failed with status ${status}.`, status);
  }
  return { body, headers: response.headers };
}

const get = (url) => send(url, { headers: HEADERS }, READ_TIMEOUT);

const post = (url, fields, csrf, timeout) => send(url,
  { method: "POST", headers: { ...HEADERS, ...csrf, "Content-Type": "application/json" }, body: JSON.stringify(fields) }, timeout);

export const query = (parameters) =>
  String(new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== undefined && value !== null && value !== "")));

const path = (hub, part) => `./${encodeURIComponent(hub)}/${part}`;

/** The summary needs neither the database nor a silent member, so it shows whether the member itself is the cause of a timeout. */
async function explainTimeout(error, hub) {
  const summary = await get(path(hub, "summary")).then(({ body }) => body, () => undefined);
  if (!summary) {
    return error;
  }
  const cause = [summary.messages && "its database", unreachable(summary).map(({ name }) => name).join(" or ") || "another member"].filter(Boolean).join(" or for ");
  return new RequestError("late", `The data has not arrived within ${READ_TIMEOUT / 1000} s. The member that serves this page is running, but is waiting for ${cause}.`);
}

/** The endpoint words its rejections for callers of the API. Replace those that the state of the hub explains. */
async function explain(error, hub, { member, leave }) {
  const named = member || leave;
  const summary = error.kind === "rejected" && (error.status === 503 || ([400, 409].includes(error.status) && named))
    && await get(path(hub, "summary")).then(({ body }) => body, () => undefined);
  if (!summary) {
    return error;
  }
  const target = summary.members.find(({ id, status, silentSeconds }) => (status !== "UNREACHABLE" || silentSeconds) && (id === named || id.startsWith(`${named}#`)));
  if (error.status !== 503 && !target) {
    error.memberLeft = true;
    error.message = "The member is no longer in the hub.";
  } else if (error.status === 409 && target.status !== "UP") {
    error.message = `Nothing was changed, because ${target.name} no longer accepts children.`;
  } else if (error.status === 503 && (!summary.alive || !summary.quorum.held)) {
    error.uncertain = true;
    error.message = summary.alive ? "The member that serves this page has no quorum." : "The hub is not running on the member that serves this page.";
  }
  return error;
}

export const read = (hub, part, parameters = {}) => get(`${path(hub, part)}?${query(parameters)}`).then(({ body }) => body,
  async (error) => Promise.reject(await (error.timedOut && part !== "summary" ? explainTimeout(error, hub) : explain(error, hub, parameters))));

/** Whether the application expects the CSRF cookie's value, as Spring Security's `csrf.spa()` does, instead of the masked token. */
let sendCookie = false;

const csrfCookie = () => document.cookie.match(/(?:^|; )XSRF-TOKEN=([^;]+)/)?.[1];

function csrfHeader(headers) {
  const name = headers.get("ProcessHub-Csrf-Header");
  return name ? { [name]: (sendCookie && csrfCookie()) || headers.get("ProcessHub-Csrf-Token") } : {};
}

/** Send a POST request that changes nothing, to find out whether the application's security rules accept it. */
async function mayPost(headers) {
  for (sendCookie of csrfCookie() ? [sendCookie, !sendCookie] : [false]) {
    try {
      await post(SESSION, {}, csrfHeader(headers), READ_TIMEOUT);
      return true;
    } catch (error) {
      if (!(error.status < 500)) {
        throw error;
      }
    }
  }
  return false;
}

/** Return the hubs, the user, and whether actions are permitted. */
export async function openSession() {
  const { body, headers } = await get(SESSION);
  return { ...body, mayAct: body.writable && await mayPost(headers) };
}

/**
 * Perform an action, and wait for as long as the hub works on it. The CSRF token is fetched each time, because a login in another tab
 * replaces it.
 */
export async function act(hub, operation, fields) {
  const { headers } = await get(SESSION);
  try {
    return (await post(path(hub, operation), fields, csrfHeader(headers))).body;
  } catch (error) {
    await explain(error, hub, fields);
    if (error.kind === "rejected" && [404, 504].includes(error.status)) {
      error.message = error.status === 404 ? "Nothing was changed, because the action's target no longer exists." : "The hub has not confirmed the action in time.";
    }
    const uncertain = error.kind === "lost" || error.status === 504 || error.uncertain;
    error.message += uncertain && !fields.dryRun ? " The action may still take effect." : "";
    throw error;
  }
}
