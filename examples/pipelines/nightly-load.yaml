# Loads three tables side by side, and publishes them once all are there.
kind: pipeline
name: nightly
cron: "30 2 * * *"
timezone: Europe/Berlin
overlap_scope: chain
vars:
  dir: /tmp/dkron-nightly
params:
  rows: {type: integer, default: 100, min: 1}
defaults:
  retries: 2
  retry_delay: 5m
  executor_config:
    env: {DIR: "${var:dir}"}
steps:
  - name: prepare
    run: |
      mkdir -p "$DIR/$DKRON_SCHEDULED_DATE"
      echo "folder=$DIR/$DKRON_SCHEDULED_DATE" >> "$DKRON_RESULT"
  - name: load-${var:table}
    repeat:
      table: [orders, customers, products]
    run: seq "$DKRON_PARAM_ROWS" > "$DKRON_FROM_${var:PIPELINE}_PREPARE_FOLDER/${var:table}.csv"
  - name: publish
    needs: ["load-*"]
    run: cat "$DIR/$DKRON_SCHEDULED_DATE"/*.csv > "$DIR/published.csv"
