name: Nightly

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    uses: ./.github/workflows/parts.yml
    with:
      script: long
      parts: >-
        ["simulation", "generated", "cluster", "data", "load", "postgres-18", "applications", "slow-members",
        "faults", "faults-variants", "boot-4.1", "soak", "benchmarks"]
      timeout: 90
