site_name: Ashlar
site_description: System-design building blocks for Java

# The pages stay next to their code. The hook adds them to the site, and expands each folder in the navigation.
docs_dir: assets
site_dir: ../../target/site
hooks:
  - repository_pages.py
use_directory_urls: false

validation:
  omitted_files: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  font: false
  icon:
    logo: material/wall
  features: [navigation.tabs, navigation.indexes, navigation.footer, content.code.copy]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: material/weather-night, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: material/weather-sunny, name: Switch to light mode}
extra_css: [site.css]

markdown_extensions:
  - toc:
      permalink: true
      # The same anchors as on GitHub, so that a link works in both places.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format

nav:
  - Home: README.md
  - Libraries:
      - docs/README.md
      - docs/example-tests.md
      - Cache: cache/
      - Resilience: resilience/
      - Load balancing: loadbalancer/
      - docs/stores.md
      - LSM store: storage-lsm/
      - B+tree store: storage-btree/
      - RPC: rpc/
      - Raft: raft/
      - Replicated store: distributed-kv/
      - Capacity planning: capacity/
      - Write-ahead log: support/storage-log/
      - Network: support/network/
      - Coordination: extensions/coordination/
      - Messaging: extensions/messaging/
      - Sharding: extensions/sharding/
      - Spring Boot: extensions/spring-boot/
      - Kafka Streams: extensions/kafka-streams/
      - Logging: extensions/logging/
      - Test kit: support/testkit/
  - Course: docs/course/
  - Examples: examples/
  - Operations:
      - docs/monitoring/
      - docs/metrics.md
      - docs/deployments.md
      - docs/types.md
      - docs/failures.md
      - docs/threads.md
      - docs/security.md
      - docs/compatibility.md
      - docs/stability.md
  - Benchmarks:
      - benchmarks/
      - Results: docs/benchmarks/
  - Project:
      - CONTRIBUTING.md
      - docs/architecture.md
      - docs/testing.md
      - Formats: docs/formats/
      - RELEASING.md
      - SECURITY.md
      - CHANGELOG.md
  - Javadoc: javadoc/index.html
