- name: Connect the hosts with Warren
  hosts: warren
  become: true
  gather_facts: false
  roles: [warren]
