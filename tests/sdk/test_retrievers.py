"""The Python SDK's retrievers for LangChain and LlamaIndex, from the installed package and on a node."""

import os
import re
import sys
from pathlib import Path

import pytest

from handbook import handbook_node
from node import REPOSITORY
from python_clients import installed
from sdk_packages import SOURCES, run
from tools.lint.python_tools import python_tool

HERE = Path(__file__).resolve().parent


@pytest.fixture(scope="module")
def url(tmp_path_factory):
    with handbook_node(tmp_path_factory) as node:
        yield f"http://127.0.0.1:{node.port}"


def search_path(python_sdk, *lists):
    (package,) = python_sdk.directory.glob("venv/lib/python*/site-packages")
    return os.pathsep.join(map(str, [package, *map(installed, ("qdrant-client", "frameworks", *lists))]))


def run_python(directory, url, path, *arguments):
    environment = {"LANGSMITH_TRACING": "false", "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1", "HOME": str(directory)}
    return run(directory, sys.executable, *arguments, **environment, WAGGLE_URL=url, PYTHONPATH=path)


@pytest.mark.parametrize("framework", ["langchain", pytest.param("llama_index", marks=pytest.mark.full)])
def test_a_retriever(python_sdk, url, tmp_path, framework):
    path = os.pathsep.join([search_path(python_sdk, "langchain-tests"), str(HERE), str(HERE.parent / "support")])
    # The repository's settings would refuse the markers of LangChain's other tests.
    (tmp_path / "pytest.ini").write_text("[pytest]\nasyncio_mode = auto\n")
    options = ["--noconftest", "-c", "pytest.ini", "-p", "pytest_asyncio.plugin"]
    tests = HERE / "retrievers" / f"with_{framework}.py"
    output = run_python(tmp_path, url, path, "-m", "pytest", *options, tests)
    assert re.search(r"= \d+ passed(, \d+ warnings?)? in ", output), output


@pytest.mark.full
def test_the_example_of_the_readme(python_sdk, url, tmp_path):
    readme = (SOURCES / "python" / "README.md").read_text()
    example = re.search(r"^## LangChain and LlamaIndex\n.*?```python\n(.*?)```", readme, re.M | re.S)[1]
    program = f"from waggle_client import Client\nclient = Client({url!r})\n{example}"
    assert run_python(tmp_path, url, search_path(python_sdk), "-c", program) == "bees/manual.pdf 2 Autumn\n" * 2


@pytest.mark.full
def test_the_types_agree_with_the_frameworks(python_sdk, tmp_path):
    (tmp_path / "mypy.ini").write_text("[mypy]\n[mypy-pyarrow.*,pandas]\nignore_missing_imports = True\n")
    mypy = [python_tool("mypy"), "--strict", f"--cache-dir={REPOSITORY / 'build' / 'sdk' / 'mypy-frameworks'}"]
    modules = ["-m", "waggle_client.langchain", "-m", "waggle_client.llama_index"]
    # The package is checked as a source: mypy reports nothing about one that is installed.
    sources = {"MYPYPATH": str(SOURCES / "python" / "src")}
    packages = os.pathsep.join(str(installed(name)) for name in ("qdrant-client", "frameworks"))
    assert "Success" in run(tmp_path, *mypy, *modules, **sources, PYTHONPATH=packages)


@pytest.mark.parametrize("module, package", [("langchain", "langchain-core"), ("llama_index", "llama-index-core")])
def test_a_missing_framework_is_named(python_sdk, module, package):
    program = f"import waggle_client\ntry: import waggle_client.{module}\nexcept ImportError as error: print(error)"
    assert python_sdk.run(python_sdk.example[0], "-c", program).endswith(f" -m pip install {package}\n")
