# Read by ./manual, which copies the pages to MANUAL_PAGES.
site_name: Dkron
site_description: Manual of Dkron in Java, a distributed job scheduler
docs_dir: !ENV MANUAL_PAGES
use_directory_urls: false # so that the paths of pictures in HTML stay right

theme:
  name: material
  font: false # the site loads nothing from other hosts
  icon:
    logo: material/calendar-clock
  features: [content.code.copy, navigation.footer, navigation.tabs, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
    - media: "(prefers-color-scheme: dark)"
      scheme: slate

extra_css: [docs/manual.css]

markdown_extensions:
  - tables
  - sane_lists
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      toc_depth: 3
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # the anchors that GitHub makes

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

nav:
  - Start:
      - Introduction: README.md
      - Tutorial: docs/tutorial.md
      - Concepts: docs/concepts.md
      - The life of a run: docs/life-of-a-run.md
      - Comparison: docs/comparison.md
      - Moving from cron: docs/crontab.md
      - Moving from CronJobs: docs/cronjobs.md
      - Migrating from Dkron: docs/migrating.md
  - Guides:
      - Jobs:
          - Defining a job: docs/jobs.md
          - Schedules: docs/schedules.md
          - Calendars: docs/calendars.md
          - Parameters and results: docs/parameters.md
          - Output: docs/output.md
          - Why a job did not run: docs/explain.md
      - What a job runs:
          - Commands: docs/shell.md
          - HTTP requests: docs/http.md
          - gRPC calls: docs/grpc.md
          - Containers: docs/containers.md
          - Kubernetes Jobs: docs/kubernetes.md
          - Message brokers: docs/brokers.md
          - Plug-ins: docs/plugins.md
      - Starting and ordering runs:
          - Build a pipeline: docs/pipelines.md
          - Pipeline files: docs/pipeline-files.md
          - Pass files between steps: docs/workspaces.md
          - Branches and deadlines: docs/branches.md
          - A step for each item: docs/items.md
          - Join independent schedules: docs/joins.md
          - Fix a failed day: docs/repairs.md
          - Backfills: docs/backfills.md
          - Tasks: docs/tasks.md
          - Webhooks: docs/webhooks.md
          - Queues and pools: docs/queues.md
          - Placement: docs/placement.md
      - Watching jobs:
          - Dashboard: docs/dashboard.md
          - Notifications: docs/notifications.md
          - Alerts and reports: docs/alerts.md
  - Applications:
      - Java: docs/java.md
      - Spring Boot: docs/spring.md
      - Jakarta EE and Quarkus: docs/cdi.md
      - From ShedLock, Quartz or JobRunr: docs/java-migration.md
      - Python: docs/python.md
      - Django: docs/django.md
      - Node.js: docs/node.md
      - Workers in any language: docs/workers.md
      - A minimal worker: examples/python/README.md
      - Generated API clients: docs/clients.md
  - Operations:
      - Production checklist: docs/production.md
      - Installation: docs/install.md
      - Linux, macOS and Windows: docs/platforms.md
      - Running a node: docs/operations.md
      - Clustering: docs/clustering.md
      - When a machine fails: docs/machine-failures.md
      - Upgrading: docs/upgrading.md
      - Maintenance: docs/maintenance.md
      - Monitoring: docs/monitoring.md
      - Start-up and memory: docs/start-up.md
      - Security:
          - Trust model: SECURITY.md
          - Access: docs/access.md
          - OpenID Connect: docs/oidc.md
          - Shared limits and quarantine: docs/isolation.md
      - Stores:
          - Choosing a store: docs/stores.md
          - Embedded: docs/store.md
          - PostgreSQL: docs/stores/postgres.md
          - etcd: docs/stores/etcd.md
          - Consul: docs/stores/consul.md
          - ZooKeeper: docs/stores/zookeeper.md
          - Redis: docs/stores/redis.md
          - DynamoDB: docs/stores/dynamodb.md
  - Reference:
      - Job fields: docs/job-fields.md
      - Configuration: docs/configuration.md
      - Command line: docs/cli.md
      - REST API: docs/api.md
      - Exact rules:
          - Jobs: docs/reference/jobs.md
          - Runs and executions: docs/reference/runs.md
          - Queues and pools: docs/reference/queues.md
          - Tasks: docs/reference/tasks.md
          - The outbox: docs/reference/outbox.md
          - Pipelines: docs/reference/pipelines.md
          - Verdicts and repairs: docs/reference/repairs.md
          - Backfills: docs/reference/backfills.md
          - Alerts and reports: docs/reference/alerts.md
          - Access: docs/reference/access.md
      - Reliability: docs/reliability.md
      - Benchmarks: docs/benchmarks.md
      - Changelog: CHANGELOG.md
  - Development:
      - Contributing: CONTRIBUTING.md
      - Building and testing: docs/development.md
      - Architecture: docs/architecture.md
      - Design decisions: docs/design-decisions.md
      - Internals:
          - Protocol rules: docs/internals/protocol.md
          - Raft: docs/internals/raft.md
          - Store internals: docs/internals/stores.md
          - The server process: docs/internals/runtime.md
          - Fault tests: docs/internals/fault-tests.md
          - Detailed benchmarks: docs/internals/benchmarks.md
