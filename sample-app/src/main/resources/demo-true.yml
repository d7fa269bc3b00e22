# Demo monitors, which the first member starts. A self: URL refers to whichever member currently runs the monitor, so it
# still works after the monitor has moved.
processhub:
  children:
    - {id: demo-ok, type: uptime-monitor, args: {url: "self:/demo/ok", interval: 2s}, tags: [demo]}
    - {id: demo-slow, type: uptime-monitor, args: {url: "self:/demo/slow", interval: 5s}, tags: [demo]}
    - {id: demo-flaky, type: uptime-monitor, args: {url: "self:/demo/flaky", interval: 3s}, tags: [demo]}
    - {id: demo-down, type: uptime-monitor, args: {url: "self:/demo/no-such-path", interval: 10s}, tags: [demo]}

sample:
  summary-cron: "0 * * * * *"       # one member logs a summary every minute; see MonitorSummary
