"""Cypher over a node's REST routes, in PackStream, which keeps every type."""

from dataclasses import dataclass

from packstream_values import pack, unpack_all

PACKSTREAM = "application/vnd.waggle.packstream"


class RefusedError(Exception):
    def __init__(self, response):
        super().__init__(repr(response))
        self.response = response


@dataclass
class Answer:
    columns: list
    rows: list
    type: str
    # Without the counters that are zero.
    stats: dict
    transaction_id: str | None


class Cypher:
    def __init__(self, client, path="/cypher"):
        self.client, self.path = client, path

    def send(self, query, params=None, headers=None, **options):
        """The HTTP response. The options are further members of the request."""
        body = pack({"query": query, "params": params or {}, **options})
        return self.client.post(self.path, body, headers={"Content-Type": PACKSTREAM, **(headers or {})})

    def run(self, query, params=None, **options):
        response = self.send(query, params, **options)
        if response.status != 200:
            raise RefusedError(response)
        assert response.headers["Content-Type"] == PACKSTREAM
        head, *rows = unpack_all(response.body)
        assert head["row_count"] == len(rows)
        stats = {name: count for name, count in head["stats"].items() if count}
        return Answer(head["columns"], rows, head["type"], stats, head.get("transaction_id"))

    def rows(self, query, **params):
        return self.run(query, params).rows

    def column(self, query, **params):
        return [only for (only,) in self.rows(query, **params)]

    def value(self, query, **params):
        (only,) = self.column(query, **params)
        return only

    def begin(self, query="RETURN 1", params=None, **options):
        first = Cypher(self.client, "/cypher/transactions").run(query, params, **options)
        return Transaction(self.client, first.transaction_id, first.rows)


class Transaction(Cypher):
    def __init__(self, client, id, first_rows=None):
        super().__init__(client, f"/cypher/transactions/{id}")
        self.id, self.first_rows = id, first_rows

    def commit(self, headers=None):
        return self.client.post(f"{self.path}/commit", headers=headers)

    def rollback(self):
        return self.client.delete(self.path)


def outcome(response):
    return response.status, response.code
