# Attaches the archives of `cargo xtask package` to the release of a tag.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  package:
    # The program runs wherever the C library is at least as new as that of the machine that built it.
    runs-on: ubuntu-22.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: cargo xtask package --to "$RUNNER_TEMP/packages"
      - name: The archives are whole, and the program has its site and the version of the tag
        working-directory: ${{ runner.temp }}
        run: |
          (cd packages && sha256sum --check SHA256SUMS)
          tar -xzf packages/vcube-web-*.tar.gz --strip-components=1
          ./vcube-web --check --node http://127.0.0.1:8080
          test "$(./vcube-web --version)" = "vcube-web ${GITHUB_REF_NAME#v}"
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: ${{ runner.temp }}/packages

  # A job of its own, so that nothing that the build runs can write to the repository.
  publish:
    needs: package
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: packages
          path: packages
      - run: |
          gh release view "$GITHUB_REF_NAME" > /dev/null || gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes
          gh release upload "$GITHUB_REF_NAME" packages/* --clobber
