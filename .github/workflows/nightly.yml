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
        ["simulation", "library", "postgres-18", "applications", "slow-members", "faults", "faults-quorums", "faults-preset",
        "faults-boot-4.1", "soak", "benchmarks"]
      timeout: 360
