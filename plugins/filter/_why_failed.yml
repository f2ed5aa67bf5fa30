---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: _why_failed
  short_description: Internal. Return the error message of a failed task
  author: Quorum contributors (@quorum)
  description:
    - The message in the result of a task that failed. Of a loop, it is those of the items that failed.
  positional: no_log
  options:
    _input:
      description: The result, such as C(ansible_failed_result).
      type: dict
      required: true
    no_log:
      description: Whether the task has C(no_log), which hides the message.
      type: bool
      default: false

EXAMPLES: |
  # See playbooks/begin.yml.
