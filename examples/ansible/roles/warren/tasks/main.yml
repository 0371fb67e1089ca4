- name: Make sure that a host cannot override its variables
  ansible.builtin.assert:
    that: not lookup('ansible.builtin.config', 'INJECT_FACTS_AS_VARS')
    fail_msg: >-
      Set `inject_facts_as_vars = false` under [defaults] in ansible.cfg.
      Otherwise a hacked worker could have itself invited as an admin.
    quiet: true

# Ansible does not recognise the password prompt of sudo-rs, which is Ubuntu's `sudo` since 25.10.
- name: Look for the original sudo
  ansible.builtin.stat:
    path: /usr/bin/sudo.ws
    get_checksum: false
  vars:
    ansible_become: false
  register: warren_sudo

- name: Use the original sudo unless another program is configured
  ansible.builtin.set_fact:
    ansible_sudo_exe: sudo.ws
  when:
    - warren_sudo.stat.exists
    - ansible_become_exe is undefined and ansible_sudo_exe is undefined
    - not lookup('ansible.builtin.config', 'DEFAULT_BECOME_EXE')

- name: Look for Warren
  ansible.builtin.stat:
    path: /usr/bin/warren
  register: warren_program

- name: Install Warren
  when: not warren_program.stat.exists
  block:
    - name: Download the installer
      ansible.builtin.get_url:
        url: "{{ warren_release_url }}/install.sh"
        dest: /run/warren-install.sh
        mode: "0600"

    - name: Run the installer
      ansible.builtin.command: sh /run/warren-install.sh
      changed_when: true

- name: Skip a host without Warren in check mode
  ansible.builtin.meta: end_host
  when: ansible_check_mode and not warren_program.stat.exists

- name: Check and write the settings
  ansible.builtin.copy:
    content: "{{ warren_settings }}"
    dest: /etc/warren/agent.conf
    mode: "0600"
    validate: warren config check %s
  diff: false # the setting `proxy` may contain a password
  when: warren_settings | length > 0
  notify: Restart the agent

- name: Apply the settings before joining
  ansible.builtin.meta: flush_handlers

- name: Start the agent
  ansible.builtin.systemd:
    name: warren
    state: started

- name: Form the cluster
  ansible.builtin.import_tasks: cluster.yml

- name: Create the Docker network
  ansible.builtin.command: warren docker enable --json
  register: warren_network
  changed_when: warren_network.rc == 0 and (warren_network.stdout | from_json).changed | default(false) == true
  when: warren_docker | bool
