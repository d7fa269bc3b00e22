# Two hubs, each of which requires its own quorum.
processhub:
  primary: feeds
  hubs:
    feeds: {partition-tolerance: {strategy: static-quorum, static-quorum: {quorum-size: 3}}}
    jobs: {partition-tolerance: {strategy: majority-quorum, majority-quorum: {initial-cluster-size: 3}}}
