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
      parts: '["simulation", "generated", "cluster", "data", "load", "applications", "platforms", "slow-members", "faults", "soak"]'
      timeout: 240   # a test that hangs must reach its own timeout of two hours, so that it is reported
