# Imports a full export or only the changes. With an empty inbox there is nothing to do today, and the day is done.
kind: pipeline
name: inbox
cron: "0 6 * * mon-fri"
vars:
  dir: /tmp/dkron-inbox
defaults:
  executor_config:
    env: {DIR: "${var:dir}"}
steps:
  - name: check
    run: |
      found=nothing
      if [ -f "$DIR/changes.csv" ]; then found=changes; fi
      if [ -f "$DIR/full.csv" ]; then found=full; fi
      echo "found=$found" >> "$DKRON_RESULT"
  - name: replace
    needs: [{job: check, when: {found: full}}]
    run: mv "$DIR/full.csv" "$DIR/table.csv"
  - name: append
    needs: [{job: check, when: {found: changes}}]
    run: |
      cat "$DIR/changes.csv" >> "$DIR/table.csv"
      rm "$DIR/changes.csv"
  - name: report
    needs: [{job: replace, optional: true}, {job: append, optional: true}]
    run: wc -l < "$DIR/table.csv" > "$DIR/report.txt"
