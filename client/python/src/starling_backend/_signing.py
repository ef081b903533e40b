"""Signs tokens, and verifies the signatures of gateways."""

import base64
import hmac
import re
import time
from collections.abc import Collection, Iterable, Mapping
from typing import Protocol, TypeVar, cast

import jwt

from ._json import decode, id_of, plain, text_of
from .types import Action, Id, Json, NameGrant, PatternGrant

_K = TypeVar("_K", bound=Id)

_TOLERANCE = 300
# Gateways refuse longer tokens.
_MAX_TOKEN_BYTES = 8192
_SECRET = re.compile(r"whsec_((?:[A-Za-z0-9+/]{4}){8,}(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?)")


class Headers(Protocol):
    """The headers of a request, from any framework."""

    def keys(self) -> Iterable[str]: ...
    def __getitem__(self, name: str, /) -> str: ...


class SignatureError(Exception):
    """A request does not come from your gateways."""


def sign_token(
    secret: str,
    member: Id,
    *,
    info: Mapping[str, object] | None = None,
    channels: Collection[Id | NameGrant | PatternGrant] | Mapping[_K, Collection[Action]] | None = None,
    claims: Mapping[str, object] | None = None,
    seconds: int = 600,
    key_id: str | None = None,
) -> str:
    """Returns a token for a client (HS256).

    Args:
        secret: The shared secret in auth.jwt.keys.
        member: The member id.
        info: What others see of the member, such as its name.
        channels: Permissions in addition to the rules. Strings and keys are patterns, so write names that come from
            users as {"name": name}. The default is everything except edit and delete.
        claims: Other claims, such as iss, aud or those that your rules use.
        seconds: How long the token is valid.
        key_id: The kid, if gateways have a JWK Set.

    Raises:
        ValueError: An argument is invalid, or the token would be too long for gateways.
    """
    if not secret:
        raise ValueError("the secret for tokens is missing: set its environment variable")
    # Gateways ignore the line break at the end of the file, too.
    key = secret.rstrip("\r\n").encode()
    if len(key) < 32:
        raise ValueError(f"the secret for tokens must have at least 32 bytes, not {len(key)}")
    if member in (None, ""):
        raise ValueError(f"member must be a member id, not {member!r}")
    if seconds <= 0:
        raise ValueError(f"seconds must be over 0, not {seconds}")
    now = int(time.time())
    content = {"iat": now, "exp": now + seconds, **(claims or {}), "sub": id_of(member)}
    patterns = _listed(channels)
    content |= {name: value for name, value in (("info", info), ("channels", patterns)) if value is not None}
    # PyJWT turns these into numbers.
    content = {name: value if name in ("exp", "iat", "nbf") else plain(value) for name, value in content.items()}
    token = jwt.encode(content, key, "HS256", {"kid": key_id} if key_id else None)
    if len(token) > _MAX_TOKEN_BYTES:
        raise ValueError(
            f"the token has {len(token)} bytes, over the limit of {_MAX_TOKEN_BYTES}: "
            "use fewer claims, and patterns or memberships instead of a list of channels"
        )
    return token


def _listed(ids: object) -> object:
    """Turns ids into strings and any collection into a list, also as the values of a mapping."""
    ids = text_of(ids)
    if isinstance(ids, Mapping):
        return {key: _listed(each) for key, each in ids.items()}
    return list(map(_listed, ids)) if isinstance(ids, Iterable) and not isinstance(ids, str | bytes) else ids


def keys_of(secret: str) -> list[bytes]:
    """Returns the keys in a secret for webhooks or checks, one per line."""
    if not (secret or "").strip():
        raise ValueError("the secret for webhooks and checks is missing: set its environment variable")
    keys = []
    for line in secret.split():
        if not (match := _SECRET.fullmatch(line)):
            raise ValueError("the secret must be whsec_ followed by at least 24 bytes in base64")
        keys.append(base64.b64decode(match[1]))
    return keys


def verify(secret: str, headers: Headers, body: bytes | str) -> dict[str, Json]:
    """Returns the JSON of a webhook or check, given its body as it was sent.

    Raises SignatureError unless a gateway has signed it within five minutes.
    """
    keys = keys_of(secret)
    if isinstance(body, str):
        body = body.encode(errors="replace")
    if not isinstance(body, bytes | bytearray):
        raise TypeError(f"body must be the bytes of the request, not {type(body).__name__}")
    found = {name.lower(): headers[name] for name in headers.keys()}  # noqa: SIM118 - not all are mappings
    stamp = found.get("webhook-timestamp", "")
    if not re.fullmatch(r"[0-9]{1,12}", stamp) or abs(time.time() - int(stamp)) > _TOLERANCE:
        raise SignatureError("webhook-timestamp must be within five minutes of this machine's clock")
    signed = f"{found.get('webhook-id', '')}.{stamp}.".encode(errors="replace") + body
    signatures = found.get("webhook-signature", "").encode(errors="replace").split()
    for key in keys:
        expected = b"v1," + base64.b64encode(hmac.digest(key, signed, "sha256"))
        if any(hmac.compare_digest(expected, signature) for signature in signatures):
            return cast("dict[str, Json]", decode(body))
    raise SignatureError("webhook-signature does not match the secret")
