"""The connections to the gateways: each process and event loop has its own."""

import asyncio
import contextlib
import ipaddress
import os
import socket
import ssl
import threading
import time
import urllib.request
from collections.abc import AsyncGenerator, AsyncIterator, Callable, Iterable, Mapping
from concurrent.futures import Future
from contextvars import ContextVar
from urllib.parse import urlsplit

import httpcore2
import httpx2

# Each writer needs a connection, and must not wait for one.
_LIMITS = httpx2.Limits(max_connections=None, max_keepalive_connections=100)

# Bodies are written in pieces, each with its own timeout.
_WRITE_BYTES = 16 * 1024

# Returns how long the blocking request of this thread may still wait.
_seconds_left: ContextVar[Callable[[], float]] = ContextVar("seconds_left")


class Connections:
    """Sends requests to some addresses. Threads, event loops and forked processes can share it."""

    def __init__(self, urls: Iterable[str], tls: ssl.SSLContext | None) -> None:
        self._tls = tls or httpx2.create_ssl_context()
        self._proxies = {_origin(url): _proxy_for(url) for url in urls}
        # A forked process must neither use the connections of its parent, nor close them.
        self._blocking: dict[int, httpx2.Client] = {}
        self._async: dict[tuple[int, asyncio.AbstractEventLoop], _LoopClient] = {}

    def send(self, request: httpx2.Request, timeout: float, *, patient: bool) -> httpx2.Response:
        """Returns the whole response within timeout seconds, or raises a RequestError.

        If it is patient, it only times out after that long without progress.
        """
        pid = os.getpid()
        client = self._blocking.get(pid) or self._blocking.setdefault(pid, self._new_client())
        deadline = time.monotonic() + timeout
        _seconds_left.set(lambda: timeout if patient else deadline - time.monotonic())
        return client.send(request)

    async def send_async(self, request: httpx2.Request, seconds: float, *, patient: bool) -> httpx2.Response:
        """Like send."""
        client = await self._loop_client()
        if patient:
            request.stream = _Pieces(request.content)
            request.extensions = {"timeout": httpx2.Timeout(seconds).as_dict()}
            return await client.send(request)
        try:
            async with asyncio.timeout(seconds):
                return await client.send(request)
        except TimeoutError as error:
            raise httpx2.TimeoutException(f"timed out after {seconds} s") from error

    def close(self) -> None:
        if client := self._blocking.pop(os.getpid(), None):
            client.close()

    async def aclose(self) -> None:
        """Closes the blocking connections, and those of this event loop. Other loops close theirs when they end."""
        self.close()
        if own := self._async.pop((os.getpid(), asyncio.get_running_loop()), None):
            await own.lifetime.aclose()

    def _new_client(self) -> httpx2.Client:
        mounts = {origin: _Transport(self._tls, proxy) for origin, proxy in self._proxies.items()}
        return httpx2.Client(mounts=mounts, verify=self._tls, trust_env=False, timeout=None)

    async def _loop_client(self) -> httpx2.AsyncClient:
        key = pid, _ = os.getpid(), asyncio.get_running_loop()
        own = self._async.get(key)
        if own and not own.client.is_closed:
            return own.client
        for other_pid, loop in self._async.copy():
            if other_pid == pid and loop.is_closed():
                self._async.pop((pid, loop), None)
        mounts = {
            origin: httpx2.AsyncHTTPTransport(verify=self._tls, limits=_LIMITS, proxy=proxy)
            for origin, proxy in self._proxies.items()
        }
        client = httpx2.AsyncClient(mounts=mounts, verify=self._tls, trust_env=False, timeout=None)
        own = self._async[key] = _LoopClient(client)
        await anext(own.lifetime)
        return client


class _Pieces(httpx2.AsyncByteStream):
    """A body whose pieces each get the whole timeout for writing."""

    def __init__(self, content: bytes) -> None:
        self._content = content

    async def __aiter__(self) -> AsyncIterator[bytes]:
        for start in range(0, len(self._content), _WRITE_BYTES):
            yield self._content[start : start + _WRITE_BYTES]


class _LoopClient:
    """A client that is closed with its event loop: asyncio.run ends the generators that are still open."""

    def __init__(self, client: httpx2.AsyncClient) -> None:
        self.client = client
        self.lifetime = _closing(client)


async def _closing(client: httpx2.AsyncClient) -> AsyncGenerator[None]:
    try:
        yield
    finally:
        await client.aclose()


def _origin(url: str) -> str:
    parts = httpx2.URL(url)
    return f"{parts.scheme}://{parts.netloc.decode()}"


def _proxy_for(url: str) -> str | None:
    """Returns the proxy that the environment names for an address. httpx2 would also parse those of other hosts."""
    parts, proxies = urlsplit(url), urllib.request.getproxies()
    proxy = proxies.get(parts.scheme) or proxies.get("all")
    if not proxy or _is_excluded(url, proxies):
        return None
    return proxy if "://" in proxy else f"http://{proxy}"


def _is_excluded(url: str, proxies: Mapping[str, str]) -> bool:
    """Reports whether NO_PROXY names a host, its domain or its network."""
    parts = urlsplit(url)
    host = parts.hostname or ""
    for entry in proxies.get("no", "").lower().replace(",", " ").split():
        name = entry.removeprefix(f"{parts.scheme}://").removesuffix(f":{parts.port}").strip("[]").lstrip("*.")
        if entry == "*" or host == name or host.endswith(f".{name}"):
            return True
        with contextlib.suppress(ValueError):
            if ipaddress.ip_address(host) in ipaddress.ip_network(name, strict=False):
                return True
    return False


class _Transport(httpx2.HTTPTransport):
    """Ends a request at its deadline. The timeouts of httpx2 begin anew with each byte that arrives."""

    def __init__(self, tls: ssl.SSLContext, proxy: str | None) -> None:
        super().__init__(verify=tls, limits=_LIMITS, proxy=proxy)
        # httpcore2 has an option for this, which httpx2 does not pass on.
        self._pool._network_backend = _Network()


def _left() -> float:
    seconds = _seconds_left.get()()
    if seconds <= 0:
        raise httpcore2.ReadTimeout("timed out")
    return seconds


def _addresses(host: str, port: int) -> list[str]:
    """Resolves a name before the deadline, or raises OSError. A thread does it, because getaddrinfo has no timeout."""
    with contextlib.suppress(ValueError):
        return [str(ipaddress.ip_address(host))]
    addresses: Future[list[str]] = Future()

    def resolve() -> None:
        try:
            found = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)
            addresses.set_result([str(each[4][0]) for each in found])
        except Exception as error:
            addresses.set_exception(error)

    try:
        threading.Thread(target=resolve, daemon=True).start()
    except RuntimeError:  # Python is exiting, or has no threads left
        resolve()
    return addresses.result(_left())


class _Network(httpcore2.NetworkBackend):
    def connect_tcp(self, host: str, port: int, *_: object, **__: object) -> httpcore2.NetworkStream:
        try:
            *others, last = _addresses(host, port)
        except TimeoutError as error:
            raise httpcore2.ConnectTimeout("timed out resolving the name") from error
        except OSError as error:
            raise httpcore2.ConnectError(error) from error
        # An address that does not answer must leave time for the next.
        for address in others:
            with contextlib.suppress(httpcore2.ConnectError, httpcore2.ConnectTimeout):
                return _Stream(httpcore2.SyncBackend().connect_tcp(address, port, _left() / 2))
        return _Stream(httpcore2.SyncBackend().connect_tcp(last, port, _left()))


class _Stream(httpcore2.NetworkStream):
    def __init__(self, stream: httpcore2.NetworkStream) -> None:
        self._stream = stream

    def read(self, max_bytes: int, *_: object, **__: object) -> bytes:
        return self._stream.read(max_bytes, _left())

    def write(self, buffer: bytes, *_: object, **__: object) -> None:
        # A large write would get its timeout anew each time that it has to wait.
        for start in range(0, len(buffer), _WRITE_BYTES):
            self._stream.write(buffer[start : start + _WRITE_BYTES], _left())

    def start_tls(
        self, ssl_context: ssl.SSLContext, server_hostname: str | None = None, *_: object, **__: object
    ) -> httpcore2.NetworkStream:
        return _Stream(self._stream.start_tls(ssl_context, server_hostname, _left()))

    def close(self) -> None:
        self._stream.close()

    def get_extra_info(self, info: str) -> object:
        return self._stream.get_extra_info(info)
