# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Text as it reaches a terminal."""

from __future__ import annotations

import unicodedata

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.layout import fitted, truncated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.progress import Text
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.text import clean, clean_but_colored, clock, host_list, wrapped


@given(st.text(st.one_of(st.sampled_from("\x1b[]0;m\r\n\x07\x9b"), st.characters())))
def test_no_control_character_is_left(text):
    assert {character for character in clean(text) if unicodedata.category(character) in ("Cc", "Cs")} <= {"\n", "\t"}


def test_sequences_are_removed_and_colors_can_stay():
    assert clean("\x1b[31mred\x1b[0m\r\n10%\r20%\x07\u202e") == "red\n10%\n20%\\x07\\u202e"
    assert clean_but_colored("\x1b[31mred\x1b[2J") == "\x1b[31mred\\x1b[2J"


@pytest.mark.parametrize(
    ("names", "room", "listed"),
    [
        ("w10 w2 cp1", 30, "cp1, w2, w10"),
        ("cp1 cp2 cp3 w1 w2 w3 w5", 24, "cp1..cp3, w1..w3, w5"),
        ("n09.lan n10.lan n11.lan", 20, "n09.lan..n11.lan"),
        ("w1 w3 w5 w7 w9 w11", 18, "w1, w3 and 4 more"),
        ("a-long-name another-one", 10, "2 hosts"),
        ("a-long-name", 5, "a-long-name"),
    ],
)
def test_hosts_fit_their_room(names, room, listed):
    assert host_list(names.split(), room) == listed


def test_the_clock():
    assert [clock(seconds) for seconds in (7.9, 760, 3723)] == ["0:07", "12:40", "1:02:03"]


@pytest.mark.parametrize(
    "lines",
    [
        ["- w1: is not Ready; see", "  `kubectl describe node w1`"],
        ["  endpoint  api.lab, port 8443:", "            a virtual IP"],
        ["[WARNING]: the clock of w1 is", "           two seconds late"],
        ["  to verify it  ansible-playbook quorum.kubeadm.verify -i hosts"],
    ],
)
def test_a_line_continues_below_its_text_and_keeps_commands_whole(lines):
    assert wrapped(" ".join([lines[0], *map(str.strip, lines[1:])]), 32) == lines


@given(st.text("ab `-", max_size=80), st.integers(1, 40))
def test_wrapping_loses_nothing(line, width):
    assert "".join(wrapped(line, width)).replace(" ", "") == line.replace(" ", "")


def test_a_wide_table_gets_headings_of_two_lines():
    table = [
        "   node   took  requests  lost  lost twice  slowest  writes paused  watch stalled  service lost  lost twice",
        "✓  cp1   136 s      1362     0           0   1.10 s         1.41 s         0.10 s             2           1",
        "✓  w1     37 s       368     0           0   0.55 s         1.00 s         0.21 s             0           0",
    ]
    assert [one.text for one in fitted([Text(row) for row in table], 100)] == [
        "                                 lost           writes    watch  service   lost",
        "   node   took  requests  lost  twice  slowest  paused  stalled     lost  twice",
        "✓  cp1   136 s      1362     0      0   1.10 s  1.41 s   0.10 s        2      1",
        "✓  w1     37 s       368     0      0   0.55 s  1.00 s   0.21 s        0      0",
    ]


def test_lines_for_the_inventory_are_not_wrapped():
    pasted = ["# --- group_vars/all/cluster.yml", "motd: |", "  " + "word " * 20, "# --- end"]
    lines = [one.text for one in fitted([Text("\n".join([*pasted, "word " * 20]))], 60)]
    assert lines[:4] == pasted and len(lines) == 6


def test_a_status_line_keeps_its_duration():
    assert truncated(" 0:20  … w1: Wait until every node is Ready (20 s)", 30) == " 0:20  … w1: Wait unti… (20 s)"
