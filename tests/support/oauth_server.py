"""An OAuth 2.1 authorization server made of Authlib: dynamic registration, PKCE, refresh tokens, JWT access tokens.

oauth_issuer.py runs it. Its user is always signed in and consents. /control is for the tests.
"""

import json
import logging
import secrets
import sys
import threading
from types import SimpleNamespace

from authlib.integrations.flask_oauth2 import AuthorizationServer
from authlib.oauth2.rfc6749 import ClientMixin, grants
from authlib.oauth2.rfc7591 import ClientRegistrationEndpoint
from authlib.oauth2.rfc7636 import CodeChallenge
from authlib.oauth2.rfc9068 import JWTBearerTokenGenerator
from flask import Flask, abort, request
from joserfc import jws
from joserfc.jwk import ECKey, KeySet, RSAKey
from werkzeug.serving import make_server

app = Flask(__name__)
listener = make_server("127.0.0.1", 0, app, threaded=True)
ORIGIN = f"http://127.0.0.1:{listener.port}"
KEYS = {
    **{name: RSAKey.generate_key(2048, {"kid": name}) for name in ("rsa", "next")},
    "short": RSAKey.generate_key(1024, {"kid": "short"}),
    "ec": ECKey.generate_key("P-256", {"kid": "ec"}),
}
USER = SimpleNamespace(get_user_id=lambda: "alice")
clients, codes, refresh_tokens, state = {}, {}, {}, {}


def metadata():
    return {
        "issuer": ORIGIN + state["path"],
        "authorization_endpoint": f"{ORIGIN}/authorize",
        "token_endpoint": f"{ORIGIN}/token",
        "registration_endpoint": f"{ORIGIN}/register",
        "jwks_uri": f"{ORIGIN}/jwks",
        "response_types_supported": ["code"],
        "grant_types_supported": ["authorization_code", "refresh_token"],
        "token_endpoint_auth_methods_supported": ["none"],
        "code_challenge_methods_supported": ["S256"],
    } | state["metadata"]


class Client(ClientMixin):
    def __init__(self, fields):
        self.fields = fields

    def get_client_id(self):
        return self.fields["client_id"]

    def get_allowed_scope(self, scope):
        return scope

    def check_redirect_uri(self, redirect_uri):
        return redirect_uri in self.fields["redirect_uris"]

    def check_endpoint_auth_method(self, method, endpoint):
        return method == "none"

    def check_response_type(self, response_type):
        return response_type == "code"

    def check_grant_type(self, grant_type):
        return grant_type in self.fields["grant_types"]


class Registration(ClientRegistrationEndpoint):
    def authenticate_token(self, request):
        return True

    def get_server_metadata(self):
        return metadata()

    def save_client(self, client_info, client_metadata, request):
        return clients.setdefault(client_info["client_id"], Client(client_info | client_metadata))


class CodeGrant(grants.AuthorizationCodeGrant):
    TOKEN_ENDPOINT_AUTH_METHODS = ("none",)

    def save_authorization_code(self, code, request):
        asked = dict(request.payload.data)
        codes[code] = SimpleNamespace(
            code=code,
            code_challenge=asked["code_challenge"],
            code_challenge_method=asked["code_challenge_method"],
            get_redirect_uri=lambda: asked["redirect_uri"],
            get_scope=lambda: asked["scope"],
        )

    def query_authorization_code(self, code, client):
        return codes.get(code)

    def delete_authorization_code(self, authorization_code):
        del codes[authorization_code.code]

    def authenticate_user(self, authorization_code):
        return USER


class RefreshGrant(grants.RefreshTokenGrant):
    TOKEN_ENDPOINT_AUTH_METHODS = ("none",)

    def authenticate_refresh_token(self, refresh_token):
        return refresh_tokens.get(refresh_token)

    def authenticate_user(self, refresh_token):
        return USER

    def revoke_old_credential(self, refresh_token):
        pass


class AccessTokens(JWTBearerTokenGenerator):
    def resolve_jwks(self):
        return KeySet([KEYS[state["published"][0]]])

    def get_audiences(self, client, user, scope, request):
        return request.form["resource"]

    def get_extra_claims(self, client, grant_type, user, scope, request):
        return state["claims"]


def save_token(token, asked):
    if "refresh_token" in token:
        refresh_tokens[token["refresh_token"]] = SimpleNamespace(
            check_client=lambda client: client is asked.client, get_scope=lambda: token["scope"]
        )


server = AuthorizationServer(app, clients.get, save_token)
server.register_grant(CodeGrant, [CodeChallenge()])
server.register_grant(RefreshGrant)
server.register_endpoint(Registration)
server.register_token_generator(
    "default",
    AccessTokens(
        ORIGIN,
        refresh_token_generator=lambda **_: secrets.token_urlsafe(),
        expires_generator=lambda *_, **__: 3600,
    ),
)


@app.before_request
def record_request():
    if request.path.startswith("/control"):
        return
    state["requests"].append({"path": request.path, **request.values})
    if state["down"]:
        abort(503)


@app.get("/<path:path>")
def discovery(path):
    return metadata() if f"/{path}" == state["metadata_path"] else abort(404)


@app.get("/jwks")
def published_keys():
    return {"keys": [KEYS[name].as_dict(private=False) | state["key_members"] for name in state["published"]]}


@app.post("/register")
def register():
    return server.create_endpoint_response(Registration.ENDPOINT_NAME)


@app.get("/authorize")
def authorize():
    return server.create_authorization_response(grant_user=USER, grant=server.get_consent_grant(end_user=USER))


@app.post("/token")
def issue_token():
    return server.create_token_response()


@app.post("/control")
def change_state():
    state.update(request.json)
    return state | {"pem": KEYS["rsa"].as_pem(private=False).decode()}


@app.post("/control/sign")
def sign():
    header, claims, key = (request.json[name] for name in ("header", "claims", "key"))
    registry = jws.JWSRegistry(algorithms=[header["alg"]], strict_check_header=False)
    return {"token": jws.serialize_compact(header, json.dumps(claims), KEYS[key], registry=registry)}


if __name__ == "__main__":
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    print(listener.port, flush=True)
    threading.Thread(target=listener.serve_forever, daemon=True).start()
    sys.stdin.read()  # It ends with the tests, however they end.
