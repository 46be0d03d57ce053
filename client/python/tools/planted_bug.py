"""Plants the bug that the conformance scenario exists to catch."""

from dataclasses import replace
from typing import Any
from unittest import mock
from uuid import uuid4

from holdfast._core.attempts import Attempt
from holdfast._core.calls import Call
from holdfast._io.session import Session
from holdfast.ids import new_idempotency_key


def retry_with_new_ids() -> None:
    """Makes every attempt of a write carry a new idempotency key and new generated ids."""
    original = Session._attempt

    async def attempt(
        session: Session, node: str, call: Call, headers: dict[str, str], *rest: Any
    ) -> Attempt:
        if call.idempotency_key and (body := call.body):
            for generated in call.ids.values():
                body = body.replace(generated.encode(), f"{generated[0]}-{uuid4()}".encode())
            call, headers = replace(call, body=body), {**headers, "idempotency-key": new_idempotency_key()}
        return await original(session, node, call, headers, *rest)

    mock.patch.object(Session, "_attempt", attempt).start()
