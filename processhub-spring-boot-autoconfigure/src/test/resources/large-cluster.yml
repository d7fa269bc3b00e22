# A three-member application whose join addresses are not available in tests.
processhub:
  partition-tolerance: {strategy: majority-quorum, majority-quorum: {initial-cluster-size: 3}}
  cluster:
    name: large
    bind-address: 10.255.0.1
    join: {members: ['10.255.0.1:5701', '10.255.0.2:5701', '10.255.0.3:5701'], min-members: 3}
