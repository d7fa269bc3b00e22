name: Parts

on:
  workflow_call:
    inputs:
      script:
        description: The script in .ci
        required: true
        type: string
      parts:
        description: A JSON array of its parts, each of which becomes a job
        required: true
        type: string
      timeout:
        description: The timeout of each job in minutes
        required: true
        type: number

permissions:
  contents: read

jobs:
  part:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(inputs.parts) }}
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.timeout }}
    # The scripts install Debian packages, and the fault suite creates network namespaces. Only the host's root cgroup can both
    # contain processes and give its children a CPU limit.
    container:
      image: debian:13
      options: --privileged --cgroupns=host --init --shm-size=1g
    env:
      LANG: C.UTF-8
    steps:
      - name: Install the tools that the setup steps and the tests assume
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git jq procps unzip
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Let Git read the checkout, which belongs to the runner's user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - name: Install micromamba, with which the scripts install programs that Debian lacks
        uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/${{ inputs.script }} ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports-${{ matrix.part }}
          path: |
            **/target/*-reports/
            **/target/members/
