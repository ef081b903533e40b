"""What a backend meets in production: workers, event loops, proxies, slow networks and odd values."""

import asyncio
import contextlib
import copy
import datetime
import decimal
import enum
import json
import os
import pickle
import socket
import subprocess
import sys
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor

import httpx2
import jwt
import pydantic
import pytest
from django.utils.functional import lazystr

from cluster import KEY, ROOT, TOKEN_SECRET, WEBHOOK_SECRET, free_ports
from starling_backend import AsyncBackend, BackendError, Checks, sign_token
from starling_backend._json import decode
from test_receive import signed

FORKS = f"""
import os, sys
from starling_backend import Backend

backend = Backend(sys.argv[1], "{KEY}", timeout=20, retries=0)
backend.channels()
for n in range(4):
    if os.fork() == 0:
        names = {{backend.channel(n)["name"] for _ in range(50)}}
        backend.close()
        os._exit(names != {{str(n)}})
print([os.wait()[1] for _ in range(4)], backend.channel("parent")["name"])
"""


def test_forked_workers_get_their_own_responses(cluster):
    env = {**os.environ, "PYTHONPATH": str(ROOT / "client/python/src")}
    output = subprocess.check_output([sys.executable, "-Bc", FORKS, cluster.urls[0]], env=env, text=True)
    assert output == "[0, 0, 0, 0] parent\n"


def test_event_loops_and_threads_can_share_an_async_backend(cluster):
    backend = AsyncBackend(cluster.urls[0], KEY, retries=0)
    with ThreadPoolExecutor(3) as threads:
        names = threads.map(lambda n: asyncio.run(backend.channel(n))["name"], range(12))
        assert list(names) == list(map(str, range(12)))


def test_djangos_lazy_translations_are_sent_as_text(cluster, connect):
    api, room, text = connect(cluster.urls[0]), uuid.uuid4(), lazystr("Offer accepted")
    api.publish(room, "m", {"text": text})
    assert api.history(room)["messages"][0]["payload"] == {"text": "Offer accepted"}
    token = sign_token(TOKEN_SECRET, "ann", info={"name": text}, channels=["*"])
    assert jwt.decode(token, TOKEN_SECRET, ["HS256"])["info"] == {"name": "Offer accepted"}


def test_ids_can_be_numbers_and_uuids_and_payloads_can_have_dates_and_decimals(cluster, connect):
    api, room, ann = connect(cluster.urls[0]), uuid.uuid4(), uuid.uuid4()
    payload = {"day": datetime.date(2030, 1, 2), ann: [decimal.Decimal("0.10"), datetime.time(3, 4)]}
    sent = {"day": "2030-01-02", str(ann): ["0.10", "03:04:00"]}
    api.publish(room, "m", payload, member=7, except_member=ann, idempotency_key=uuid.uuid4())
    api.publish_batch([{"channel": room, "type": "m", "from": 8, "exceptMember": 9}], idempotency_key=room.int)
    api.open(room, "turn", payload, member=9).end()
    api.send(7, "m", member=8, channel=42)
    messages = api.history(room)["messages"]
    assert ([each["from"] for each in messages], messages[0]["payload"]) == (["7", "8", "9"], sent)
    assert api.unread(ann, [room, 42])["unread"] == {str(room): 3, "42": 0}

    until = datetime.datetime(2100, 1, 1, tzinfo=datetime.UTC)
    token = sign_token(TOKEN_SECRET, ann, info=payload, channels=[room, 42], claims={"exp": until})
    claims = jwt.decode(token, TOKEN_SECRET, ["HS256"])
    assert (claims["sub"], claims["info"], claims["channels"]) == (str(ann), sent, [str(room), "42"])
    assert claims["exp"] == until.timestamp()


def test_an_enum_stands_for_its_value_and_bytes_are_no_id(cluster, connect):
    api, name = connect(cluster.urls[0]), uuid.uuid4().hex
    room, ann = enum.Enum("Room", {"ONE": name}, type=str).ONE, enum.Enum("User", {"ANN": 7}, type=int).ANN
    api.publish(room, "m", member=ann)
    assert [each["from"] for each in api.history(name)["messages"]] == ["7"]
    claims = jwt.decode(sign_token(TOKEN_SECRET, ann, channels={room}), TOKEN_SECRET, ["HS256"])
    assert (claims["sub"], claims["channels"]) == ("7", [name])
    for call in (lambda: sign_token(TOKEN_SECRET, b"7"), lambda: api.disconnect(b"7")):
        with pytest.raises(TypeError, match="not bytes"):
            call()


@pytest.mark.parametrize("odd", ["[" * 9_000 + '"]\\"spam"' + "]" * 9_000, "9" * 5_000, "1e999"], ids=len)
def test_every_payload_that_a_gateway_accepts_can_be_read_and_written_again(odd, cluster, connect):
    channel = uuid.uuid4().hex
    headers = {"Authorization": f"Bearer {KEY}", "Content-Type": "application/json"}
    url = f"{cluster.urls[0]}/v1/channels/{channel}/publish"
    httpx2.post(url, headers=headers, content=f'{{"type":"m","payload":{odd}}}').raise_for_status()
    [message] = connect(cluster.urls[0]).history(channel)["messages"]
    assert odd.strip('[]"\\') in json.dumps(message, allow_nan=False)
    assert pickle.dumps(copy.deepcopy(message))
    assert pydantic.TypeAdapter(dict).dump_json(message)
    connect(cluster.urls[0]).publish(channel, "m", [datetime.date(2030, 1, 2), message])

    checks = Checks(WEBHOOK_SECRET, message=lambda check: bool(str(check["payload"])))
    request = signed(f'{{"kind":"message","checks":[{{"payload":{odd}}},{{"payload":1}}]}}'.encode())
    assert checks.respond(*request) == ({"results": 2 * [{"accept": True}]}, 200)


def test_the_channels_of_a_token_can_be_any_collection():
    room = enum.Enum("Room", {"GENERAL": "general"}).GENERAL
    for channels, claim in [({7: "name"}.keys(), ["7"]), ({room: {"join"}}, {"general": ["join"]})]:
        token = sign_token("s" * 32, "ann", channels=channels)
        assert jwt.decode(token, "s" * 32, ["HS256"])["channels"] == claim


def test_ordinary_json_is_read_unchanged():
    value = [{'"[{\\': [10**30, 0.1, "]" * 600 + "\\", "[" * 600]} for _ in range(300)]
    assert decode(json.dumps(value).encode()) == value
    assert decode(b'"\xff"') == "\ufffd"


def test_timeout_ends_an_attempt_whose_name_is_not_resolved(connect, monkeypatch):
    done = threading.Event()
    url = f"http://localhost:{free_ports(1)[0]}"
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_, **__: done.wait(30) and [])
    try:
        with pytest.raises(BackendError, match="Timeout"):
            connect(url, timeout=0.3, retries=0).channels()
    finally:
        done.set()


@pytest.mark.parametrize("start", [b"HTTP/1.1 200 OK\r\nX: ", b"HTTP/1.1 200 OK\r\nContent-Length: 99999\r\n\r\n"])
def test_timeout_ends_an_attempt_whose_response_trickles_in(start, connect):
    done = threading.Event()

    def trickle():
        with contextlib.suppress(OSError), server.accept()[0] as connection:
            connection.sendall(start)
            while not done.wait(0.01):
                connection.sendall(b" ")

    with socket.create_server(("127.0.0.1", 0)) as server, ThreadPoolExecutor() as threads:
        server.settimeout(30)
        threads.submit(trickle)
        try:
            with pytest.raises(BackendError, match="Timeout"):
                connect(f"http://127.0.0.1:{server.getsockname()[1]}", timeout=0.3, retries=0).channels()
        finally:
            done.set()


@pytest.mark.parametrize(
    ("variables", "is_proxied"),
    [
        ({"https_proxy": "socks5h://{}"}, False),
        ({"all_proxy": "socks4://{}", "no_proxy": "example.com, 127.0.0.1"}, False),
        ({"http_proxy": "{}", "no_proxy": "[::1],fd00::/8,127.0.0.0/8"}, False),
        ({"http_proxy": "{}", "no_proxy": "[::1],27.0.0.1"}, True),
    ],
)
def test_a_proxy_is_used_only_if_it_is_meant_for_the_gateway(variables, is_proxied, cluster, connect, monkeypatch):
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    for name, value in variables.items():
        monkeypatch.setenv(name, value.format(f"127.0.0.1:{free_ports(1)[0]}"))
    with pytest.raises(BackendError, match="no response") if is_proxied else contextlib.nullcontext():
        connect(cluster.urls[0], retries=0).channels()
