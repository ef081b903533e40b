"""Webhooks and checks, and the code of the docs and the example."""

import asyncio
import base64
import hmac
import json
import os
import re
import subprocess
import sys
import threading
import time

import flask
import httpx2
import pytest
from werkzeug.serving import make_server

from cluster import KEY, ROOT, TOKEN_SECRET, WEBHOOK_SECRET, Cluster, client, free_ports, until
from starling_backend import Backend, Checks, Webhooks, sign_token


def signed(value, secret=WEBHOOK_SECRET, age=0):
    stamp, body = int(time.time()) - age, json.dumps(value).encode()
    digest = hmac.digest(base64.b64decode(secret[6:]), b"1.%d.%b" % (stamp, body), "sha256")
    signature = f"v1,ü v1,{base64.b64encode(digest).decode()}"
    return {"Webhook-Id": "1", "Webhook-Timestamp": str(stamp), "Webhook-Signature": signature}, body


@pytest.fixture(params=["blocking", "async"])
def respond(request):
    if request.param == "blocking":
        return lambda handler, *args: handler.respond(*args)
    return lambda handler, *args: asyncio.run(handler.respond_async(*args))


def test_handlers_accept_only_recent_requests_with_one_of_their_keys(respond):
    other, events, value = "whsec_" + "B" * 32, [], {"events": [{"id": "ü"}]}
    webhooks = Webhooks(f"{other}\n{WEBHOOK_SECRET}\n", events.append)
    for request, status in [
        (signed(value), 200),
        (signed(value, other), 200),
        (signed(value, "whsec_" + "A" * 32), 401),
        ((signed(value)[0], b"{}"), 401),
        (signed(value, age=400), 401),
        (signed(value, age=-400), 401),
        (({}, b""), 401),
    ]:
        assert respond(webhooks, *request).status == status
        assert status == 200 or respond(Checks(WEBHOOK_SECRET), *request).status == 401
    assert events == 2 * value["events"]


def test_an_exception_fails_only_its_own_check(respond, caplog):
    checks = Checks(WEBHOOK_SECRET, data=lambda check: check["data"]["ok"])
    batch = [{"data": data} for data in ({"ok": True}, None, {"ok": "yes"}, {"ok": False})]
    response = respond(checks, *signed({"kind": "data", "checks": batch}))
    assert response == ({"results": [{"accept": True}, None, None, {"accept": False}]}, 200)
    assert len(caplog.records) == 2


def test_an_async_function_is_not_skipped_silently():
    with pytest.raises(TypeError, match="needs respond_async"):
        Webhooks(WEBHOOK_SECRET, asyncio.sleep).respond(*signed({"events": [0]}))


@pytest.fixture
def example(monkeypatch):
    """The gateways of the example, and the port at which they expect a backend."""
    [port] = free_ports(1)
    manifest = (ROOT / "examples/python/cluster.yaml").read_text().replace(":8000", f":{port}")
    with Cluster(1, 'history.rules=[{channels: ["*"]}]', manifest=manifest) as cluster:
        monkeypatch.setenv("STARLING_URL", cluster.urls[0])
        monkeypatch.setenv("STARLING_KEY", KEY)
        monkeypatch.setenv("TOKEN_SECRET", TOKEN_SECRET)
        monkeypatch.setenv("WEBHOOK_SECRET", WEBHOOK_SECRET)
        yield cluster.urls[0], port


def test_the_code_in_the_docs_works(example, request):
    (url, port), lines = example, []
    scope = {
        "app": flask.Flask("docs"),
        "may_read": lambda member, channel: channel == f"room:{member}",
        "generate": lambda: ["Be", "cause"],
        "print": lambda *words: lines.append(" ".join(words)),
    }
    for block in re.findall(r"^```python\n(.*?)^```", (ROOT / "docs/backends.md").read_text(), re.M | re.S):
        exec(block, scope)
    request.addfinalizer(scope["backend"].close)
    assert (scope["messages"][0]["payload"], lines) == ({"text": "Hello"}, ["done"])

    server = make_server("127.0.0.1", port, scope["app"])
    threading.Thread(target=server.serve_forever).start()
    request.addfinalizer(server.shutdown)
    with client(url, scope["token"]) as ask:
        assert ask("join", channel="room:ben", presence="none")["code"] == "forbidden"
        assert "code" not in ask("join", channel="room:ann", presence="none")
        until(lambda: "member_added room:ann" in lines)
    with client(url, sign_token(TOKEN_SECRET, "ben", channels=["room:ben"])) as ask:
        ask("join", channel="room:ben")
        assert ask("publish", channel="room:ben", type="message", payload="SPAM")["message"] == "No spam"


def test_the_example_works(example):
    url, port = example
    command = [sys.executable, "-Bm", "uvicorn", "backend:app", f"--port={port}"]
    env = {**os.environ, "PYTHONPATH": str(ROOT / "client/python/src")}
    with subprocess.Popen(command, cwd=ROOT / "examples/python", env=env) as server, Backend(url, KEY) as backend:
        try:
            ann, eve = (
                until(lambda u=u: httpx2.get(f"http://127.0.0.1:{port}/token?user={u}").text) for u in ("ann", "eve")
            )
            with client(url, eve) as ask:
                assert ask("join", channel="room:team")["code"] == "forbidden"
            with client(url, ann) as ask:
                ask("join", channel="room:team")
                for payload, reason in [
                    ({"text": "Spam"}, "No spam"),
                    (7, "A message needs a text"),
                    ({"text": "Hi"}, None),
                ]:
                    assert ask("publish", channel="room:team", type="message", payload=payload).get("message") == reason
                greeting = {"state": "done", "items": ["Welcome, ann"]}
                until(lambda: greeting in [each["payload"] for each in backend.history("room:team")["messages"]])
        finally:
            server.kill()
