---
name: Publish the manual

"on":
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: pages

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - name: Check out the repository
        uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Install Python
        uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - name: Build the site
        run: make docs
        env:
          QUORUM_CACHE: ${{ runner.temp }}/cache
      - name: Upload it
        uses: actions/upload-pages-artifact@v5
        with:
          path: ${{ runner.temp }}/cache/docsite/build/html

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      id-token: write
      pages: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - name: Publish it on GitHub Pages
        id: pages
        uses: actions/deploy-pages@v5
