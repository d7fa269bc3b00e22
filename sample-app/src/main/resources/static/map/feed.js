/** Subscribes to the event stream of the member that serves this page, and keeps reconnecting if it is lost. */

const IDLE_TIMEOUT = 12_000; // the member sends an update at least every 5 s
const RECONNECT_DELAY = 2_000;

export function follow(url, onState, onLost) {
  let source;
  let watchdog;

  function resetWatchdog() {
    clearTimeout(watchdog);
    watchdog = setTimeout(lost, IDLE_TIMEOUT);
  }

  function lost() {
    clearTimeout(watchdog);
    source.close();
    onLost();
    setTimeout(connect, RECONNECT_DELAY);
  }

  function connect() {
    source = new EventSource(url);
    source.onmessage = (event) => {
      resetWatchdog();
      onState(JSON.parse(event.data));
    };
    source.onerror = lost; // EventSource does not reconnect by itself after every kind of failure
    resetWatchdog();
  }

  connect();
}
