---
# All hosts of a wave, which `wave_hosts` lists, run this after their visits.
[]
