"""The package, installed outside the checkout."""

import os
import re
import shutil
import subprocess
import sys

import pytest

from cluster import KEY, ROOT

USE = f"""
import asyncio, sys
from typing import assert_type
from starling_backend import AsyncBackend, Backend, __file__ as file, types

async def main() -> None:
    async with AsyncBackend(sys.argv[1], "{KEY}") as backend:
        page = assert_type(await backend.history("installed"), types.HistoryPage)
        print(page["messages"][-1]["payload"], "installed-here" in file)

assert_type(Backend(sys.argv[1], "{KEY}").publish("installed", "message", "hello"), types.Published)
asyncio.run(main())
"""


def run(*command, **options):
    return subprocess.run(command, check=True, text=True, stdout=subprocess.PIPE, **options).stdout


def build(folder):
    run(ROOT / "client/python/build.sh", "1.2.3-rc.1", folder)
    return {file.name: file.read_bytes() for file in folder.iterdir()}


@pytest.fixture(scope="module")
def sources(tmp_path_factory):
    folder = tmp_path_factory.mktemp("sources")
    assert build(folder / "release") == build(folder / "again")
    shutil.copytree(ROOT / "client/python", folder / "repository/client/python")
    for command in (["init"], ["add", "."], ["commit", "--no-gpg-sign", "--no-verify", "--message", "test"]):
        run("git", "-c", "user.name=test", "-c", "user.email=test@example.com", *command, cwd=folder / "repository")
    return folder


@pytest.mark.parametrize(
    "source",
    [
        "{}/release/starling_backend-1.2.3rc1-py3-none-any.whl",
        "{}/release/starling_backend-1.2.3rc1.tar.gz",
        "git+file://{}/repository#subdirectory=client/python",
    ],
)
def test_it_works_and_has_types_when_installed(source, sources, cluster, tmp_path):
    # The libraries are already there, so pip only checks their versions.
    prefix = tmp_path / "installed-here"
    pip = [sys.executable, "-m", "pip", "install", "--no-index", "--no-build-isolation"]
    run(*pip, "--prefix", prefix, source.format(sources))
    (tmp_path / "use.py").write_text(USE)
    options = {"cwd": tmp_path, "env": {**os.environ, "PYTHONPATH": str(next(prefix.glob("lib/*/site-packages")))}}
    assert run(sys.executable, "use.py", cluster.urls[0], **options) == "hello True\n"
    if source.endswith(".whl"):
        run(sys.executable, "-m", "mypy", "--strict", "use.py", **options)


def test_pip_upgrades_to_each_new_tag_and_commit(sources, tmp_path):
    repository = shutil.copytree(sources / "repository", tmp_path / "repository")
    git = ["git", "-C", repository, "-c", "user.name=test", "-c", "user.email=test@example.com"]
    run(sys.executable, "-m", "venv", "--without-pip", "--system-site-packages", tmp_path / "venv")
    python = tmp_path / "venv/bin/python"
    for tag, version in [("v0.1.0", r"0\.1\.0"), ("v0.2.0-rc.1", r"0\.2\.0rc1"), ("other", r"0\.2\.0rc1\+g\w+")]:
        run(*git, "commit", "--no-gpg-sign", "--no-verify", "--allow-empty", "--message", tag)
        run(*git, "tag", "--no-sign", tag)
        source = f"git+file://{repository}@{tag}#subdirectory=client/python"
        run(python, "-m", "pip", "install", "--no-index", "--no-build-isolation", source)
        installed = run(python, "-c", "from importlib.metadata import version; print(version('starling-backend'))")
        assert re.fullmatch(version, installed.strip())
