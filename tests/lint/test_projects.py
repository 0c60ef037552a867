"""The linters of Go, Rust and C# fail on a fault of their kind, and a cached pass hides no later fault."""

import os
import shutil

import pytest

from lint_project import REPOSITORY
from tools.lint import toolchains

GO = {"sdk/go.mod": "module sdk\n\ngo 1.27\n", "sdk/a.go": "package sdk\n\nfunc same(n int) int { return n }\n"}
RUST = {
    "sdk/Cargo.toml": '[package]\nname = "sdk"\nversion = "0.1.0"\nedition = "2024"\n',
    "sdk/Cargo.lock": 'version = 4\n\n[[package]]\nname = "sdk"\nversion = "0.1.0"\n',
    "sdk/src/lib.rs": "pub fn same(n: u8) -> u8 {\n    n\n}\n",
}
CSHARP = {
    "sdk/Sdk.slnx": '<Solution><Project Path="Sdk.csproj" /></Solution>',
    "sdk/Sdk.csproj": '<Project Sdk="Microsoft.NET.Sdk" />',
    "sdk/A.cs": "namespace Sdk;\n\npublic static class A\n{\n    public static int[] Some() => new int[1];\n}\n",
    **{
        f"sdk/{name}": (REPOSITORY / "tools/sdk/csharp" / name).read_text()
        for name in (".editorconfig", ".gitignore", "Directory.Build.props", "nuget.config")
    },
}


def write(project, files):
    for path, text in files.items():
        project.write(path, text)


@pytest.mark.full
@pytest.mark.parametrize(
    ("files", "path", "formatter", "linter", "fault", "finding"),
    [
        (GO, "sdk/a.go", "gofmt", "go-vet", ("{ return n }", "{ n = n; return n }"), "self-assignment"),
        (RUST, "sdk/src/lib.rs", "rustfmt", "clippy", ("    n\n", "    return n;\n"), "needless_return"),
        (CSHARP, "sdk/A.cs", "dotnet-format", "dotnet-build", ("int[1]", "int[0]"), "CA1825"),
    ],
    ids=["go", "rust", "csharp"],
)
def test_a_fault_fails_its_linter(project, files, path, formatter, linter, fault, finding):
    if files is CSHARP:
        try:
            project.environment["PATH"] = toolchains.dotnet().environment["PATH"]
        except toolchains.NoInstallerError as error:
            # As the linter itself: a bare Debian 12 has no source of .NET, but CI must have one.
            if os.environ.get("CI"):
                raise
            pytest.skip(str(error))
    write(project, files)
    assert project.failures() == []
    assert project.failures() == []
    assert f"{linter}: 1 of 1 clean (1 cached)" in project.output
    project.write(path, files[path].replace(*fault))
    assert f"{linter} sdk" in project.failures()
    assert finding in project.output
    project.write(path, files[path].replace(" ", "   ", 1))
    assert project.failures() == [f"{formatter} sdk"]
    assert project.failures("--fix") == []
    assert project.read(path) == files[path]


def test_a_source_outside_a_project_fails(project):
    project.write("src/a.rs", "")
    assert project.failures() == ["rustfmt src/a.rs", "clippy src/a.rs"]


def test_a_missing_dotnet_is_shown_and_fails_in_ci(project, tmp_path_factory):
    write(project, CSHARP)
    # A program that fails hides the machine's own dotnet.
    hiding = tmp_path_factory.mktemp("bin")
    (hiding / "dotnet").symlink_to(shutil.which("false"))
    project.environment["PATH"] = f"{hiding}{os.pathsep}{os.environ['PATH']}"
    project.environment |= {"NO_SETUP": "1", "CI": ""}
    assert project.failures() == []
    assert "SKIPPED dotnet-build sdk" in project.output
    project.environment["CI"] = "true"
    assert project.failures() == ["dotnet-format (not run)", "dotnet-build (not run)"]


def test_an_old_go_fails_with_the_version_that_is_needed(project, tmp_path_factory):
    write(project, GO)
    old = tmp_path_factory.mktemp("bin") / "go"
    old.write_text("#!/bin/sh\necho go version go1.9.7 linux/amd64\n")
    old.chmod(0o755)
    project.environment["PATH"] = f"{old.parent}{os.pathsep}{os.environ['PATH']}"
    project.environment |= {"NO_SETUP": "1", "CI": ""}
    assert project.failures() == ["gofmt (not run)", "go-vet (not run)"]
    assert "go 1.27 is not on PATH" in project.output
