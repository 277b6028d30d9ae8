"""Lets pip build the wheel from a clone (PEP 517), by the steps of `npm run pack:wheel`."""
from __future__ import annotations

import io
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tarfile
from typing import NoReturn

MANIFEST = json.loads(pathlib.Path("package.json").read_bytes())
SOURCES = (
    "LICENSE", "README.md", "bench", "docs", "package-lock.json", "package.json",
    "pyproject.toml", "schemas", "src", "test", "tsconfig.json",
)


def refuse(cause: str) -> NoReturn:
    sys.exit(
        f"flockstep: {cause}. To build flockstep, pip needs Linux with Node "
        f"{MANIFEST['engines']['node']}, npm, make, a C++ compiler and readelf. A wheel that was "
        "built on another computer needs none of these: see docs/how-to/install.md."
    )


def output_of(*words: str) -> str:
    ran = subprocess.run(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
    if ran.returncode != 0:
        print(ran.stdout, flush=True)
        refuse(f"`{' '.join(words)}` failed with the messages above")
    return ran.stdout.strip()


def require(*programs: str) -> None:
    if missing := [name for name in programs if shutil.which(name) is None]:
        refuse(f"PATH lacks {', '.join(missing)}")


def numbers_in(version: str) -> list[int]:
    return [int(digits) for digits in re.findall(r"\d+", version)]


def install_and_build() -> None:
    require("make", (os.environ.get("CXX") or "g++").split()[0])
    prefix = pathlib.Path(output_of("node", "--print", "process.execPath")).parent.parent
    if (prefix / "include/node/common.gypi").exists():
        # npm would download these headers, which a cluster often cannot.
        os.environ.setdefault("npm_config_nodedir", str(prefix))
        if not (prefix / "include/node/uv.h").exists():
            # A Node that is linked against a shared libuv, as conda's, has its headers here.
            flag = shlex.quote(f"-I{prefix}/include")
            os.environ["CPPFLAGS"] = f"{os.environ.get('CPPFLAGS', '')} {flag}"
    output_of("npm", "ci", "--include=dev", "--no-audit", "--no-fund")


def build_wheel(
    wheel_directory: str, config_settings: object = None, metadata_directory: object = None
) -> str:
    if sys.platform != "linux":
        refuse(f"this system is {sys.platform}")
    require("node", "npm", "readelf")
    version = output_of("node", "--version")
    if numbers_in(version) < numbers_in(MANIFEST["engines"]["node"]):
        refuse(f"Node {version} is too old")
    if os.path.exists("node_modules/typescript"):
        output_of("npm", "run", "build:unchecked")
    else:
        install_and_build()
    printed = output_of("node", "dist/test/tools/pack/wheel.js", wheel_directory)
    print(printed)
    return os.path.basename(printed.splitlines()[0])


def build_editable(*_: object, **__: object) -> NoReturn:
    sys.exit("flockstep: the package includes its built runtime, so install it without -e")


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    folder = f"flockstep-{MANIFEST['version']}"
    metadata = f"Metadata-Version: 2.1\nName: flockstep\nVersion: {MANIFEST['version']}\n".encode()
    with tarfile.open(f"{sdist_directory}/{folder}.tar.gz", "w:gz") as archive:
        for path in SOURCES:
            archive.add(path, f"{folder}/{path}", filter=without_bytecode)
        entry = tarfile.TarInfo(f"{folder}/PKG-INFO")
        entry.size = len(metadata)
        archive.addfile(entry, io.BytesIO(metadata))
    return f"{folder}.tar.gz"


def without_bytecode(entry: tarfile.TarInfo) -> tarfile.TarInfo | None:
    return None if entry.name.endswith("/__pycache__") else entry
