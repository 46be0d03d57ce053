"""Keeps a client away from a site that a standby has replaced.

Such a site may restart without learning of its successor, and take writes that are then lost. Only the
successor can tell. A write therefore waits for a survey, which is one concurrent probe of every seed,
whenever a failover may have gone unnoticed.
"""

import math
import time
from collections.abc import Sequence

from holdfast._core.topology import Topology

# A survey's probes outlast the wait for them, so that a late response still counts.
SURVEY_PROBE_TIMEOUT_SECONDS = 3.0
# How long writes wait for a survey.
_SURVEY_WAIT_SECONDS = 1.0
# After this long without a probe, as in a process that was suspended, a survey is repeated.
_MAX_PROBE_GAP_SECONDS = 5.0


class Sites:
    """The epoch at each address. `Nodes` calls it under its lock."""

    def __init__(self, seeds: Sequence[str]) -> None:
        self.pending: set[str] = set()
        """The seeds whose probe in a survey is unanswered."""
        self.replaced_epochs: set[str] = set()
        self._successor_epochs: set[str] = set()
        self._seeds = seeds
        self._views: dict[str, Topology] = {}
        self._responded: set[str] = set()
        self._down: set[str] = set()
        self._has_seen_standby = False
        # Whether a response since the start of the last survey has shown a cluster without learners.
        self._is_standby_ruled_out = False
        self._is_survey_due = True
        self._wait_until = -math.inf
        self._probed_at = -math.inf

    def survey_seconds_left(self) -> float:
        """How long writes may still have to wait, or 0."""
        # A voter that is known to be down is not waited for, or it would delay each failover.
        if self._is_settled() or all(it in self._down and self._is_voter(it) for it in self.pending):
            return 0
        return max(0, self._wait_until - time.monotonic())

    def begin_survey(self) -> list[str]:
        """Starts a survey if one is due, and returns the seeds to probe."""
        self._check_probe_gap()
        is_needless = len(self._seeds) < 2 or (self._is_settled() and not self._has_seen_standby)
        if is_needless or not self._is_survey_due:
            return []
        self._is_survey_due = self._is_standby_ruled_out = False
        self._probed_at = time.monotonic()
        self._wait_until = self._probed_at + _SURVEY_WAIT_SECONDS
        due = [it for it in self._seeds if it not in self.pending]
        self.pending.update(due)
        return due

    def suspect_failover(self) -> None:
        """Makes the next write wait for a new survey, if there is a standby or nothing is known yet."""
        if (self._has_seen_standby or not self._responded) and not self.survey_seconds_left():
            self._is_survey_due = True

    def probed(self, node: str, view: Topology | None) -> None:
        """Records the response to any probe."""
        if len(self._seeds) < 2:
            return
        self._check_probe_gap()
        self._probed_at = time.monotonic()
        if node in self._down and node not in self.pending:
            # A node that comes back may belong to a site that was replaced meanwhile.
            self.suspect_failover()
        self._down.discard(node)
        self.pending.discard(node)
        self._responded.add(node)
        if view is None:
            return
        self._views[node] = view
        if view.replaces:
            self.replaced_epochs.update(view.replaces)
            self._successor_epochs.add(view.epoch)
        self._has_seen_standby |= bool(view.replaces or view.learners)
        self._is_standby_ruled_out |= not view.learners

    def unreachable(self, node: str) -> None:
        if node not in self._down and self._is_voter(node):
            self.suspect_failover()
        self._down.add(node)

    def allows(self, node: str) -> bool:
        """Once a replacement is known, a probe must first show that an address is not of the old site."""
        if not self.replaced_epochs:
            return True
        if view := self._views.get(node):
            return view.epoch not in self.replaced_epochs
        return node in self._responded and node not in self._down

    def prefer_successors(self, nodes: list[str]) -> list[str]:
        """Those of `nodes` that belong to a successor, or else all of them."""
        known = (it for it in nodes if it in self._views)
        return [it for it in known if self._views[it].epoch in self._successor_epochs] or nodes

    def _is_settled(self) -> bool:
        """Whether the responses so far make further ones unnecessary."""
        return self._is_standby_ruled_out or bool(self._responded and not self._views)

    def _is_voter(self, node: str) -> bool:
        view = self._views.get(node)
        return view is not None and view.node_id not in view.learners

    def _check_probe_gap(self) -> None:
        if time.monotonic() - self._probed_at > _MAX_PROBE_GAP_SECONDS:
            self.suspect_failover()
