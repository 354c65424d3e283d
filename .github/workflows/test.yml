# Runs both commands of the README and the rest of the tests on a fresh machine, and checks the dependencies.
name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: cargo xtask test
      - name: The servers of the suites spring and proxies
        run: |
          sudo apt-get update
          sudo apt-get install --yes --no-install-recommends default-jdk-headless libspring-web-servlet-java \
            libjackson2-databind-java libtomcat9-java nginx-light caddy
      - run: cargo xtask test --rest

  dependencies:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - name: Advisories, licences and sources, by deny.toml
        uses: EmbarkStudios/cargo-deny-action@v2
        with:
          arguments: --workspace

  demo:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - name: The demo serves the page and stops on SIGINT
        run: |
          setsid cargo xtask demo > demo.log 2>&1 &
          demo=$!
          for _ in $(seq 300); do
            curl -fsS http://localhost:5173/ > page.html && break
            sleep 5
          done
          grep -q "VCube-Raft" page.html
          curl -fsS http://localhost:8080/api/health
          kill -INT -- "-$demo"
          wait "$demo" || true
          cat demo.log
          ! curl -fsS http://localhost:8080/api/health
