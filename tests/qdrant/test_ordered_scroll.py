"""`order_by` gives the same pages from sorted segments as a plain sort of all values."""

POINTS = "/collections/docs/points"
LARGE = 2**60  # neighbouring integers share a double
EVEN = {"must": [{"key": "even", "match": {"value": True}}]}


def payload(n, shift):
    value = (n * 7919 + shift) % 1000
    forms = [value, value + 0.5, [value, value + 2], LARGE + value, "no number", -value, value]
    return {"n": forms[n % len(forms)], "even": n % 2 == 0}


def expected(live, sign, start, only_even):
    entries = []
    for point, fields in live.items():
        values = fields["n"] if isinstance(fields["n"], list) else [fields["n"]]
        if fields["even"] or not only_even:
            entries += [(sign * value, point) for value in values if not isinstance(value, str)]
    return [(sign * value, point) for value, point in sorted(entries) if start is None or value >= sign * start]


def test_pages_over_sealed_replaced_and_unsealed_rows(api):
    live = {}

    def upsert(numbers, shift=0):
        live.update({n: payload(n, shift) for n in numbers})
        api.upsert(*((n, [1, n], live[n]) for n in numbers))

    api.collection()
    for segment in (range(1500), range(1500, 2600)):
        upsert(segment)
        api.client.seal("docs")
    upsert(range(0, 2800, 13), shift=5)

    for direction, sign in (("asc", 1), ("desc", -1)):
        for start in (-2000, -7, 0, 500, 500.5, 999, LARGE + 501, 2 * LARGE, None):
            for accept in (None, EVEN):
                order = {"key": "n", "direction": direction} | ({} if start is None else {"start_from": start})
                page = api.ok("POST", f"{POINTS}/scroll", {"order_by": order, "filter": accept, "limit": 25})
                found = [(point["order_value"], point["id"]) for point in page["points"]]
                assert found == expected(live, sign, start, accept is not None)[:25], order
