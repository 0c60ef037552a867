"""`waggle-extract --serve` on the files of a folder."""

import contextlib
import json
import os
import subprocess
from pathlib import Path

from extractor import extractor_python, extractor_variables


def write_samples(script, folder):
    """The script needs the extractor's packages."""
    subprocess.run([extractor_python(), "-B", Path(__file__).with_name(script)], cwd=folder, check=True, timeout=300)
    return folder


@contextlib.contextmanager
def server(folder, *options):
    """Gives `ask(name, content)`, which writes the file if there is content, and returns the answer for it."""
    command, environment = ["waggle-extract", "--serve", *options], os.environ | extractor_variables()
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen(command, cwd=folder, env=environment, **pipes) as process:
        assert process.stdout.readline() == b'{"ready": true, "version": 3}\n'

        def ask(name, content=None, line=None):
            if content is not None:
                (folder / name).write_bytes(content.encode() if isinstance(content, str) else content)
            request = json.dumps({"path": name, "format": name.rpartition(".")[2]}, ensure_ascii=False)
            process.stdin.write((line or os.fsencode(request)) + b"\n")
            process.stdin.flush()
            return json.loads(process.stdout.readline().decode())

        yield ask
        process.stdin.close()
        assert (process.stdout.read(), process.wait()) == (b"", 0)
