#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin procedure_report, which does the work on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: procedure_report
short_description: Report the effect of a procedure on the cluster's clients
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Attributes what the clients recorded to the maintenance of each node. Prints a table with one row for each node, and the totals.
  - Names each Service that was without a ready endpoint, and gives the figures of the measured URLs.
  - A wave of workers has one row.
  - Reads the host facts C(visit_began) and C(visit_ended), in seconds since the epoch on the controller's clock, and C(visit_failed), the reason for a
    failure. A host without C(visit_began) was not worked on.
  - Runs on the controller and connects to no host.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
attributes:
  check_mode:
    description: Can run in check_mode and return changed status prediction without modifying the target.
    support: full
    details: Prints nothing in check mode, in which nothing was worked on.
options:
  visited:
    description: The hosts that were to be visited, by their names in the inventory.
    type: list
    elements: str
    required: true
  clients:
    description: The hosts that were to measure. One of which nothing is known is warned of.
    type: list
    elements: str
    default: []
  measured:
    description: >-
      The records of the clients, as the role P(quorum.kubeadm.measured#role) registers them.
      Without any, the table has durations alone.
    type: list
    elements: dict
    default: []
"""

EXAMPLES = r"""
- name: Say what it cost
  quorum.kubeadm.procedure_report:
    visited: [cp2, cp3, cp1, w1, w2, w3]
    clients: [w1, w3]
    measured: "{{ measured_records.results }}"
  register: report

- name: Require that no client was affected
  ansible.builtin.assert:
    that: report.cost.total.lost_twice == 0 and report.cost.lost_writes == 0
"""

RETURN = r"""
lines:
  description: The table of the visits, and what was printed about the API, the totals last.
  returned: success
  type: list
  elements: str
application_lines:
  description: What was printed about Services and URLs.
  returned: success
  type: list
  elements: str
  version_added: 0.16.0
msg:
  description: The totals in one line.
  returned: success
  type: str
  sample: >-
    Kubernetes API, from w1 and w3: 4821 reads, 2 failed; 1928 writes, none failed. No acknowledged write was lost.
    Writes paused for at most 0.74 s, and watches for 0.12 s.
cost:
  description: The figures. Durations are seconds, those of the client that saw the worst; counts are those of all clients.
  returned: success
  type: dict
  contains:
    visits:
      description: >-
        Each visit with its C(hosts), how long it C(took), why it C(failed) (empty where it did not), C(requests), how many of them were C(lost) and
        C(lost_twice), the C(slowest), how long C(writes_paused), for how long an acknowledged write was there before a C(watch_stalled) no longer, and
        C(service_requests), C(service_lost) and C(service_lost_twice), the same of a Service.
        Since 0.15.0, what was only late while the control requests or the client were late too is not lost, but C(excused), C(service_excused) or
        C(writes_excused). C(writes_failed) are the other unacknowledged writes, and C(controls) the control requests that succeeded. Of the connections
        that were kept open, C(undrained) were still open when their API server began to stop, and C(kept_closed) were closed before.
        Since 0.16.0, C(interrupted) names the Services and URLs that had an outage during the visit.
        Since 0.25.0, C(lost_writes) are the acknowledged writes that were missing at the end, and C(unmeasured) names what was not measured throughout, which
        may be C(reads), C(writes), C(services) or a URL. C(mark) is the first that applies of C(failed), C(disturbed), C(late), C(unknown) and C(ok).
      type: list
      elements: dict
    total:
      description: The same for the whole procedure. Its C(mark) is the worst of all.
      type: dict
    services:
      description:
        - Whether Services were C(observed) at all, or else the C(problem); whether that was C(complete), or else the C(unobserved) periods; their C(outages);
          and the names of those without a ready endpoint C(from_start), and of those that were C(removed).
        - A period has C(began) and C(ended) in ISO 8601, C(seconds), and C(visit), the hosts that were visited meanwhile. Times follow the controller's clock
          to about two seconds; durations do not depend on that.
        - An outage is a period with its C(service), C(not_ready_seconds), whether it was C(ongoing) at the end, and whether it is C(exact), that is, wholly
          observed. Its C(seconds) are 0 if a terminating pod served throughout.
        - C(down_during) and C(down_at_end) are like C(visit) and C(ongoing), but only for the time in which no terminating pod served either. For an endpoint
          on a machine that was off, C(machine_off) is the node.
      type: dict
      version_added: 0.16.0
    urls:
      description:
        - Each C(url) without its login and query, and the C(clients) whose requests count.
        - Its C(requests), and those that failed (C(lost)), failed twice (C(lost_twice)) or were late (C(excused)); the C(slowest) and the C(longest_outage).
        - C(outages) and C(unobserved) are periods. C(ongoing) is whether the last request failed twice, and C(failed_from_start) has the first error by host.
      type: list
      elements: dict
      version_added: 0.16.0
    writes:
      description: How many writes were acknowledged.
      type: int
    lost_writes:
      description: How many of them were not there at the end.
      type: int
    clients:
      description: The hosts that measured.
      type: list
      elements: str
    unchecked:
      description: The hosts whose writes were not read back.
      type: list
      elements: str
      version_added: 0.15.0
    silent:
      description: The hosts that were to measure, and did not.
      type: list
      elements: str
    doubts:
      description: What speaks against the figures.
      type: list
      elements: str
"""
