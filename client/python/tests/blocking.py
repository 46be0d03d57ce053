"""Presents AsyncClient as a blocking object, so that one test covers both clients."""

import asyncio
import inspect
from collections.abc import Awaitable
from typing import Any, Self


class Blocking:
    def __init__(self, target: Any, loop: asyncio.AbstractEventLoop) -> None:
        self._target = target
        self._loop = loop

    def _resolve(self, value: Any) -> Any:
        async def wait(awaitable: Awaitable[Any]) -> Any:
            return await awaitable

        if inspect.isawaitable(value):
            value = asyncio.run_coroutine_threadsafe(wait(value), self._loop).result()
        is_async = hasattr(value, "__aenter__") or hasattr(value, "__anext__")
        return Blocking(value, self._loop) if is_async else value

    def __getattr__(self, name: str) -> Any:
        member = getattr(self._target, name)
        return (
            (lambda *args, **kwargs: self._resolve(member(*args, **kwargs))) if callable(member) else member
        )

    def __enter__(self) -> Any:
        return self._resolve(self._target.__aenter__())

    def __exit__(self, *exception: object) -> Any:
        return self._resolve(self._target.__aexit__(*exception))

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> Any:
        try:
            return self._resolve(anext(self._target))
        except StopAsyncIteration:
            raise StopIteration from None

    def __repr__(self) -> str:
        return repr(self._target)
