# A report that is worthless if it is late. The clean-up has no deadline, and runs whatever happened before it.
kind: pipeline
name: briefing
cron: "0 5 * * *"
chain_timeout: ${var:deadline}
vars:
  deadline: 2h
  seconds: 1
  dir: /tmp/dkron-briefing
defaults:
  executor_config:
    env: {DIR: "${var:dir}"}
steps:
  - name: draft
    run: |
      mkdir -p "$DIR/scratch"
      echo figures > "$DIR/scratch/report.txt"
  - name: charts
    allow_failure: true # the report can go out without them
    run: |
      sleep ${var:seconds}
      echo charts >> "$DIR/scratch/report.txt"
  - name: send
    run: cp "$DIR/scratch/report.txt" "$DIR/sent.txt"
  - name: clean-up
    needs: [{job: send, on: always}]
    run: rm -rf "$DIR/scratch"
