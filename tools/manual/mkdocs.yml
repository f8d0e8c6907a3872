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

# Released messages name these paths, so they point to the pages.
not_in_nav: |
  /docs/*.md
  /docs/stores/*.md

nav:
  - Start:
      - Introduction: README.md
      - Tutorial: docs/1-start/tutorial.md
      - Concepts: docs/1-start/concepts.md
      - The life of a run: docs/1-start/life-of-a-run.md
      - Comparison: docs/1-start/comparison.md
      - Moving from cron: docs/1-start/crontab.md
      - Moving from CronJobs: docs/1-start/cronjobs.md
      - Migrating from Dkron: docs/1-start/migrating.md
  - Jobs:
      - Defining a job: docs/2-jobs/jobs.md
      - Schedules: docs/2-jobs/schedules.md
      - Calendars: docs/2-jobs/calendars.md
      - Parameters and results: docs/2-jobs/parameters.md
      - Output: docs/2-jobs/output.md
      - Why a job did not run: docs/2-jobs/explain.md
      - What a job runs:
          - Commands: docs/2-jobs/shell.md
          - HTTP requests: docs/2-jobs/http.md
          - gRPC calls: docs/2-jobs/grpc.md
          - Containers: docs/2-jobs/containers.md
          - Kubernetes Jobs: docs/2-jobs/kubernetes.md
          - Message brokers: docs/2-jobs/brokers.md
          - Plug-ins: docs/2-jobs/plugins.md
      - When and where it starts:
          - Webhooks: docs/2-jobs/webhooks.md
          - Queues and pools: docs/2-jobs/queues.md
          - Placement: docs/2-jobs/placement.md
          - When a machine fails: docs/2-jobs/machine-failures.md
      - Watching jobs:
          - Dashboard: docs/2-jobs/dashboard.md
          - Notifications: docs/2-jobs/notifications.md
          - Alerts and reports: docs/2-jobs/alerts.md
  - Pipelines:
      - Build a pipeline: docs/3-pipelines/pipelines.md
      - Pipeline files: docs/3-pipelines/pipeline-files.md
      - Pass files between steps: docs/3-pipelines/workspaces.md
      - Branches and deadlines: docs/3-pipelines/branches.md
      - A step for each item: docs/3-pipelines/items.md
      - Join independent schedules: docs/3-pipelines/joins.md
      - Fix a failed day: docs/3-pipelines/repairs.md
      - Backfills: docs/3-pipelines/backfills.md
  - Applications:
      - Tasks: docs/4-applications/tasks.md
      - Java: docs/4-applications/java.md
      - Spring Boot: docs/4-applications/spring.md
      - Jakarta EE and Quarkus: docs/4-applications/cdi.md
      - From ShedLock, Quartz or JobRunr: docs/4-applications/java-migration.md
      - Python: docs/4-applications/python.md
      - Django: docs/4-applications/django.md
      - Node.js: docs/4-applications/node.md
      - Workers in any language: docs/4-applications/workers.md
      - A minimal worker: examples/python/README.md
      - Generated API clients: docs/4-applications/clients.md
  - Operations:
      - Production checklist: docs/5-operations/production.md
      - Installation: docs/5-operations/install.md
      - Linux, macOS and Windows: docs/5-operations/platforms.md
      - Running a node: docs/5-operations/operations.md
      - Clustering: docs/5-operations/clustering.md
      - Upgrading: docs/5-operations/upgrading.md
      - Maintenance: docs/5-operations/maintenance.md
      - Monitoring: docs/5-operations/monitoring.md
      - Start-up and memory: docs/5-operations/start-up.md
      - Security:
          - Trust model: SECURITY.md
          - Access: docs/5-operations/access.md
          - OpenID Connect: docs/5-operations/oidc.md
          - Shared limits and quarantine: docs/5-operations/isolation.md
      - Stores:
          - Choosing a store: docs/5-operations/stores/choosing.md
          - Embedded: docs/5-operations/stores/embedded.md
          - PostgreSQL: docs/5-operations/stores/postgres.md
          - etcd: docs/5-operations/stores/etcd.md
          - Consul: docs/5-operations/stores/consul.md
          - ZooKeeper: docs/5-operations/stores/zookeeper.md
          - Redis: docs/5-operations/stores/redis.md
          - DynamoDB: docs/5-operations/stores/dynamodb.md
  - Reference:
      - Job fields: docs/6-reference/job-fields.md
      - Configuration: docs/6-reference/configuration.md
      - Command line: docs/6-reference/cli.md
      - REST API: docs/6-reference/api.md
      - Exact rules:
          - Jobs: docs/6-reference/jobs.md
          - Runs and executions: docs/6-reference/runs.md
          - Queues and pools: docs/6-reference/queues.md
          - Tasks: docs/6-reference/tasks.md
          - The outbox: docs/6-reference/outbox.md
          - Pipelines: docs/6-reference/pipelines.md
          - Verdicts and repairs: docs/6-reference/repairs.md
          - Backfills: docs/6-reference/backfills.md
          - Alerts and reports: docs/6-reference/alerts.md
          - Access: docs/6-reference/access.md
      - Reliability: docs/6-reference/reliability.md
      - Benchmarks: docs/6-reference/benchmarks.md
      - Changelog: CHANGELOG.md
  - Development:
      - Contributing: CONTRIBUTING.md
      - Building and testing: docs/development/building.md
      - Architecture: docs/development/architecture.md
      - Design decisions: docs/development/design-decisions.md
      - Protocol rules: docs/development/protocol.md
      - Raft: docs/development/raft.md
      - Store internals: docs/development/stores.md
      - The server process: docs/development/runtime.md
      - Fault tests: docs/development/fault-tests.md
      - Detailed benchmarks: docs/development/benchmarks.md
