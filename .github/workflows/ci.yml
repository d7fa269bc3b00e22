name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # .ci/run installs Debian packages, and the fault suite creates network namespaces.
    container:
      image: debian:12
      options: --privileged --init --shm-size=1g
    env:
      LANG: C.UTF-8
    steps:
      - name: Install the tools that the setup steps and the tests assume
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git jq procps unzip
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Install micromamba, with which .ci/run installs MySQL
        uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-reports
          path: |
            **/target/*-reports/
            sample-app/target/members/
