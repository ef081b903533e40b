"""Starling for backends: tokens, the HTTP API, webhooks, checks and open messages."""

from . import types
from ._backend import AsyncBackend, Backend
from ._http import BackendError
from ._receive import Checks, Response, Webhooks
from ._signing import SignatureError, sign_token, verify
from ._writer import AsyncWriter, Stopped, Writer

__all__ = [
    "AsyncBackend",
    "AsyncWriter",
    "Backend",
    "BackendError",
    "Checks",
    "Response",
    "SignatureError",
    "Stopped",
    "Webhooks",
    "Writer",
    "sign_token",
    "types",
    "verify",
]
