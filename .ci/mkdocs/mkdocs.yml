# The configuration for .ci/site. The navigation comes from the lists in docs/README.md.
site_name: ProcessHub
docs_dir: ../../target/site-pages
site_dir: ../../target/site
use_directory_urls: false
exclude_docs: /api/**/*.md
hooks: [hooks.py]

theme:
  name: material
  font: false    # loads nothing from other hosts
  features: [content.code.copy, navigation.footer, search.highlight]
  palette:
    - {media: '(prefers-color-scheme: light)', scheme: default}
    - {media: '(prefers-color-scheme: dark)', scheme: slate}

plugins:
  - search:
      separator: '[\s\-.,:;()/@"]+'    # finds the parts of properties and method calls

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - pymdownx.tasklist
  - sane_lists
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}    # the same anchors as on GitHub

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
