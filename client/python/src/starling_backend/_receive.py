"""Answers the webhooks and checks of gateways, in any web framework."""

import asyncio
import inspect
import logging
from collections.abc import Awaitable, Callable, Collection, Generator
from contextlib import contextmanager
from typing import NamedTuple, TypeAlias, TypeVar, cast

from ._json import id_of
from ._signing import Headers, SignatureError, keys_of, verify
from .types import AccessCheck, Action, DataCheck, DeletionCheck, Json, MessageCheck, Verdict, WebhookEvent

A = TypeVar("A")
R = TypeVar("R")
_Function: TypeAlias = Callable[[A], R | Awaitable[R]]

_log = logging.getLogger("starling_backend")


class Response(NamedTuple):
    """What to answer. Return it from a Flask view, or pass it on as JSONResponse(*response)."""

    body: dict[str, Json]
    status: int


def _blocking(result: object) -> object:
    if inspect.iscoroutine(result):
        result.close()
        raise TypeError("an async function needs respond_async")
    return result


async def _awaited(result: object) -> object:
    return await result if inspect.isawaitable(result) else result


@contextmanager
def _alone(event: WebhookEvent, failed: list[Json]) -> Generator[None, None, None]:
    """Lets a notice fail without the others. Later events of other types must not overtake a failed one."""
    try:
        yield
    except Exception:
        if not isinstance(event, dict) or event.get("type") != "messages_unread":
            raise
        _log.exception("notice failed")
        failed.append(event["id"])


class Webhooks:
    """Calls handle for each event, in order. If it raises, so does respond, and gateways send them again.

    For messages_unread, the exception is logged instead, and gateways repeat only that event.
    """

    def __init__(self, secret: str, handle: _Function[WebhookEvent, object]) -> None:
        keys_of(secret)
        self._secret, self._handle = secret, handle

    def respond(self, headers: Headers, body: bytes | str) -> Response:
        """Handles a request, given its body as it was sent."""
        try:
            request = verify(self._secret, headers, body)
        except SignatureError as error:
            return Response({"error": str(error)}, 401)
        failed: list[Json] = []
        for event in cast("list[WebhookEvent]", request["events"]):
            with _alone(event, failed):
                _blocking(self._handle(event))
        return Response({"failed": failed}, 500) if failed else Response({}, 200)

    async def respond_async(self, headers: Headers, body: bytes | str) -> Response:
        """The same, for a function that may be async."""
        try:
            request = verify(self._secret, headers, body)
        except SignatureError as error:
            return Response({"error": str(error)}, 401)
        failed: list[Json] = []
        for event in cast("list[WebhookEvent]", request["events"]):
            with _alone(event, failed):
                await _awaited(self._handle(event))
        return Response({"failed": failed}, 500) if failed else Response({}, 200)


class Checks:
    """Answers the kinds of checks that the manifest enables. A request has under two seconds.

    access returns what the member may do in the channel; an empty list for nothing. The others
    return True, False or {"accept": False, "reason": "..."}. An exception is logged and fails only its
    own check, so that one member's odd payload does not affect others.
    """

    def __init__(
        self,
        secret: str,
        *,
        access: _Function[AccessCheck, Collection[Action]] | None = None,
        message: _Function[MessageCheck, Verdict] | None = None,
        deletion: _Function[DeletionCheck, Verdict] | None = None,
        data: _Function[DataCheck, Verdict] | None = None,
    ) -> None:
        keys_of(secret)
        self._secret = secret
        self._functions = {"access": access, "message": message, "deletion": deletion, "data": data}

    def respond(self, headers: Headers, body: bytes | str) -> Response:
        """Answers a request, given its body as it was sent. Its checks run one after the other."""
        try:
            request = verify(self._secret, headers, body)
        except SignatureError as error:
            return Response({"error": str(error)}, 401)
        kind = str(request["kind"])

        def answer(check: Json) -> Json:
            try:
                return _result(kind, _blocking(self._call(kind, check)))
            except Exception:
                _log.exception("%s check failed", kind)
                return None

        return Response({"results": [answer(check) for check in cast("list[Json]", request["checks"])]}, 200)

    async def respond_async(self, headers: Headers, body: bytes | str) -> Response:
        """The same, for functions that may be async. These run concurrently."""
        try:
            request = verify(self._secret, headers, body)
        except SignatureError as error:
            return Response({"error": str(error)}, 401)
        kind = str(request["kind"])

        async def answer(check: Json) -> Json:
            try:
                return _result(kind, await _awaited(self._call(kind, check)))
            except Exception:
                _log.exception("%s check failed", kind)
                return None

        return Response({"results": await asyncio.gather(*map(answer, cast("list[Json]", request["checks"])))}, 200)

    def _call(self, kind: str, check: Json) -> object:
        function = cast("Callable[[Json], object] | None", self._functions.get(kind))
        if function is None:
            raise LookupError(f"Checks has no function for the kind {kind!r}")
        return function(check)


def _result(kind: str, answer: object) -> Json:
    if kind == "access":
        if not isinstance(answer, Collection) or isinstance(answer, str | dict):
            raise TypeError(f"access must return a list of actions, not {type(answer).__name__}")
        return {"allow": [id_of(action) for action in answer]}
    if isinstance(answer, bool):
        return {"accept": answer}
    if not isinstance(answer, dict) or not isinstance(answer.get("accept"), bool):
        raise TypeError(f'{kind} must return True, False or {{"accept": False, "reason": "..."}}')
    # A reason may quote the payload, and frameworks can't encode half of a surrogate pair.
    return {"accept": answer["accept"], "reason": str(answer.get("reason", "")).encode(errors="replace").decode()}
