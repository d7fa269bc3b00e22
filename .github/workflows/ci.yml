name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  run:
    uses: ./.github/workflows/parts.yml
    with:
      script: run
      parts: '["analysis", "library", "applications", "boot-4.1"]'
      timeout: 60
