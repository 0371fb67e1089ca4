# The inventory group with all hosts of the cluster.
warren_group: warren

# The content of /etc/warren/agent.conf. If it is empty, the file stays as it is.
warren_settings: ""

# Options of `warren init` or `warren join` for this host, such as [--endpoint, 203.0.113.7].
# They apply only when the host becomes a member.
warren_options: []

# Whether this host is a worker, with limited rights, instead of an admin.
warren_worker: false

# A worker's networks (by default `warren`), its container names, and whether it may share labels
# with proxies. They apply only when the host becomes a member, and the networks must exist by then.
warren_worker_networks: []
warren_worker_names: []
warren_worker_share: false

# The address at which the inviting admin connects to this host, if this host cannot reach that admin.
warren_dial: ""

# Whether to create the Docker network `warren`. Docker must be installed and running.
warren_docker: true
