"""HiveHub may write a key's expiry with any offset from UTC."""

from datetime import UTC, datetime, timedelta, timezone

from scripted_http import ScriptedServer, response


def test_an_expiry_with_an_offset_is_that_instant(start_world):
    def answer(request):
        if "/validate" not in request.path:
            return response({}, 404)
        return response({"valid": True, "tenant_id": world.users["acme"], "permissions": ["ADMIN"], "expires_at": end})

    with ScriptedServer(answer) as hub:
        world = start_world(**{"hub.api_url": hub.url})
        now = datetime.now(UTC)
        # Read without their offsets, the first has passed and the second has not.
        end = (now + timedelta(hours=1)).astimezone(timezone(timedelta(hours=-3))).isoformat()
        assert world.client("acme").get("/collections").status == 200
        end = (now - timedelta(hours=1)).astimezone(timezone(timedelta(hours=3))).isoformat()
        assert world.client("birch").get("/collections").code == "AUTH_KEY_EXPIRED"
