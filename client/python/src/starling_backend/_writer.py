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
from typing import Self, TypeAlias, cast

from ._contents import Contents
from ._http import BackendError, backoff, path
from ._json import encode
from .types import Appended, End, State

_INTERVAL = 0.05
_SILENCE = 1.0
# The highest messageBytes. It bounds the memory of a source that is faster than the gateways.
_MAX_BYTES = 16 * 1024 * 1024

Post: TypeAlias = Callable[[str, bytes, float], object]
"""Makes one request to a path below the channel, with a body and a timeout."""


def _is_refusal(error: BackendError) -> bool:
    # A gateway answers 404 until it has heard of the message.
    return not error.temporary and error.status != 404


class Stopped(Exception):
    """Raised by add after the message has ended. The writer's with statement catches it."""


class Sender:
    """The state of a writer, and the thread that sends it."""

    def __init__(self, mid: str, lease: float, post: Post) -> None:
        self.mid = mid
        self.finished: Future[State] = Future()
        self.finished.set_running_or_notify_cancel()
        self._lease, self._post = lease, post
        self._changed = threading.Condition()
        self._contents = Contents()
        self._end: End | None = None
        self._error: BackendError | None = None
        # When a gateway has last renewed the lease.
        self._accepted = time.monotonic()
        # Set before finished, which waits for the final items.
        self._state: State | None = None
        threading.Thread(target=self._run, name="starling-writer", daemon=True).start()

    def add(self, chunk: object) -> None:
        with self._changed:
            if self._error:
                raise self._error
            if self.finished.done():
                raise Stopped(self.mid, self.finished.result())
            if state := self._state or self._end:
                raise Stopped(self.mid, state)
            self._contents.add(chunk)
            if self._contents.size > _MAX_BYTES:
                error = BackendError(413, {"code": "too_large", "detail": f"the message is over {_MAX_BYTES} bytes"})
                self._fail(error)
                raise error
            self._changed.notify()

    def end(self, state: End | None) -> Future[State]:
        with self._changed:
            self._contents.flush()
            self._end = self._end or state or self._contents.conclude()
            self._changed.notify()
        return self.finished

    def _fail(self, error: BackendError) -> None:
        """The caller holds the lock."""
        self._error = self._error or error
        self._end = "failed"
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
        contents, at, repeated = self._contents, 0, time.monotonic()
        while True:
            with self._changed:
                self._wait(at)
                started = time.monotonic()
                if started - repeated >= _SILENCE and not self._end:
                    contents.repeat()
                    repeated = started
                chunks = contents.take_signal()
            if chunks:
                self._signal(chunks)
            reply = self._send_items(at)
            if reply and reply["state"] != "open":
                return self._finish(reply)
            if reply:
                at, self._accepted = min(reply["length"], len(contents.items)), time.monotonic()
                time.sleep(max(0, started + _INTERVAL - self._accepted))

    def _wait(self, at: int) -> None:
        """Waits until there is something to send, or the lease needs an empty append."""
        wait = self._accepted + _SILENCE - time.monotonic()
        self._changed.wait_for(lambda: len(self._contents.items) > at or self._contents.has_signal or self._end, wait)

    def _send_items(self, at: int) -> Appended | None:
        """Returns None after a refusal, which has changed what is left to send."""
        contents = self._contents
        with self._changed:
            items = contents.batch(at)
            end = self._end if at + len(items) == len(contents.items) and not contents.has_signal else None
            final = contents.final(len(contents.items)) if end else None
        try:
            return self._append(at, items, end, final)
        except BackendError as error:
            if not _is_refusal(error) or (end == "failed" and not items and final is None):
                raise
            with self._changed:
                if final is None:
                    contents.cut(at)
                    self._fail(error)
                else:
                    contents.forgo_final()
        return None

    def _signal(self, chunks: list[bytes]) -> None:
        """Publishes chunks that are no items. If they are too large, readers only miss a passing state."""
        payload = b'{"mid":%b,"chunks":[%b]}' % (encode(self.mid), b",".join(chunks))
        try:
            self._retry("publish", b'{"type":"turn:chunks","store":false,"payload":%b}' % payload)
        except BackendError as error:
            if not _is_refusal(error):
                raise

    def _append(self, at: int, items: list[bytes], end: End | None, final: list[bytes] | None) -> Appended:
        ending = b',"end":%b' % encode(end) if end else b""
        if final is not None:
            ending += b',"final":[%b]' % b",".join(final)
        body = b'{"at":%d,"items":[%b]%b}' % (at, b",".join(items), ending)
        return cast("Appended", self._retry(path("messages/{}/append", self.mid), body))

    def _retry(self, to: str, body: bytes) -> object:
        """Repeats a request until it is answered, or the lease has expired."""
        failures = 0
        while True:
            try:
                # A gateway that hangs must leave time to try others. One that lacks the others takes 2 s for an end.
                return self._post(to, body, min(max(self._lease / 3, 2.5), 5))
            except BackendError as error:
                left = self._accepted + self._lease - time.monotonic()
                if _is_refusal(error) or left <= 0:
                    raise
                time.sleep(min(left, max(error.retry_after, backoff(_INTERVAL, failures, 0.5))))
                failures += 1

    def _finish(self, reply: Appended) -> State:
        with self._changed:
            self._state, length = reply["state"], reply["length"]
            final = self._contents.final(length) if self._state == "stopped" and length else None
        if final is not None:
            # If this fails, the message keeps the items that it was stopped with.
            with contextlib.suppress(BackendError):
                self._append(length, [], "stopped", final)
        return reply["state"]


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
    """An open message. It ends as done, or as failed after an exception.

    Chunks of the AI SDK end it as failed if they report an error, and as stopped if they were cut off.
    """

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
