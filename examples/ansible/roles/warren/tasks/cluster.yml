- name: Read the status
  ansible.builtin.command: warren status --json
  register: warren_status
  changed_when: false
  check_mode: false

- name: Note whether the host is a member, and in which role
  ansible.builtin.set_fact:
    warren_state: "{{ (warren_status.stdout | from_json).state }}"
    warren_is_worker: "{{ ((warren_status.stdout | from_json).node | default({}, true)).get('worker') is not none }}"
    warren_role: "{{ 'worker' if warren_worker | bool else 'admin' }}"

- name: Make sure that a host with limits is a worker
  ansible.builtin.assert:
    that: >-
      warren_worker | bool
      or not (warren_worker_networks | length > 0 or warren_worker_names | length > 0 or warren_worker_share | bool)
    fail_msg: "{{ inventory_hostname }} has a worker's limits, but would be an admin. Set `warren_worker: true`."
    quiet: true

- name: Make sure that a member has its role
  ansible.builtin.assert:
    that: warren_is_worker | bool == warren_worker | bool
    fail_msg: >-
      {{ inventory_hostname }} is {{ 'a worker' if warren_is_worker | bool else 'an admin' }},
      but warren_worker is {{ warren_worker | bool | lower }}. To change its role, run `warren evict` for it
      on another admin and `warren leave --force` on the host, and then run the playbook again.
    quiet: true
  when: warren_state == 'joined'

- name: Add the hosts that are not members
  when: warren_state != 'joined'
  vars:
    # Hosts that are unreachable or outside --limit have no state.
    checked: "{{ groups[warren_group] | map('extract', hostvars) | selectattr('warren_state', 'defined') | list }}"
    members: "{{ checked | selectattr('warren_state', 'eq', 'joined') | map(attribute='inventory_hostname') | list }}"
    blank: "{{ checked | selectattr('warren_state', 'eq', 'uninitialised') | list }}"
    # The admins that can invite or, without any member, the hosts that can create the cluster.
    admins: >-
      {{ checked | selectattr('warren_role', 'eq', 'admin') | rejectattr('warren_is_worker')
         | selectattr('warren_state', 'eq', 'joined' if members | length > 0 else 'uninitialised')
         | map(attribute='inventory_hostname') | list }}
    issuer: "{{ (admins + groups[warren_group]) | first }}"
    founding: "{{ members | length == 0 and inventory_hostname == issuer }}"
  block:
    - name: Make sure that no second cluster is created
      ansible.builtin.assert:
        that: members | length > 0 or blank | length == groups[warren_group] | length
        fail_msg: >-
          No member has answered, but a host that was not checked may be one.
          Include a running member in --limit, or run the playbook on all hosts at once, without `serial`.
        quiet: true

    - name: Make sure that there is an admin
      ansible.builtin.assert:
        that: admins | length > 0
        fail_msg: >-
          No admin has answered, and a worker can neither create a cluster nor invite a host.
          Include a running host without `warren_worker` in the inventory and in --limit.
        quiet: true

    - name: Create the cluster
      ansible.builtin.command:
        argv: "{{ ['warren', 'init'] + warren_options }}"
      changed_when: true
      when: founding | bool

    # Ansible hides the errors of a task that handles a secret, so a later task shows them.
    - name: Create an invitation
      ansible.builtin.command:
        argv: >-
          {{ ['warren', 'invite', '--ttl', '15m']
             + (['--worker'] if warren_worker | bool else [])
             + (['--network', [warren_worker_networks] | flatten | join(',')] if warren_worker_networks else [])
             + (['--names', [warren_worker_names] | flatten | join(',')] if warren_worker_names else [])
             + (['--share'] if warren_worker_share | bool else [])
             + (['--dial', warren_dial] if warren_dial else []) }}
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
