---
minor_changes:
  - >-
    A command in a message has the inventory and the connection and vault options of the run, so it can be pasted. Values that may be secrets are named,
    and not shown. Advice to run ``kubectl`` names the kubeconfig.
  - >-
    The downtime report leaves out figures of zero, tells reads from writes, and explains its marks. After a run without trouble, the callback ``terminal``
    shows only its totals. The keys of the JSON result are unchanged; a script that reads the text has to be adapted.
bugfixes:
  - The callback ``terminal`` shows an error of ``kubectl`` once, and not for each attempt, host and task.
