---
minor_changes:
  - config_files - the option ``run_units`` also starts and enables units.
