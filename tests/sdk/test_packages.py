"""The installed packages: their README examples, their types, and what is particular to one language."""

import json
import textwrap

import pytest

from node import REPOSITORY
from npm_packages import node_js
from sdk_packages import SOURCES, built_typescript, run
from tools.lint.python_tools import python_tool

COMPILED = [pytest.param(f"{language}_sdk", marks=pytest.mark.full) for language in ("go", "rust", "csharp")]


@pytest.mark.parametrize("fixture", ["python_sdk", "typescript_sdk", *COMPILED])
def test_readme_example(request, node, fixture):
    project = request.getfixturevalue(fixture)
    assert not project.directory.is_relative_to(REPOSITORY)
    assert project.run(*project.example, WAGGLE_URL=f"http://127.0.0.1:{node.port}") == project.example_output


def test_python_types(python_sdk):
    """The source against the real httpx, and a user's program against the installed package."""
    program = """
        from typing import assert_type

        from waggle_client import AsyncClient, Client, CypherResult, SearchResult, TableResult

        async def use(client: Client, other: AsyncClient) -> None:
            assert_type(client.query("c", vector=[1.0], limit=1), SearchResult)
            assert_type(await other.search_batch("c", [{"text": "bees"}]), list[SearchResult])
            assert_type(await other.upsert_table("c", "rows.parquet", id_column=False), TableResult)
            assert_type(await other.cypher("RETURN $a", {"a": 1}, read_only=True), CypherResult)
            assert_type(client.reembed("c", "small").total, int)
            assert_type((await other.wait_until_embedded("c")).failed, int)
            client.upsert_table("c", [1.0])  # type: ignore[arg-type]
            client.query("c", vector=[1.0], limt=1)  # type: ignore[call-arg]
            await other.get("c", 1.5)  # type: ignore[arg-type]
    """
    (python_sdk.directory / "typed.py").write_text(textwrap.dedent(program))
    (python_sdk.directory / "mypy.ini").write_text("[mypy]\n[mypy-pyarrow.*,pandas]\nignore_missing_imports = True\n")
    mypy = [python_tool("mypy"), "--strict", f"--python-executable={python_sdk.example[0]}"]
    mypy.append(f"--cache-dir={REPOSITORY / 'build' / 'sdk' / 'mypy-cache'}")
    assert "Success" in python_sdk.run(*mypy, "-p", "waggle_client", "-m", "typed", "-m", "example")


def test_python_names_the_form_of_a_listed_query(python_sdk, node):
    program = f"""
        from waggle_client import Client

        try:
            Client("http://127.0.0.1:{node.port}").search_batch("c", [[1, 0, 0]])
        except ValueError as error:
            print(error)
    """
    assert "must be a dict" in python_sdk.run(python_sdk.example[0], "-c", textwrap.dedent(program))


def test_python_takes_and_returns_arrays(python_sdk, node):
    program = f"""
        import numpy as np
        from waggle_client import Client, Point

        client = Client("http://127.0.0.1:{node.port}")
        ids = np.array([1, 2**64 - 1], np.uint64)
        vectors = np.random.default_rng(1).random((2, 8), np.float32)
        client.upsert("c", map(Point, ids, vectors, [None, {{"n": np.int64(4)}}]))
        point = client.get("c", ids[1])
        print(point.id, point.vector.dtype, np.array_equal(point.vector, vectors[1]), point.payload)
    """
    output = python_sdk.run(python_sdk.example[0], "-c", textwrap.dedent(program))
    assert output == "18446744073709551615 float32 True {'n': 4}\n"


def test_typescript_refuses_rounded_ids_and_can_be_aborted(typescript_sdk, node):
    program = """
        import { Client } from "waggle-client";

        const client = new Client(process.env.WAGGLE_URL);
        async function* points() {
          yield { id: 2 ** 53, vector: [1, 1] };
          yield { id: 2n ** 53n + 1n, vector: [1e18, 0.5], payload: { text: '"12345678901234567890' } };
        }
        const { partial } = await client.upsert("c", points()).catch((error) => error);
        const { vector, payload } = await client.get("c", 2n ** 53n + 1n);
        const controller = new AbortController();
        const aborted = client.withOptions({ signal: controller.signal }).usage().catch((reason) => reason);
        controller.abort("enough");
        console.log(JSON.stringify([partial.ids, vector, payload.text, await aborted]));
    """
    url = f"http://127.0.0.1:{node.port}"
    output = typescript_sdk.run("node", "--input-type=module", "-e", program, WAGGLE_URL=url)
    assert json.loads(output) == [[None, str(2**53 + 1)], [1e18, 0.5], '"12345678901234567890', "enough"]


def test_typescript_tells_cyphers_floats_from_integers(typescript_sdk, node):
    program = """
        import { Client, Float } from "waggle-client";

        const client = new Client(process.env.WAGGLE_URL);
        const query = "RETURN ([] + $n)[0] / 2";
        const half = (n) => client.cypher(query, { n }).then(({ rows }) => rows[0][0], (error) => error.name);
        const loop = [];
        loop.push(loop);
        for (const n of [1, 1n, new Float(1), new Float32Array([1]), new Uint8Array([1]), new Set([0.5]), 2e19,
                         2n ** 62n + 2n, 2 ** 53, NaN, loop]) console.log(await half(n));
    """
    url = f"http://127.0.0.1:{node.port}"
    output = typescript_sdk.run("node", "--input-type=module", "-e", program, WAGGLE_URL=url)
    assert output.split() == ["0", "0", "0.5", "0.5", "0", "0.25", str(10**19), f"{2**61 + 1}n", *["TypeError"] * 3]


def test_typescript_passes_eslint():
    # The cache lies in the built copy, which is replaced when any source changes.
    eslint = [node_js(), "node_modules/eslint/bin/eslint.js", "--cache", "--max-warnings=0"]
    assert run(built_typescript(), *eslint, "src", "scenario") == ""


def test_typescript_has_no_dependency_and_names_no_registry(typescript_sdk):
    installed = [path.name for path in (typescript_sdk.directory / "node_modules").glob("[!.]*")]
    assert installed == ["waggle-client"]
    assert '"resolved"' not in (SOURCES / "typescript" / "package-lock.json").read_text()


def output_of(project, source, node, name="particular"):
    return project.run(*project.compile(name, source), WAGGLE_URL=f"http://127.0.0.1:{node.port}")


@pytest.mark.full
def test_go_refuses_invalid_utf8_stops_a_scroll_and_hides_the_key(go_sdk, node):
    program = r"""
        package main

        import ("context"; "errors"; "fmt"; "os"; "strings"; "waggle.example/waggle")

        func main() {
            ctx := context.Background()
            client, _ := waggle.New([]string{os.Getenv("WAGGLE_URL")})
            var points []waggle.NewPoint
            for _, id := range []waggle.StringID{"a", "b\xff", "c"} {
                points = append(points, waggle.Point{ID: id, Vector: []float32{1, 2}})
            }
            result, err := client.Upsert(ctx, "c", points)
            fmt.Printf("%q %v %v ", result.IDs, errors.Is(err, waggle.ErrBatch), errors.Is(err, waggle.ErrServer))
            client.Scroll(ctx, "c", waggle.PageOptions{})(func(point waggle.StoredPoint, err error) bool {
                fmt.Print(point.ID, " ")
                return false
            })
            keyed, _ := client.With(waggle.WithAPIKey("secret"))
            fmt.Print(strings.Contains(fmt.Sprintf("%+v %#v", keyed, keyed), "secret"))
        }
    """
    assert output_of(go_sdk, program, node) == '["a" "" "c"] true false a false'


@pytest.mark.full
def test_rust_refuses_nan_is_shared_by_threads_and_hides_the_key(rust_sdk, node):
    program = """
        use waggle_client::{Client, NewPoint, Options, QueryOptions};

        fn main() -> waggle_client::Result<()> {
            let client = Client::new(std::env::var("WAGGLE_URL"), Options::default())?;
            let points = (0..3).map(|id| NewPoint::new(id, [1.0, 2.0]));
            let written = std::thread::scope(|scope| scope.spawn(|| client.upsert("c", points)).join().unwrap())?;
            let options = QueryOptions { threshold: Some(f32::NAN), ..Default::default() };
            let refused = client.query("c", &options).unwrap_err().kind();
            let keyed = client.with_options(|options| options.api_key = Some("secret".into()))?;
            print!("{} {refused:?} {}", written.ids.len(), format!("{keyed:?}").contains("secret"));
            Ok(())
        }
    """
    assert output_of(rust_sdk, program, node) == "3 Argument false"


@pytest.mark.full
def test_csharp_refuses_half_a_surrogate_pair_and_hides_the_key(csharp_sdk, node):
    program = r"""
        using Waggle;

        using var client = new WaggleClient([Environment.GetEnvironmentVariable("WAGGLE_URL")!]);
        try
        {
            await client.UpsertAsync("c", [new Point("b\ud800", [1, 2]), new Point(7, [1, 2])]);
        }
        catch (BatchException error)
        {
            Console.Write($"{error.Failures.Single().Index} {error.Partial?.Ids[1]} ");
        }
        Console.Write($"{new ClientOptions { ApiKey = "secret" }}".Contains("secret"));
    """
    assert output_of(csharp_sdk, program, node) == "0 7 False"


@pytest.mark.full
def test_go_tells_cyphers_floats_from_integers(go_sdk, node):
    program = r"""
        package main

        import ("context"; "errors"; "fmt"; "math"; "os"; "waggle.example/waggle")

        func main() {
            client, _ := waggle.New([]string{os.Getenv("WAGGLE_URL")})
            loop := []any{nil}
            loop[0] = loop
            for _, n := range []any{uint8(1), waggle.Dense{1}, waggle.Ptr(2.0), math.NaN(), struct{}{}, loop, "\xff"} {
                params, options := waggle.Params{"n": n}, waggle.CypherOptions{}
                result, err := client.Cypher(context.Background(), "RETURN ([] + $n)[0] / 2", params, options)
                if errors.Is(err, waggle.ErrArgument) {
                    fmt.Print("refused ")
                } else {
                    fmt.Printf("%[1]T(%[1]v) ", result.Rows[0][0])
                }
            }
        }
    """
    expected = ["int64(0)", "float64(0.5)", "float64(1)", *["refused"] * 4]
    assert output_of(go_sdk, program, node, "numbers").split() == expected


@pytest.mark.full
def test_csharp_tells_cyphers_floats_from_integers(csharp_sdk, node):
    program = r"""
        using System.Text.Json.Nodes;
        using Waggle;

        using var client = new WaggleClient([Environment.GetEnvironmentVariable("WAGGLE_URL")!]);
        object[] values = [1, 1m, new[] { 1f }, new JsonArray(1.0), JsonNode.Parse("[1]")!, JsonNode.Parse("1.0")!,
                           double.NaN, "\ud800"];
        foreach (var value in values)
        {
            try
            {
                var result = await client.CypherAsync("RETURN ([] + $SomeName)[0] / 2", new { SomeName = value });
                Console.Write($"{result.Rows[0][0]} ");
            }
            catch (ArgumentException)
            {
                Console.Write("refused ");
            }
        }
    """
    expected = ["0", "0.5", "0.5", "0.5", "0", "0.5", "refused", "refused"]
    assert output_of(csharp_sdk, program, node, "numbers").split() == expected
