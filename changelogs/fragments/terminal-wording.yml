---
minor_changes:
  - renew_certificates - the plan lists the certificates that each node gets or, if none is due, the one that expires first.
  - The report of a procedure calls requests without an answer ``failed``, in the table as in the totals. The keys of its result are unchanged.
bugfixes:
  - remove_node - the summary no longer mentions snapshots of etcd when only workers leave.
