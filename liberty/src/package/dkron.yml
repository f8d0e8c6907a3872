# Settings of this node; man dkron-agent lists all. After a change: systemctl restart dkron.

# A server stores jobs and serves API and dashboard. Remove the line on a node that only runs jobs.
server: true
data-dir: /var/lib/dkron

# Jobs choose their nodes by tags.
# tags:
#   role: web

# For a cluster: one key on all nodes (dkron keygen), and the servers. Only servers take bootstrap-expect.
# encrypt: KEY
# retry-join: [dkron1.example.com, dkron2.example.com, dkron3.example.com]
# bootstrap-expect: 3

# Only this machine reaches the API until it has a login and HTTPS. This prints the first token:
#     dkron access init --data-dir /var/lib/dkron
# require-login: true
# http-cert-file: /etc/dkron/api.pem
# http-key-file: /etc/dkron/api.key
# Or, behind a proxy that provides HTTPS:
# allow-plain-http: true
# http-hosts: [dkron.example.com]

# log-format: json
# otel-endpoint: localhost:4317
