# The inventory group with all hosts of the cluster.
warren_group: warren

# The content of /etc/warren/agent.conf. If it is empty, the file stays as it is.
warren_settings: ""

# Options of `warren init` or `warren join` for this host, such as [--endpoint, 203.0.113.7].
# They apply only when the host becomes a member.
warren_options: []

# Whether to create the Docker network `warren`. Docker must be installed and running.
warren_docker: true
