---
bugfixes:
  - result_file callback - with ansible-core 2.22, the file hides the values that Ansible hides in the terminal, such as those of a vault.
  - Messages that advise ``reconfigure``, and those in a playbook of your own that imports one of the collection, print commands with the run's inventory and options.
