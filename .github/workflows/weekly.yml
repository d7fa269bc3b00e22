name: Weekly

on:
  schedule:
    - cron: '17 4 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  weekly:
    uses: ./.github/workflows/parts.yml
    with:
      script: weekly
      parts: '["variants", "faults-variants", "postgres-18", "boot-4.1", "benchmarks"]'
      timeout: 240   # a test that hangs must reach its own timeout of two hours, so that it is reported
