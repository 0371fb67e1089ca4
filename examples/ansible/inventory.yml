warren:
  hosts:
    # The first member in this list invites the other hosts, so they must be able to reach it.
    host-a:
    host-b:
    host-c:
  vars:
    warren_release_url: https://example.com/warren
