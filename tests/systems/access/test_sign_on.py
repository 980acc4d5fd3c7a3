"""Single sign-on, with the names and groups that real providers send."""

import base64
import http.server
import json
import os
import subprocess
import threading
import time
from pathlib import Path
from urllib.parse import parse_qsl, urlencode, urlsplit

import pytest
from kit.nodes import PORTS
from servers import TARGET

RECIPE = Path(__file__).parents[3] / "examples/deploy/oauth2-proxy"
PROXY = ["--http-trusted-proxies=127.0.0.1", "--http-operator-header=X-User", "--http-role-header=X-Groups"]


def encoded(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class Provider(http.server.ThreadingHTTPServer):
    """A mock of an OpenID Connect provider, at which `person` is logged in."""

    def __init__(self, site):
        super().__init__(("127.0.0.1", 0), ProviderRequest)
        self.url, self.directory, self.person = f"http://127.0.0.1:{self.server_port}", site.directory, {}
        self.rotate("first")
        threading.Thread(target=self.serve_forever, daemon=True).start()
        site.stack.callback(self.shutdown)

    def openssl(self, *words, given=b""):
        return subprocess.run(["openssl", *words], input=given, cwd=self.directory, capture_output=True, check=True).stdout

    def rotate(self, name):
        self.openssl("genrsa", "-out", name, "2048")
        modulus = bytes.fromhex(self.openssl("rsa", "-in", name, "-noout", "-modulus").decode().split("=")[1])
        self.key = {"kty": "RSA", "alg": "RS256", "kid": name, "n": encoded(modulus), "e": "AQAB"}

    def token(self, **claims):
        claims = {"iss": self.url, "aud": "rumormq", "sub": "auth0|123", "exp": int(time.time()) + 600} | claims
        text = ".".join(encoded(json.dumps(it).encode()) for it in [{"alg": "RS256", "kid": self.key["kid"]}, claims])
        return f"{text}.{encoded(self.openssl('dgst', '-sha256', '-sign', self.key['kid'], given=text.encode()))}"


class ProviderRequest(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        url, query = self.server.url, dict(parse_qsl(urlsplit(self.path).query))
        if "redirect_uri" in query:
            self.answer(302, {}, f"{query['redirect_uri']}?{urlencode({'code': 'c', 'state': query['state']})}")
        elif self.path == "/keys":
            self.answer(200, {"keys": [self.server.key]})
        else:
            self.answer(200, {"issuer": url, "authorization_endpoint": f"{url}/login", "token_endpoint": f"{url}/token", "jwks_uri": f"{url}/keys"})

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.answer(200, {"access_token": "a", "token_type": "Bearer", "expires_in": 600, "id_token": self.server.token(**self.server.person)})

    def answer(self, status, body, location=""):
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Location", location)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


def role(node, headers):
    """Returns the role of a caller, or the status of its refusal."""
    status, answer = node.ask("GET", "/api/v1/rights", headers=headers)
    return json.loads(answer)["role"] if status == 200 else status


def test_only_the_separator_separates_groups(site):
    roles = "--http-roles=ops=admin,CN=Ops,DC=example=viewer"
    for name, flags, groups, expected in [
        ("comma", ["--http-role-separator=,"], ["sales|ops", "sales,ops", "CN=Ops,DC=example"], [403, "admin", "viewer"]),
        ("bar", ["--http-role-separator=|"], ["sales,ops", "x|CN=Ops,DC=example", "CN=Ops,DC=example,DC=x"], [403, "viewer", 403]),
        ("both", [], ["sales|ops", "sales,ops"], ["admin", "admin"]),
    ]:
        node = site.node(name, *PROXY, roles, *flags)
        assert [role(node, {"X-User": "ann", "X-Groups": it, "X-Forwarded-For": "192.0.2.7:50123"}) for it in groups] == expected
        node.await_log(*(["refused", "ann", groups[0], "192.0.2.7"] if flags else ["set http_role_separator"]))


def test_every_name_can_be_locked_out_also_in_a_restored_cluster(site):
    flags = [*PROXY, f"--http-token-file={site.file('token', 'an-admin-token-for-the-test')}"]
    node, restored, names = site.node("a", *flags), site.node("b", *flags), ["auth0|123", "o'neil@example.org", "CORP\\ann", "a/b c"]
    for name in names:
        node.run("operators", "add", name, "--role", "viewer")
        node.run("operators", "remove", name)
    node.run("export", site.directory / "backup")
    restored.run("import", "backup", site.directory / "backup")
    for it in (node, restored):
        assert [role(it, {"X-User": name, "X-Groups": "admin"}) for name in [*names, "auth0|124"]] == [403] * 4 + ["admin"]


def test_jwts_with_a_new_key_an_unverified_address_or_too_many_groups(site):
    provider = Provider(site)
    flags = [f"key-url={provider.url}/keys", "audience=rumormq", "name-claim=email", "role-claim=groups"]
    node = site.node("a", *(f"--http-jwt-{it}" for it in flags))

    def role_of(**claims):
        return role(node, {"Authorization": f"Bearer {provider.token(email='ann@example.org', **claims)}"})

    assert [role_of(groups=["admin"], email_verified=it) for it in [True, False, "false"]] == ["admin", 401, 401]
    provider.rotate("second")
    assert role_of(groups=["admin"]) == "admin"
    assert role_of(_claim_names={"groups": "src1"}) == 403
    node.await_log("ann@example.org", "overage")


@pytest.mark.needs("chromium", "oauth2-proxy/bin/oauth2-proxy")
def test_a_browser_logs_in_through_oauth2_proxy(site):
    provider, port = Provider(site), next(PORTS)
    node = site.node("a", f"--config={RECIPE / 'rumormq.toml'}", f"--http-token-file={site.file('token', 'an-admin-token-for-the-test')}")
    text = (RECIPE / "oauth2-proxy.cfg").read_text()
    places = {"https://login.example.org": provider.url, "mqtt.example.org": f"127.0.0.1:{port}", "0.0.0.0:443": f"127.0.0.1:{port}"}
    for theirs, ours in (places | {"/etc/oauth2-proxy": str(site.directory), "127.0.0.1:18083": node.address("http")}).items():
        text = text.replace(theirs, ours)
    site.file("client-secret", "secret")
    command = [TARGET / "clients/oauth2-proxy/bin/oauth2-proxy", "--config", site.file("proxy.cfg", text)]
    site.spawn(command, port, env=os.environ | {"OAUTH2_PROXY_COOKIE_SECRET": os.urandom(16).hex()})

    def page(name, groups):
        provider.person = {"email": f"{name}@example.org", "email_verified": True, "groups": groups}
        flags = "--headless=new --no-sandbox --no-proxy-server --disable-background-networking --ignore-certificate-errors --dump-dom"
        command = ["chromium", *flags.split(), "--virtual-time-budget=2000", f"--user-data-dir={site.directory / name}", f"https://127.0.0.1:{port}/"]
        return subprocess.run(command, capture_output=True, text=True, check=True, timeout=120).stdout

    shown = page("carla", ["sales", "ops"])
    assert "carla@example.org" in shown and node.full_name in shown
    assert node.full_name not in page("eve", ["sales|ops"])
    node.await_log("refused", "eve@example.org", "sales|ops")
