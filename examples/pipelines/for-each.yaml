# Converts each tile that the first step finds, two at a time. The last step gets their results in the order of the list.
kind: pipeline
name: tiles
vars:
  dir: /tmp/dkron-tiles
defaults:
  executor_config:
    env: {DIR: "${var:dir}"}
steps:
  - name: find
    run: |
      mkdir -p "$DIR"
      echo 'names=["north","south","east"]' >> "$DKRON_RESULT"
  - name: convert
    for_each: {job: find, key: names}
    tasks: {parallel: 2}
    run: |
      echo converted >> "$DIR/$DKRON_ITEM.png"
      echo "file=$DKRON_ITEM.png" >> "$DKRON_RESULT"
  - name: publish
    run: echo "$DKRON_FROM_${var:PIPELINE}_CONVERT_ITEMS" > "$DIR/index.json"
