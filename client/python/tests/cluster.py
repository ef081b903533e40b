"""Real gateways, a proxy in front of them, and a client."""

import atexit
import base64
import contextlib
import itertools
import json
import os
import random
import socket
import subprocess
import tempfile
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import httpx2
from websockets.sync.client import connect

ROOT = Path(__file__).parents[3]
KEY, TOKEN_SECRET = "k" * 32, "t" * 32
WEBHOOK_SECRET = "whsec_" + base64.b64encode(b"w" * 32).decode()
AUTH = """auth={type: JWT, jwt: {keys: [{name: a, secretRef: {name: app, key: token}}]},
    apiKeysSecretRef: {name: app, key: keys}}"""


def until(condition):
    deadline = time.monotonic() + 60
    while time.monotonic() < deadline:
        with contextlib.suppress(httpx2.TransportError):
            if value := condition():
                return value
        time.sleep(0.02)
    raise TimeoutError


def free_ports(count):
    """Returns ports below those that the kernel and `starling up` choose.

    Other tests don't take them: until it exits, this process listens 4,000 ports higher.
    """
    ports = []
    while len(ports) < count:
        port = random.randrange(11000, 15000)
        with contextlib.suppress(OSError):
            atexit.register(socket.create_server(("127.0.0.1", port + 4000)).close)
            socket.create_server(("127.0.0.1", port)).close()
            ports.append(port)
    return ports


class Cluster(contextlib.ExitStack):
    def __init__(self, count, *settings, manifest=None, **secrets):
        super().__init__()
        folder = Path(self.enter_context(tempfile.TemporaryDirectory()))
        (folder / "app").mkdir()
        mesh_key = base64.b64encode(os.urandom(32)).decode()
        secrets |= {"keys": f"test {KEY}", "token": TOKEN_SECRET, "webhook": WEBHOOK_SECRET, "mesh": mesh_key}
        secrets |= {"STARLING_KEY": KEY, "TOKEN_SECRET": TOKEN_SECRET, "WEBHOOK_SECRET": WEBHOOK_SECRET}
        for name, value in {**secrets, "manifest": manifest or ""}.items():
            (folder / "app" / name).write_text(value)
        addresses = [f"127.0.0.1:{port}" for port in free_ports(3 * count)]
        clients, self.admins, meshes = addresses[::3], addresses[1::3], addresses[2::3]
        flags = ["--secrets", folder, "--mesh-key-file", folder / "app/mesh", "--join", ",".join(meshes)]
        flags += ["--file", folder / "app/manifest"] if manifest else ["--set", AUTH]
        flags += [f"--set={each}" for each in (*settings, "observability.logLevel=Warn")]
        self.urls = [f"http://{address}" for address in clients]
        self.commands = []
        for i in range(count):
            own = [f"--node-name=gw-{i}", "--listen", clients[i], "--admin-listen", self.admins[i]]
            self.commands.append([os.environ["STARLING"], "gateway", *own, "--mesh-listen", meshes[i], *flags])

    def __enter__(self):
        return self.start()

    def start(self):
        try:
            self.processes = []
            for command in self.commands:
                self.processes.append(self.enter_context(subprocess.Popen(command)))
                self.callback(self.processes[-1].kill)
            with httpx2.Client() as http:
                for admin in self.admins:
                    until(lambda a=admin: http.get(f"http://{a}/readyz").is_success)
                    until(lambda a=admin: len(http.get(f"http://{a}/status").json()["peers"]) == len(self.urls) - 1)
        except BaseException:
            self.close()
            raise
        return self


class Proxy(contextlib.ExitStack):
    """Sends each request to the next gateway, and records it. answer may replace the response, or drop it."""

    def __init__(self, urls):
        super().__init__()
        self.requests = []
        self.answer = lambda response: response
        http, turns, proxy = self.enter_context(httpx2.Client(timeout=30)), itertools.cycle(urls), self

        class Handler(BaseHTTPRequestHandler):
            def forward(self):
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                request = httpx2.Request(
                    self.command, next(turns) + self.path, headers=self.headers.items(), content=body
                )
                proxy.requests.append(request)
                with contextlib.suppress(httpx2.TransportError, OSError):
                    if response := proxy.answer(http.send(request)):
                        self.send_response(response.status_code)
                        self.send_header("Retry-After", response.headers.get("Retry-After", ""))
                        self.end_headers()
                        self.wfile.write(response.content)

            do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = forward

            def log_message(self, *_):
                pass

        server = self.enter_context(ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        self.callback(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}"


@contextlib.contextmanager
def client(url, token):
    """Connects, and yields a function that makes a request and returns the payload of its reply or error."""
    with connect(f"ws{url[4:]}/ws", additional_headers={"Authorization": f"Bearer {token}"}, max_queue=None) as ws:
        ids = itertools.count(1)

        def request(kind, /, **payload):
            number = next(ids)
            ws.send(json.dumps({"type": kind, "id": number, "payload": payload}))
            while (frame := json.loads(ws.recv(60))).get("id") != number:
                pass
            return frame["payload"]

        yield request
