- name: Restart the agent
  ansible.builtin.systemd:
    name: warren
    state: restarted
