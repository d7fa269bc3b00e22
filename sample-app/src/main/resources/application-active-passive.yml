# Gives each monitor a standby replica on a second member, which takes over if the first member is lost.
# Start all members with --spring.profiles.active=active-passive.
processhub:
  redundancy:
    strategy: replication
    replication:
      factor: 2
      model: active-passive
      signal: active                # notifies a standby when it is promoted
