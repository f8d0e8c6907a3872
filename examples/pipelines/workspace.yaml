# The steps of each run share a folder. It is deleted after a success, and kept after a failure, so a repair finds the download.
kind: pipeline
name: census
cron: "0 4 * * *"
workspace: true
on_failure: complain
vars:
  dir: /tmp/dkron-census
defaults:
  executor_config:
    env: {DIR: "${var:dir}"}
steps:
  - name: download
    run: seq 100 > "$DKRON_WORKSPACE/people.csv"
  - name: count
    run: wc -l < "$DKRON_WORKSPACE/people.csv" > "$DKRON_WORKSPACE/count.txt"
  - name: publish # fails until the folder "reports" exists
    run: cp "$DKRON_WORKSPACE/count.txt" "$DIR/reports/"
  - name: complain
    workspace: false
    run: |
      mkdir -p "$DIR"
      echo "failed: $DKRON_FAILED_STEPS" >> "$DIR/failures.txt"
