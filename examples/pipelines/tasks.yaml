# Runs once for each task: dkron task add orders order-17 --payload '{"item": "lamp"}'
# If a step fails, "dkron task retry orders order-17" continues there, so nobody is charged twice.
kind: pipeline
name: orders
tasks: {parallel: 5, rate: 10/s}
vars:
  dir: /tmp/dkron-orders
defaults:
  executor_config:
    env: {DIR: "${var:dir}"}
steps:
  - name: charge
    run: |
      mkdir -p "$DIR"
      echo "$DKRON_TASK_KEY" >> "$DIR/charged.txt"
  - name: ship # fails until the folder "parcels" exists
    run: cp "$DKRON_PAYLOAD" "$DIR/parcels/$DKRON_TASK_KEY.json"
