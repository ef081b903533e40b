"""Uploads and downloads, in blocking and async code."""

import json
import os
import threading
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import httpx2
import pytest

from starling_backend import BackendError


def test_files_arrive_whole_although_responses_are_lost_and_addresses_expire(proxy, connect):
    api, channel, content = connect(proxy.url), uuid.uuid4().hex, os.urandom(1_500_000)

    def break_transfers():
        faults = iter([None, httpx2.Response(502, text="<html>"), httpx2.Response(403, json={"code": "forbidden"})])
        proxy.answer = lambda response: next(faults, response) if "/v1/files/" in response.url.path else response

    break_transfers()
    file = api.upload(channel, bytearray(content), name="noise")
    break_transfers()
    assert api.download(channel, file["id"]) == content
    transfers = [request for request in proxy.requests if "/v1/files/" in request.url.path]
    assert len(transfers) >= 8
    assert not any("Authorization" in request.headers for request in transfers)
    assert api.download(channel, api.upload(channel, b"", name="empty")["id"]) == b""


def test_errors_of_files_say_what_is_wrong(cluster, connect):
    api, channel = connect(cluster.urls), uuid.uuid4().hex
    with pytest.raises(TypeError, match="content must be bytes, not str"):
        api.upload(channel, "hello", name="hello.txt")
    with pytest.raises(BackendError) as caught:
        api.upload(channel, bytes(25_000_001), name="large")
    assert caught.value.code == "too_large"
    file, other = api.upload(channel, b"hello", name="hello.txt"), api.publish(channel, "message")["mid"]
    with pytest.raises(BackendError) as caught:
        api.download(channel, file["id"], mid=other)
    assert caught.value.code == "not_found"


class SlowLine(BaseHTTPRequestHandler):
    """Serves files under /prefix. Each transfer takes over 3 s, except for "stalled", which never ends."""

    def reply(self, body):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.reply(b'{"url": "v1/files/slow"}')

    def do_PUT(self):
        left = size = int(self.headers["Content-Length"])
        while left:
            left -= len(self.rfile.read(min(left, 1_000_000)))
            time.sleep(0.1 if left > size / 2 else 0)  # the rest can be in the system's buffers
        self.reply(json.dumps({"size": size}).encode())

    def do_GET(self):
        if self.path.startswith("/prefix/v1/channels/"):
            self.reply(json.dumps({"url": f"v1/files/{self.path.rpartition('/')[2]}"}).encode())
        elif self.path == "/prefix/v1/files/slow":
            self.reply(b"")
            for _ in range(32):
                time.sleep(0.1)
                self.wfile.write(b"x")
        else:
            self.rfile.read()

    def log_message(self, *_):
        pass


def test_a_transfer_only_times_out_when_it_stalls(connect):
    with ThreadingHTTPServer(("127.0.0.1", 0), SlowLine) as server:
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        try:
            url = f"http://127.0.0.1:{server.server_port}/prefix"
            api = connect(url, timeout=3)
            assert api.upload("a", bytes(64_000_000), name="large") == {"size": 64_000_000}
            assert api.download("a", "slow") == b"x" * 32
            with pytest.raises(BackendError, match="no response"):
                connect(url, timeout=0.5, retries=0).download("a", "stalled")
        finally:
            server.shutdown()
