"""What Qdrant's JavaScript client 1.18 can send, read from the TypeScript declarations that it ships."""

import collections
import pathlib
import re

DECLARATIONS = "node_modules/client-1-18/dist/types/openapi/generated_schema.d.ts"
Operation = collections.namedtuple("Operation", "method path parameters types")


def blocks(text, depth):
    """The members that are indented by `depth` levels, each with the text of its type."""
    parts = re.split(rf'^ {{{4 * depth}}}"?([^\s":?[]+)"?\??:', text, flags=re.MULTILINE)
    return dict(zip(parts[1::2], parts[2::2], strict=True))


def references(text):
    """The types that `text` names, each with a function that puts a value into its array or map, if it has one."""
    found = []
    for in_map, name, in_array in re.findall(r'(string\]: \(*)?components\["schemas"\]\["(\w+)"\](\)?\[\])?', text):

        def wrap(value, in_map=in_map, in_array=in_array, key="words" if name == "SparseVectorParams" else ""):
            value = [value] if in_array else value
            return {key: value} if in_map else value

        found.append((name, wrap))
    return found


class ClientTypes:
    def __init__(self, directory):
        text = re.sub(r"/\*.*?\*/", "", (pathlib.Path(directory) / DECLARATIONS).read_text(), flags=re.DOTALL)
        interfaces = dict(re.findall(r"^export interface (\w+) \{(.*?)^\}", text, flags=re.DOTALL | re.MULTILINE))
        self.schemas = blocks(blocks(interfaces["components"], 1)["schemas"], 2)
        declared = blocks(interfaces["operations"], 1)
        self.operations = {}
        for path, methods in blocks(interfaces["paths"], 1).items():
            for method, name in re.findall(r'(\w+): operations\["(\w+)"\]', methods):
                parts = blocks(declared[name], 2)
                parameters = blocks(blocks(parts.get("parameters", ""), 3).get("query", ""), 4)
                types = references(parts.get("requestBody", ""))
                self.operations[name] = Operation(method.upper(), path, list(parameters), types)

    def members(self, name):
        """Each member of an object type, with the types that it refers to."""
        return {member: references(kind) for member, kind in blocks(self.schemas[name], 3).items()}

    def enum_values(self, name):
        return [] if self.members(name) else re.findall(r'(?<= )"(\w+)"', self.schemas[name])

    def alternatives(self, name):
        """The types that a union, an array or a map is made of."""
        return [] if blocks(self.schemas[name], 3) else references(self.schemas[name])
