---
bugfixes:
  - >-
    An update of apt's index that failed on one host, and was made up for from its cache, ended the run on all other hosts.
  - >-
    A procedure that could not measure what it costs, or lost a client meanwhile, visited one node, or none. It goes on with all of them.
  - >-
    After a killed run, a machine that did not answer kept every procedure from beginning, also one that removes it.
  - >-
    The command O(reboot_command) of the role reboot may return before the machine is down. The drill runs with a --limit that excludes the first control plane.
  - >-
    A host that stops answering ends the run before a cluster is initialised or restored, and before a procedure visits its first node.
