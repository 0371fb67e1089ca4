warren:
  hosts:
    # The first admin in this list invites the other hosts, so they must be able to reach it.
    host-a:
    host-b:
    # A public server, whose only container name in the cluster is `proxy`.
    host-c:
      warren_worker: true
      warren_worker_names: [proxy]
      # If it cannot reach the admin, let the admin connect to it:
      # warren_dial: host-c.example.com
  vars:
    warren_release_url: https://example.com/warren
