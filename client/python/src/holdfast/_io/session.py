"""The retry loop and membership discovery. A session belongs to one event loop or one process."""

import inspect
import os
import threading
import time
import weakref
from dataclasses import replace
from typing import Any

from holdfast._core.attempts import (
    Attempt,
    Done,
    Failed,
    Redirected,
    Rejected,
    classify,
    is_problem,
    no_successor,
    parse_object,
)
from holdfast._core.calls import Call, CallOptions, timeout_header
from holdfast._core.nodes import Nodes
from holdfast._core.retries import Retries, is_verdict
from holdfast._core.settings import Settings, address_of, credential
from holdfast._core.sites import SURVEY_PROBE_TIMEOUT_SECONDS
from holdfast._core.topology import Topology
from holdfast._io.coalescer import Coalescer
from holdfast._io.hedging import Hedges
from holdfast._io.runtime import STALL_SECONDS, Event, Limit, Runtime
from holdfast._io.transport import NETWORK_ERRORS, Sender, Transport
from holdfast.errors import ClientClosedError, HoldfastError, TlsError, TokenProviderError, refusal

_REFRESH_SECONDS = 1.0
_HEDGE_POLL_SECONDS = 0.02
_BACKLOG_RETRY_SECONDS = 0.1
_PROBE = Call("GET", "/livez")


class Session:
    def __init__(self, settings: Settings, runtime: Runtime) -> None:
        self.settings = settings
        self.runtime = runtime
        self.nodes = Nodes(settings.seeds)
        self.transport = Transport(settings, runtime)
        self.coalescer: Coalescer | None = None
        self._pid = os.getpid()
        self._closed = runtime.event()
        self._probe_waiters: set[Event] = set()
        # Acquired once, by the caller that starts to track the membership.
        self._tracking = threading.Lock()

    @property
    def is_closed(self) -> bool:
        # Unlike threads, greenlets survive a fork. They must leave the parent's connections alone.
        return self._closed.is_set() or self._pid != os.getpid()

    async def call(
        self, call: Call, options: CallOptions, *, is_json: bool = True, is_undo: bool = False
    ) -> Any:
        """Retries until the call succeeds, is refused or runs out of time.

        `is_undo` marks a write that must not overtake one that was cancelled before it.
        """
        retries = Retries(call, options.timeout)
        if is_undo and self.coalescer:
            await self.coalescer.await_abandoned(retries.seconds_left / 2)
        # Set once redirects go in a circle, as when a port mapping hides the leader behind another node.
        must_forward = False
        while True:
            await self.prepare_attempt(retries, is_write=call.is_write)
            headers = await self.headers(call, options, retries)
            node = self.nodes.target()
            timeout = min(retries.seconds_left, self.settings.attempt_timeout)
            if call.is_write:
                headers["holdfast-redirect"] = "0" if must_forward or self.nodes.must_forward else "1"
                headers["holdfast-timeout-ms"] = timeout_header(timeout)
            match await self._attempt(node, call, headers, timeout, is_json, retries):
                case Done(value):
                    return value
                case Rejected(error):
                    if not self.may_refresh_token(retries, error):
                        raise retries.final(error)
                case Redirected(leader):
                    is_circling = not retries.may_follow_redirect()
                    must_forward |= is_circling or leader == node
                    if is_circling:
                        await self.back_off(retries, Failed(f"{node}: redirected to the leader {leader}"))
                case Failed() as failure:
                    if failure.problem is None:
                        self.nodes.suspect_failover()
                    is_overloaded = failure.problem and failure.problem["code"] == "overloaded"
                    if is_overloaded and self.nodes.has_silent_member and self.nodes.is_balancer(node):
                        # A node that resumes sheds its backlog, while the others have room.
                        failure = replace(failure, retry_after=_BACKLOG_RETRY_SECONDS)
                    await self.back_off(retries, failure)

    async def _token(self, retries: Retries) -> str | None:
        if self.settings.token_provider is None:
            return self.settings.api_key
        try:
            token = self.settings.token_provider()
            if inspect.isawaitable(token):
                token = await self.runtime.resolve(token, retries.seconds_left)
            token = credential("a token", token)
        except Exception as error:
            detail = f"the token provider failed: {str(error) or type(error).__name__}"
            raise retries.final(TokenProviderError(detail)) from error
        if retries.seconds_left <= 0:
            raise retries.final(TokenProviderError("the token provider used up the call's timeout"))
        return token

    def may_refresh_token(self, retries: Retries, error: HoldfastError) -> bool:
        has_provider = self.settings.token_provider is not None
        return has_provider and error.status == 401 and retries.may_refresh_token()

    async def headers(self, call: Call, options: CallOptions, retries: Retries) -> dict[str, str]:
        token = await self._token(retries)
        headers = {
            "authorization": token and f"Bearer {token}",
            "content-type": None if call.body is None else "application/json",
            "idempotency-key": call.idempotency_key,
            "traceparent": options.traceparent,
        }
        return {name: value for name, value in headers.items() if value}

    async def prepare_attempt(self, retries: Retries, *, is_write: bool = False) -> None:
        """Learns the members before the first request, because the only seed may die right after it."""
        # A seed whose probes hang may still serve requests, so they keep half of the time.
        seconds = retries.seconds_left / 2
        deadline = time.monotonic() + seconds
        if not self.is_closed:
            if self._tracking.acquire(blocking=False):
                self.runtime.spawn(_track_membership(weakref.ref(self), self._closed), "holdfast")
            if is_write:
                self._survey()
            if not self.nodes.has_probed:
                await self._discover(min(seconds, self.settings.connect_timeout))
            if is_write:
                await self._await_survey(deadline)
        if self.is_closed:
            raise retries.final(ClientClosedError("the client is closed"))
        if mismatch := self.nodes.tls_error():
            raise retries.final(mismatch)
        if retries.seconds_left <= 0:
            raise retries.exhausted()

    async def _discover(self, seconds: float) -> None:
        deadline = time.monotonic() + seconds
        self._probe_all()
        while (left := deadline - time.monotonic()) > 0:
            self._probe_waiters.add(probe_ended := self.runtime.event())
            try:
                if self.nodes.has_probed or not self.nodes.is_probing() or self.is_closed:
                    return
                await probe_ended.wait(min(left, STALL_SECONDS))
            finally:
                self._probe_waiters.discard(probe_ended)
            if not probe_ended.is_set():
                self._probe_all()

    def _survey(self) -> None:
        """Starts a survey if one is due."""
        for seed in self.nodes.begin_survey():
            if not self.runtime.spawn(self._probe(seed, is_survey=True), "holdfast-probe"):
                self.nodes.end_survey_probe(seed)

    async def _await_survey(self, deadline: float) -> None:
        while self.nodes.survey_seconds_left() and time.monotonic() < deadline and not self.is_closed:
            # The survey is read again after this, so that the end of a probe on another thread is not missed.
            self._probe_waiters.add(probe_ended := self.runtime.event())
            try:
                await probe_ended.wait(min(self.nodes.survey_seconds_left(), deadline - time.monotonic()))
            finally:
                self._probe_waiters.discard(probe_ended)

    async def back_off(self, retries: Retries, failure: Failed) -> None:
        """Waits for the next attempt, or raises the call's error if there is none."""
        delay = retries.delay_after(failure)
        if mismatch := self.nodes.tls_error():
            raise retries.final(mismatch)
        if delay is None:
            raise retries.exhausted()
        await self.pause(delay)

    async def pause(self, seconds: float) -> None:
        """Sleeps for `seconds`, or until the session is closed."""
        await self._closed.wait(seconds)

    def record_unreachable(self, node: str, failure: Failed) -> None:
        self.nodes.unreachable(node, TlsError(failure.detail) if failure.is_tls_mismatch else None)

    async def _attempt(
        self, node: str, call: Call, headers: dict[str, str], timeout: float, is_json: bool, retries: Retries
    ) -> Attempt:
        if self.nodes.may_be_replaced(node):
            return no_successor(node)
        term, stalled_at = self.nodes.term, time.monotonic() + STALL_SECONDS

        async def send_copy(limit: Limit) -> Attempt:
            forwarded = {**headers, "holdfast-redirect": "0"} if call.is_write else headers
            copy = self.transport.exchange(node, call, forwarded, is_fresh=True)
            return await self._send(node, copy, limit, is_json)

        hedges = Hedges(self.runtime, call, timeout, send_copy)

        def is_superseded() -> bool:
            # A paused or partitioned leader would keep the request waiting for the whole timeout.
            if self.is_closed or hedges.result:
                return True
            self._probe_all()
            if call.may_be_hedged and self.nodes.is_balancer(node):
                hedges.send_if_due(is_node_silent=self.nodes.has_silent_member)
                if len(self.settings.seeds) == 1:
                    return False
            return call.is_idempotent and self.nodes.fail_over(node, term, stalled_at)

        exchange = (self.coalescer or self.transport).exchange(node, call, headers)
        try:
            attempt = await self._send(node, exchange, Limit(timeout, is_superseded), is_json)
            if call.is_write and isinstance(attempt, Rejected) and not is_verdict(attempt.error):
                # The write is known to be unapplied only once every copy has been refused too.
                while hedges.is_pending and not self.is_closed:
                    await self.pause(_HEDGE_POLL_SECONDS)
        finally:
            hedges.abandon()
        if hedges.may_have_applied:
            retries.record(Failed(f"{node}: no response in time", may_have_applied=True))
        if hedges.result is None or isinstance(attempt, Done):
            return attempt
        if isinstance(attempt, Failed):
            retries.record(attempt)
            self.nodes.suspect_silence()
        return hedges.result

    async def _send(self, node: str, exchange: Sender, limit: Limit, is_json: bool) -> Attempt:
        try:
            response = await exchange.complete(limit)
        except NETWORK_ERRORS as error:
            failure = exchange.failure(error)
            self.record_unreachable(node, failure)
            return failure
        attempt = classify(node, response.status_code, response.headers, response.content, is_json=is_json)
        match attempt:
            case Rejected(refused) if refused.status == 400 and self.nodes.is_unverified(node):
                # The address may need another scheme. If the request is at fault, a seed refuses it too.
                self.nodes.unreachable(node)
                return Failed(f"{node}: {refused}")
            case Done() | Rejected():
                hint = response.headers.get("holdfast-leader", "")
                self._follow_hint(node, address_of(hint), hint)
            case Redirected(leader):
                self._follow_hint(node, leader, response.headers["location"])
            case Failed(may_have_applied=False):
                self.nodes.declined(node)
            case Failed():
                self.nodes.unreachable(node)
        return attempt

    def _follow_hint(self, node: str, leader: str | None, url: str) -> None:
        needs_tls = self.settings.tls is None and url.lower().startswith("https://")
        if leader and needs_tls and self.nodes.is_unverified(leader):
            # The API key must not travel there in clear text, so `node` forwards instead.
            self.nodes.unreachable(leader)
        self.nodes.served(node, leader)

    def _probe_all(self) -> None:
        """Starts the probes that are due. A slow node does not delay the others."""
        if not self.is_closed:
            for node in self.nodes.begin_probes():
                if not self.runtime.spawn(self._probe(node), "holdfast-probe"):
                    self.nodes.end_probe(node)

    async def _probe(self, node: str, *, is_survey: bool = False) -> None:
        def should_abandon() -> bool:
            if node in self.settings.seeds:
                self.nodes.suspect_silence()
            return self.is_closed

        # Probes carry no API key: the address may belong to something else by now.
        exchange = self.transport.exchange(node, _PROBE, {})
        timeout = max(self.settings.connect_timeout, SURVEY_PROBE_TIMEOUT_SECONDS if is_survey else 0)
        try:
            response = await exchange.complete(Limit(timeout, should_abandon))
        except NETWORK_ERRORS as error:
            # A failure says nothing about a seed that has responded to a later probe.
            if not is_survey or self.nodes.is_survey_pending(node):
                self.record_unreachable(node, exchange.failure(error))
        else:
            is_first = not self.nodes.has_probed
            body = parse_object(response.content)
            if is_problem(body) and body["code"] == "malformed":
                # A TLS port responds like this to plain HTTP.
                self.nodes.unreachable(node, refusal(body, response.status_code))
            elif response.status_code >= (500 if node in self.settings.seeds else 300):
                self.nodes.unreachable(node)
            else:
                self.nodes.probed(node, Topology.parse(response.headers.get("holdfast-topology", "")))
                if is_first:
                    self._probe_all()
        finally:
            if is_survey:
                self.nodes.end_survey_probe(node)
            else:
                self.nodes.end_probe(node)
            for waiter in self._probe_waiters.copy():
                waiter.set()

    async def close(self) -> None:
        self._closed.set()
        if self.coalescer:
            self.coalescer.close()
        await self.runtime.close()
        await self.transport.close()


async def _track_membership(reference: weakref.ref[Session], closed: Event) -> None:
    """Probes the members for as long as the session is in use, so that an idle client follows changes."""
    await closed.wait(_REFRESH_SECONDS)
    while (session := reference()) and not session.is_closed:
        await session.transport.close_expired()
        session._probe_all()
        del session
        await closed.wait(_REFRESH_SECONDS)
