"""Builds the package with flit, with the version of its Git tag or commit.

pip does not install from Git if the installed package has the same version.
"""

import contextlib
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from flit_core import buildapi  # type: ignore[import-untyped]

build_editable, build_sdist = buildapi.build_editable, buildapi.build_sdist


def build_wheel(wheel_directory: str, *_: object, **__: object) -> str:
    target = Path(wheel_directory).resolve()
    with tempfile.TemporaryDirectory() as folder:
        copy = Path(shutil.copytree(".", Path(folder, "package"), ignore=shutil.ignore_patterns(".*")))
        project = copy / "pyproject.toml"
        text = re.sub(r'(?m)(?<=^version = ")[^"]+', lambda old: _version(old[0]), project.read_text())
        project.write_text(text)
        with contextlib.chdir(copy):
            return str(buildapi.build_wheel(str(target)))


def _version(default: str) -> str:
    if _git("rev-parse", "--show-prefix") != "client/python/":
        return default
    commit = _git("rev-parse", "--short=12", "HEAD")
    tag = _git("describe", "--tags", "--abbrev=0", "--match=v[0-9]*")
    # Python knows only some names for prereleases.
    known = re.match(r"v(\d+(?:\.\d+)*(?:-(?:alpha|beta|rc)\.?\d*$)?)", tag)
    if known and known[0] == _git("describe", "--tags", "--match=v[0-9]*"):
        return known[1]
    return f"{known[1] if known else default}+g{commit}"


def _git(*arguments: str) -> str:
    """Returns what Git prints, or "" without Git or a repository."""
    try:
        return subprocess.run(["git", *arguments], capture_output=True, text=True, check=False).stdout.strip()
    except OSError:
        return ""
