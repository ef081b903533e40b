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
from types import ModuleType

import django.conf
import django.test
import django.urls
import fastapi
import flask
import httpx2
import pytest
from werkzeug.serving import make_server

from cluster import KEY, ROOT, TOKEN_SECRET, WEBHOOK_SECRET, Cluster, client, free_ports, until
from starling_backend import Backend, Checks, Webhooks, sign_token


def signed(value, secret=WEBHOOK_SECRET, age=0):
    stamp, body = int(time.time()) - age, value if isinstance(value, bytes) else json.dumps(value).encode()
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


def test_only_its_own_function_answers_a_deletion(respond):
    request = signed({"kind": "deletion", "checks": [{"type": "offer"}, {"type": "message"}]})
    checks = Checks(WEBHOOK_SECRET, deletion=lambda check: check["type"] != "offer")
    assert respond(checks, *request).body == {"results": [{"accept": False}, {"accept": True}]}
    assert respond(Checks(WEBHOOK_SECRET, message=lambda _: True), *request).body == {"results": [None, None]}


def test_a_notice_fails_alone(respond):
    sent = []
    webhooks = Webhooks(WEBHOOK_SECRET, lambda event: sent.append(event["member"]))
    events = [{"id": "1", "type": "messages_unread"}, {"id": "2", "type": "messages_unread", "member": "zoe"}]
    assert respond(webhooks, *signed({"events": events})) == ({"failed": ["1"]}, 500)
    with pytest.raises(KeyError):
        respond(webhooks, *signed({"events": [event | {"type": "member_added"} for event in events]}))
    assert sent == ["zoe"]


def test_an_async_function_is_not_skipped_silently():
    with pytest.raises(TypeError, match="needs respond_async"):
        Webhooks(WEBHOOK_SECRET, asyncio.sleep).respond(*signed({"events": [{"type": "member_added"}]}))


def printed(framework):
    """Returns the code that the docs have for a framework."""
    text = (ROOT / "docs/backends.md").read_text()
    return re.search(rf"^```py\w*\n(# {framework}\n.*?)^```", text, re.M | re.S)[1]


def post_to_fastapi(scope, headers, body):
    async def post():
        async with httpx2.AsyncClient(transport=httpx2.ASGITransport(scope["app"]), base_url="http://app") as http:
            return await http.post("/starling/checks", headers=headers, content=body)

    scope["app"] = fastapi.FastAPI()
    exec(printed("FastAPI"), scope)
    response = asyncio.run(post())
    return response.status_code, response.json()


def post_to_django(scope, headers, body):
    if not django.conf.settings.configured:
        django.conf.settings.configure(MIDDLEWARE=["django.middleware.csrf.CsrfViewMiddleware"], ALLOWED_HOSTS=["*"])
    scope["__name__"] = "views"
    exec(printed("Django"), scope)
    urls = ModuleType("urls")
    urls.urlpatterns = [django.urls.path("starling/checks", scope["answer_checks"])]
    with django.test.override_settings(ROOT_URLCONF=urls):
        http = django.test.Client(enforce_csrf_checks=True)
        response = http.post("/starling/checks", body, "application/json", headers=headers)
    return response.status_code, response.json()


def post_to_flask(scope, headers, body):
    scope["app"] = flask.Flask("docs")
    exec(printed("Flask"), scope)
    response = scope["app"].test_client().post("/starling/checks", headers=headers, data=body)
    return response.status_code, response.json


@pytest.mark.parametrize("post", [post_to_fastapi, post_to_django, post_to_flask])
def test_handlers_work_as_printed_in_each_framework(post):
    scope = {"checks": Checks(WEBHOOK_SECRET, message=lambda check: {"accept": False, "reason": check["payload"]})}
    headers, body = signed('{"kind": "message", "checks": [{"payload": "é\\ud800"}]}'.encode())
    headers["Webhook-Signature"] = headers["Webhook-Signature"].split()[1]
    assert post(scope, headers, body) == (200, {"results": [{"accept": False, "reason": "é?"}]})
    assert post(scope, headers, b"{}")[0] == 401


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
        assert "code" not in ask("join", channel="room:ann")
        until(lambda: "member_added room:ann" in lines)
    with client(url, sign_token(TOKEN_SECRET, "ben", channels=["room:ben"])) as ask:
        ask("join", channel="room:ben")
        assert ask("publish", channel="room:ben", type="message", payload="SPAM")["message"] == "No spam"
        assert ask("publish", channel="room:ben", type="offer.accepted", payload="Hi")["code"] == "rejected"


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
                assert ask("publish", channel="room:team", type="greeting", payload={"text": ""})["code"] == "rejected"
                greeting = {"state": "done", "items": ["Welcome, ann"]}
                until(lambda: greeting in [each["payload"] for each in backend.history("room:team")["messages"]])
        finally:
            server.kill()
