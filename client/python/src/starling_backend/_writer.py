"""Writes an open message with short requests, one at a time.

A thread sends them, also for async code: a tool that blocks the event loop must not let the lease
expire.
"""

import asyncio
import contextlib
import threading
import time
from collections.abc import AsyncIterable, Callable, Iterable
from concurrent.futures import Future
from typing import Self

from ._http import BackendError, backoff
from ._json import encode
from .types import Appended, End, State

_INTERVAL = 0.05
_SILENCE = 1.0
_BATCH_BYTES = 256 * 1024
# The highest messageBytes. It bounds the memory of a source that is faster than the gateways.
_MAX_BYTES = 16 * 1024 * 1024


class Stopped(Exception):
    """Raised by add after the message has ended. The writer's with statement catches it."""


class Sender:
    """The state of a writer, and the thread that sends it."""

    def __init__(self, mid: str, lease: float, append: Callable[[bytes, float], Appended]) -> None:
        self.mid = mid
        self.finished: Future[State] = Future()
        self.finished.set_running_or_notify_cancel()
        self._lease, self._append = lease, append
        self._changed = threading.Condition()
        # Gateways that have restarted need all items again.
        self._items: list[bytes] = []
        self._size = 0
        self._head: bytes | None = None
        self._end: End | None = None
        self._default_end: End = "done"
        self._error: BackendError | None = None
        threading.Thread(target=self._run, name="starling-writer", daemon=True).start()

    def add(self, chunk: object) -> None:
        with self._changed:
            if self._error:
                raise self._error
            if self.finished.done():
                raise Stopped(self.mid, self.finished.result())
            if self._end:
                raise Stopped(self.mid, self._end)
            items = self._pack(chunk)
            # Strings become one, without their quotes.
            self._size += sum(len(item) - 2 * item.startswith(b'"') for item in items)
            if self._size > _MAX_BYTES:
                error = BackendError(413, {"code": "too_large", "detail": f"the message is over {_MAX_BYTES} bytes"})
                self._fail(error, len(self._items))
                raise error
            self._items += items
            if isinstance(chunk, dict) and chunk.get("type") == "error" and isinstance(chunk.get("errorText"), str):
                self._default_end = "failed"
            self._changed.notify()

    def end(self, state: End | None) -> Future[State]:
        with self._changed:
            self._end = self._end or state or self._default_end
            self._changed.notify()
        return self.finished

    def _pack(self, chunk: object) -> list[bytes]:
        """Turns chunks that differ only in their text into one without it, followed by strings."""
        if isinstance(chunk, dict):
            for field in ("delta", "inputTextDelta"):
                if isinstance(text := chunk.get(field), str):
                    previous, self._head = self._head, encode({**chunk, field: ""})
                    return [encode(text)] if self._head == previous else [self._head, encode(text)]
        item = encode(chunk)
        self._head = None
        return [item]

    def _fail(self, error: BackendError, keep: int) -> None:
        with self._changed:
            self._error = self._error or error
            self._end = "failed"
            del self._items[keep:]
            self._changed.notify()

    def _run(self) -> None:
        try:
            state = self._send_all()
        except Exception as error:
            self.finished.set_exception(self._error or error)
        else:
            if self._error:
                self.finished.set_exception(self._error)
            else:
                self.finished.set_result(state)

    def _send_all(self) -> State:
        at, failures, accepted = 0, 0, time.monotonic()
        while True:
            items, end = self._next(at, 0 if failures else accepted + _SILENCE - time.monotonic())
            ending = f',"end":"{end}"'.encode() if end else b""
            started = time.monotonic()
            try:
                # A gateway that hangs must leave time to try others.
                reply = self._append(
                    b'{"at":%d,"items":[%b]%b}' % (at, b",".join(items), ending), min(self._lease / 3, 5)
                )
            except BackendError as error:
                # A gateway answers 404 until it has heard of the message.
                if error.temporary or error.status == 404:
                    left = accepted + self._lease - time.monotonic()
                    if left <= 0:
                        raise
                    time.sleep(min(left, max(error.retry_after, backoff(_INTERVAL, failures, 0.5))))
                    failures += 1
                elif end == "failed" and not items:
                    raise
                else:
                    self._fail(error, at)
                continue
            if reply["state"] != "open":
                return reply["state"]
            at, failures, accepted = min(reply["length"], len(self._items)), 0, time.monotonic()
            time.sleep(max(0, started + _INTERVAL - accepted))

    def _next(self, at: int, wait: float) -> tuple[list[bytes], End | None]:
        """Returns the content of the next request, as soon as there is any, or after wait."""
        with self._changed:
            self._changed.wait_for(lambda: len(self._items) > at or self._end, wait)
            items: list[bytes] = []
            size = 0
            for item in self._items[at:]:
                size += len(item) + 1
                if items and size > _BATCH_BYTES:
                    return items, None
                items.append(item)
            return items, self._end


class _Base:
    def __init__(self, sender: Sender) -> None:
        self._sender = sender
        self.mid = sender.mid

    @property
    def state(self) -> State:
        """The state of the message. A long tool can look at it to give up after a stop."""
        finished = self._sender.finished
        if not finished.done():
            return "open"
        return "failed" if finished.exception() else finished.result()

    def add(self, chunk: object) -> None:
        """Adds a string or any other JSON, without waiting.

        Raises Stopped if the message has ended, and BackendError if it can't be written.
        """
        self._sender.add(chunk)

    def _is_stop(self, error: BaseException | None) -> bool:
        return error is None or (isinstance(error, Stopped) and error.args[:1] == (self.mid,))


class Writer(_Base):
    """An open message. It ends as done, or as failed after an exception or an error chunk of the AI SDK."""

    def end(self, state: End | None = None) -> State:
        """Sends the remaining items, and returns the final state: "stopped" if somebody was faster."""
        return self._sender.end(state).result()

    def pipe(self, chunks: Iterable[object]) -> State:
        """Adds all chunks, and ends the message."""
        with self:
            for chunk in chunks:
                self.add(chunk)
        return self.state

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: object) -> bool:
        if self._is_stop(error):
            self.end()
            return True
        with contextlib.suppress(BackendError):
            self.end("failed")
        return False


class AsyncWriter(_Base):
    """Writer for asyncio. A stop also cancels whatever its async with statement is waiting for."""

    _scope: asyncio.Timeout | None = None
    _ending = False

    async def end(self, state: End | None = None) -> State:
        """Sends the remaining items, and returns the final state: "stopped" if somebody was faster."""
        self._ending = True
        return await asyncio.wrap_future(self._sender.end(state))

    async def pipe(self, chunks: AsyncIterable[object]) -> State:
        """Adds all chunks, and ends the message."""
        async with self:
            async for chunk in chunks:
                self.add(chunk)
        return self.state

    async def __aenter__(self) -> Self:
        self._scope = await asyncio.timeout(None).__aenter__()
        asyncio.wrap_future(self._sender.finished).add_done_callback(self._interrupt)
        return self

    def _interrupt(self, finished: "asyncio.Future[State]") -> None:
        finished.exception()  # end raises it, so asyncio need not log it
        if self._scope and not self._ending:
            self._scope.reschedule(0)

    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: object) -> bool:
        scope, self._scope = self._scope, None
        try:
            if scope:
                await scope.__aexit__(kind, error, None)
        except TimeoutError:
            error = None
        if self._is_stop(error):
            await self.end()
            return True
        with contextlib.suppress(BackendError):
            await self.end("failed")
        return False
