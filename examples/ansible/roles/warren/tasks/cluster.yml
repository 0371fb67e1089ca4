- name: Read the status
  ansible.builtin.command: warren status --json
  register: warren_status
  changed_when: false
  check_mode: false

- name: Note whether the host is a member
  ansible.builtin.set_fact:
    warren_state: "{{ (warren_status.stdout | from_json).state }}"

- name: Add the hosts that are not members
  when: warren_state != 'joined'
  vars:
    # Hosts that are unreachable or outside --limit have no state.
    checked: "{{ groups[warren_group] | map('extract', hostvars) | selectattr('warren_state', 'defined') | list }}"
    members: "{{ checked | selectattr('warren_state', 'eq', 'joined') | map(attribute='inventory_hostname') | list }}"
    blank: "{{ checked | selectattr('warren_state', 'eq', 'uninitialised') | list }}"
    issuer: "{{ (members + groups[warren_group]) | first }}"
    founding: "{{ members | length == 0 and inventory_hostname == issuer }}"
  block:
    - name: Make sure that no second cluster is created
      ansible.builtin.assert:
        that: members | length > 0 or blank | length == groups[warren_group] | length
        fail_msg: >-
          No member has answered, but a host that was not checked may be one.
          Include a running member in --limit, or run the playbook on all hosts at once, without `serial`.
        quiet: true

    - name: Create the cluster
      ansible.builtin.command:
        argv: "{{ ['warren', 'init'] + warren_options }}"
      changed_when: true
      when: founding | bool

    # Ansible hides the errors of a task that handles a secret, so a later task shows them.
    - name: Create an invitation
      ansible.builtin.command: warren invite --ttl 15m
      delegate_to: "{{ issuer }}"
      register: warren_invitation
      changed_when: true
      failed_when: false
      no_log: true
      when: not founding | bool

    - name: Join the cluster
      ansible.builtin.command:
        argv: "{{ ['warren', 'join', '-'] + warren_options }}"
        stdin: "{{ warren_invitation.stdout }}"
      register: warren_join
      changed_when: true
      failed_when: false
      no_log: true
      when: warren_invitation.rc | default(1) == 0

    - name: Report a failed join
      ansible.builtin.fail:
        msg: "{{ warren_join.stderr | default(warren_invitation.stderr) }}"
      when: not founding | bool and not ansible_check_mode and warren_join.rc | default(1) != 0
