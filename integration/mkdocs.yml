# The manual. Build it with .ci/manual; the pages also read as plain Markdown.
site_name: Arrowraft
site_description: Transactions and Spark analytics on one copy of the data
docs_dir: docs
site_dir: target/site
# Pages are files, so the built site also opens from a local directory.
use_directory_urls: false

theme:
  name: material
  font: false
  icon:
    logo: material/database-arrow-right
  features:
    - navigation.tabs
    - navigation.footer
    - navigation.top
    - search.highlight
    - content.code.copy
  palette:
    primary: blue grey
    accent: deep orange

extra_css:
  - stylesheets/manual.css

markdown_extensions:
  - tables
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify
        kwds:
          case: lower

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

not_in_nav: |
  /project/decisions/0*.md

nav:
  - Home: index.md
  - Getting started:
      - Install: getting-started/install.md
      - Quickstart: getting-started/quickstart.md
      - First table from PySpark: getting-started/pyspark.md
      - First transaction from Java: getting-started/java.md
  - Concepts:
      - Architecture: concepts/architecture.md
      - Regions and Raft: concepts/regions.md
      - Transactions and isolation: concepts/transactions.md
      - Timestamps, time travel and GC: concepts/timestamps.md
      - Column chunks: concepts/column-chunks.md
      - Glossary: concepts/glossary.md
  - SQL:
      - Overview: sql/index.md
      - Connect: sql/connect.md
      - Tables and indexes: sql/ddl.md
      - Collations: sql/collations.md
      - Queries: sql/queries.md
      - Writes: sql/writes.md
      - Transactions: sql/transactions.md
      - Locking: sql/locking.md
      - Variables and session locks: sql/sessions.md
      - Performance: sql/performance.md
      - Slow statements and lock waits: sql/monitoring.md
      - EXPLAIN ANALYZE: sql/explain-analyze.md
      - Differences from MySQL: sql/mysql-differences.md
      - SQL shell: sql/shell.md
      - SQL from Python: sql/python.md
      - Import and export: sql/import-export.md
      - Users and grants: sql/users.md
      - Run SQL servers: sql/server.md
  - Spark:
      - Configuration: spark/configuration.md
      - DDL: spark/ddl.md
      - Data types: spark/types.md
      - Tables from MySQL: spark/mysql-tables.md
      - Queries and pushdown: spark/queries.md
      - Writes: spark/writes.md
      - Streaming and change feeds: spark/streaming.md
      - Declarative pipelines: spark/pipelines.md
      - Procedures: spark/procedures.md
      - dbt: spark/dbt.md
      - Tuning: spark/tuning.md
      - Comet: spark/comet.md
  - Clients:
      - Java: clients/java.md
      - Locking and isolation in Java: clients/java-locking.md
      - Go, Rust and Python: clients/tikv-clients.md
      - Embedded cluster for tests: clients/embedded.md
      - TiKV compatibility: clients/compatibility.md
  - Operations:
      - Deploy: operations/deploy.md
      - Run in containers: operations/containers.md
      - Deploy on Kubernetes: operations/kubernetes.md
      - Run in three zones: operations/zones.md
      - Size a cluster: operations/sizing.md
      - Place leaders in zones: operations/placement.md
      - Configure: operations/configuration.md
      - Secure: operations/security.md
      - Encrypt data at rest: operations/encryption.md
      - Enforce grants: operations/grants.md
      - Audit log: operations/audit-log.md
      - Replicate from MySQL: operations/replicate.md
      - Back up and restore: operations/backup.md
      - Point-in-time restore: operations/point-in-time-restore.md
      - Serve a binlog: operations/binlog.md
      - Use the dashboard: operations/dashboard.md
      - Monitor: operations/monitoring.md
      - Find and cancel queries: operations/queries.md
      - Partitions and failover: operations/partitions.md
      - Upgrade: operations/upgrade.md
      - Add, remove and replace nodes: operations/nodes.md
      - Recover from lost stores: operations/unsafe-recovery.md
      - Recover from a disaster: operations/recovery.md
      - Data directory: operations/data-directory.md
      - Troubleshoot: operations/troubleshooting.md
      - Bug reports: operations/diagnose.md
  - Reference:
      - Spark options: reference/spark-options.md
      - Java client options: reference/client-options.md
      - Server configuration: reference/configuration.md
      - Command line: reference/cli.md
      - HTTP API: reference/http-api.md
      - Metrics: reference/metrics.md
      - Error conditions: reference/errors.md
      - Functions: reference/functions.md
      - Type mapping: reference/types.md
      - Limits: reference/limits.md
  - Project:
      - Status and limitations: project/status.md
      - Benchmarks: project/benchmarks.md
      - Changelog: project/changelog.md
      - Internals: project/internals.md
      - Correctness rules: correctness.md
      - Testing: project/testing.md
      - Jepsen-style test: project/jepsen.md
      - Decision records: project/decisions/index.md
