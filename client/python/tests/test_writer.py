"""Open messages."""

import asyncio
import itertools
import signal
import threading
import time

import pytest

from cluster import KEY, TOKEN_SECRET, Cluster, Proxy, client, until
from starling_backend import AsyncBackend, Backend, BackendError, sign_token
from starling_backend._writer import Sender


@pytest.fixture
def backend(cluster):
    with Backend(cluster.urls, KEY) as backend:
        yield backend


def stored(backend, channel):
    return backend.history(channel)["messages"][-1]["payload"]


def test_the_text_is_exact_with_rotating_gateways_and_lost_responses_and_while_gateways_fail():
    text = 'Grüße 👩‍👩‍👧 <"你好"> 🙂\n' * 40
    with (
        Cluster(3, 'history.rules=[{channels: ["*"]}]') as cluster,
        Proxy(cluster.urls) as proxy,
        Backend(proxy.url, KEY) as backend,
    ):
        # A busy machine would stretch a number of steps, and a gateway exits after a long pause.
        resume = threading.Timer(1.5, cluster.processes[1].send_signal, [signal.SIGCONT])
        with backend.open("ai", "turn") as answer:
            proxy.answer = lambda response: None if len(proxy.requests) % 10 < 3 else response
            for i, delta in enumerate(text):
                answer.add({"type": "text-delta", "delta": delta})
                time.sleep(0.005)
                if i == 200:
                    cluster.processes[1].send_signal(signal.SIGSTOP)
                    resume.start()
                if i == 700:
                    resume.join()
                    cluster.processes[2].kill()
            answer.add({"type": "finish"})
        assert (answer.state, cluster.processes[2].wait(30)) == ("done", -signal.SIGKILL)
        for url in cluster.urls[:2]:
            with Backend(url, KEY) as gateway:
                until(lambda: stored(gateway, "ai")["state"] != "open")
                assert stored(gateway, "ai")["items"] == [{"type": "text-delta", "delta": ""}, text, {"type": "finish"}]


def test_a_writer_repeats_everything_after_all_gateways_restart(postgres):
    settings = "storage.postgres.urlSecretRef={name: app, key: db}", 'history.rules=[{channels: ["*"], keep: 1h}]'
    with (
        Cluster(1, *settings, db=postgres.replace("/postgres?", "/template1?")) as cluster,
        Backend(cluster.urls, KEY, retries=20) as backend,
    ):
        with backend.open("ai", "turn", lease_seconds=120) as answer:
            answer.add("Before, ")
            until(lambda: stored(backend, "ai")["items"])
            cluster.processes[0].kill()
            cluster.processes[0].wait()
            answer.add("during ")
            cluster.start()
            answer.add("and after.")
        assert stored(backend, "ai") == {"state": "done", "items": ["Before, during and after."]}


def test_a_silent_minute_in_a_tool_loses_nothing_even_if_it_blocks_the_event_loop(cluster, backend):
    async def write():
        async with AsyncBackend(cluster.urls, KEY) as other, other.open("silent:async", "turn") as answer:
            answer.add("Let me look. ")
            time.sleep(60)  # noqa: ASYNC251
            answer.add("Found it.")

    with backend.open("silent:blocking", "turn") as answer:
        answer.add("Let me look. ")
        asyncio.run(write())
        answer.add("Found it.")
    for channel in ("silent:async", "silent:blocking"):
        assert stored(backend, channel) == {"state": "done", "items": ["Let me look. Found it."]}


def test_a_clients_stop_leaves_the_block(cluster, backend):
    with client(cluster.urls[1], sign_token(TOKEN_SECRET, "ann", channels=["*"])) as ask:
        ask("join", channel="stop")
        with backend.open("stop", "turn") as answer:
            assert ask("stop", channel="stop", mid=answer.mid)["state"] == "stopped"
            until(lambda: answer.add("more"))
    assert answer.state == stored(backend, "stop")["state"] == "stopped"


def test_a_stop_cancels_a_silent_async_model_but_not_its_task(cluster):
    async def write():
        async with AsyncBackend(cluster.urls, KEY) as backend:
            async with backend.open("cancel", "turn") as answer:
                await backend.append("cancel", answer.mid, end="stopped")
                await asyncio.sleep(60)
                pytest.fail("the model was not cancelled")
            await asyncio.sleep(0)
            return answer.state, asyncio.current_task().cancelling()

    assert asyncio.run(write()) == ("stopped", 0)


def test_a_cancelled_task_ends_the_message_as_failed(cluster, backend):
    async def model():
        yield "So"
        asyncio.current_task().cancel()
        await asyncio.sleep(60)

    async def write():
        async with AsyncBackend(cluster.urls, KEY) as other:
            await (await other.open("cancelled", "turn")).pipe(model())

    with pytest.raises(asyncio.CancelledError):
        asyncio.run(write())
    assert stored(backend, "cancelled") == {"state": "failed", "items": ["So"]}


def test_an_exception_or_too_much_text_ends_the_message_as_failed(backend):
    with pytest.raises(TypeError, match="not JSON serializable"):
        backend.open("broken", "turn").pipe(["So", b"bytes"])
    assert stored(backend, "broken") == {"state": "failed", "items": ["So"]}

    chunks = ["So", {"type": "error", "errorText": "no credit"}, {"type": "finish"}]
    assert backend.open("reported", "turn").pipe(chunks) == "failed"
    assert stored(backend, "reported") == {"state": "failed", "items": chunks}

    with pytest.raises(BackendError) as caught:
        backend.open("endless", "turn").pipe(itertools.repeat("x" * 10_000))
    assert (caught.value.code, stored(backend, "endless")["state"]) == ("too_large", "failed")


def test_a_writer_gives_up_after_one_lease(proxy, connect):
    answer = connect(proxy.url).open("away", "turn", lease_seconds=5)
    proxy.answer = lambda _: None
    until(lambda: answer.state == "failed")
    with pytest.raises(BackendError, match="no response"):
        answer.end()


def test_a_writer_with_the_shortest_lease_waits_for_a_gateway_that_takes_2_s_to_answer():
    def post(_path, _body, timeout):
        if timeout <= 2:
            raise TimeoutError
        return {"state": "done", "length": 0}

    assert Sender("m", 5, post).end("done").result() == "done"


@pytest.mark.parametrize("state", ["done", "stopped"])
def test_it_stores_what_the_ai_sdk_keeps(proxy, backend, state):
    def version(i):
        return {"type": "data-document", "id": "1", "data": f"{'x' * 5000}{i}"}

    output = {"type": "tool-output-available", "toolCallId": "c", "output": 2}
    with Backend(proxy.url, KEY) as api, api.open(f"kept:{state}", "turn") as answer:
        for chunk in (version(0), {**output, "output": 1, "preliminary": True}, output):
            answer.add(chunk)
        for i in range(1, 251):
            for chunk in ({"delta": "a"}, version(i), {"type": "data-secret", "data": 4711, "transient": True}):
                answer.add(chunk)
        answer.add({"delta": "\ud83d"})
        until(lambda: stored(backend, f"kept:{state}")["items"].count("a") == 250)
        answer.add({"delta": "\ude42"})
        until(lambda: "🙂" in stored(backend, f"kept:{state}")["items"])
        if state == "stopped":
            backend.append(f"kept:{state}", answer.mid, end="stopped")
    items = [version(250), output, {"delta": ""}, "a" * 250 + "🙂"]
    assert stored(backend, f"kept:{state}") == {"state": state, "items": items}
    passed = b"".join(request.content for request in proxy.requests if request.url.path.endswith("/publish"))
    assert (passed.count(b'"data":4711'), b'x250"' in passed) == (250, True)


@pytest.mark.parametrize(
    ("chunks", "state"),
    [
        ([{"type": "text-end"}, {"type": "finish"}], "done"),
        ([], "stopped"),
        ([{"type": "text-end"}, {"type": "tool-input-start"}], "stopped"),
        ([{"type": "text-end"}, {"type": "tool-input-start"}, {"type": "tool-input-available"}], "done"),
        ([{"type": "text-end"}, {"type": "abort"}], "stopped"),
        ([{"type": "finish", "finishReason": "interrupted"}], "stopped"),
        ([{"type": "text-end"}, {"type": "start-step"}], "stopped"),
        ([{"type": "finish"}, {"type": "start"}], "stopped"),
        ([{"type": "finish"}, {"type": "start-step"}, {"type": "finish-step"}], "stopped"),
        ([{"type": "start-step"}, {"type": "text-end"}, {"type": "finish", "finishReason": "other"}], "done"),
        ([{"type": "finish", "finishReason": "other"}], "stopped"),
        ([{"type": "text-end"}, {"type": "finish", "finishReason": "length"}], "stopped"),
    ],
)
def test_an_answer_that_was_cut_off_is_not_done(backend, chunks, state):
    assert backend.open("cut", "turn").pipe([{"type": "start"}, {"type": "text-start"}, *chunks]) == state
    assert state == "done" or stored(backend, "cut")["items"][-1]["type"] in ("abort", "finish")


def test_metadata_that_changes_nothing_is_dropped(backend):
    a, b = ({"type": "message-metadata", "messageMetadata": value} for value in (1, 2))
    backend.open("metadata", "turn").pipe([a, "x", a, "y", b, a])
    assert stored(backend, "metadata")["items"] == [a, "xy", b, a]


def test_only_one_call_gets_a_writer_even_if_its_response_is_lost(proxy, backend):
    proxy.answer = lambda response: response if len(proxy.requests) > 1 else None
    with Backend(proxy.url, KEY) as api, api.open("once", "turn", idempotency_key="k") as answer:
        with pytest.raises(BackendError) as caught:
            backend.open("once", "turn", idempotency_key="k")
        answer.add("Mine.")
    assert caught.value.code == "idempotency_key_reused"
    assert stored(backend, "once") == {"state": "done", "items": ["Mine."]}
