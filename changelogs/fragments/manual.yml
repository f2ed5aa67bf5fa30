---
minor_changes:
  - "``make docs`` builds one site with search from the manual and the reference of roles, modules and filters."
  - The manual is shorter and arranged by task. It has a production checklist and a page for emergencies.
