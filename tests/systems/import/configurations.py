"""Makes configurations of Mosquitto from the import's table of keys, and the files that they name."""

import re
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

TABLE = Path(__file__).resolve().parents[3] / "src/cli/import/mosquitto/keys.rs"
FAR, FAR_BRIDGES = 2883, 2884
# Values for the keys without effect. All others get 1.
VALUES = {
    "log_dest": "stderr",
    "log_type": "error",
    "ciphers": "HIGH",
    "ciphers_tls1.3": "TLS_AES_256_GCM_SHA384",
    "user": "root",
    "memory_limit": "0",
    "max_inflight_bytes": "0",
    "start_type": "automatic",
    "bridge_tls_version": "tlsv1.2",
    "bridge_bind_address": "127.0.0.1",
    "bridge_max_packet_size": "0",
    "websockets_headers_size": "4096",
}
# These need more than a value, or make Mosquitto write files.
LEFT_ALONE = {"pid_file", "dhparamfile", "tls_engine", "tls_engine_kpass_sha1", "http_dir", "psk_file"}
GUARDS = {"clientid_prefixes": "ann", "bind_interface": "lo"}
ACL_LINES = ["topic read a/#", "topic write a/#", "topic #", "topic deny a/secret/#", "topic readwrite m/#", "topic b/#", "topic deny #"]
PATTERNS = ["pattern readwrite u/%u/#", "pattern write c/%c/#", "pattern deny b/#", "pattern read #", "pattern deny a/secret/#"]
TOPICS = ["a/# {} 1", "# {} 1 l/ r/", 'b/+ {} 2 "" r/', "c {} 0 l/", '"" {} 1 one two/x', '# {} 1 aws/ ""', "a/x {} 1 l/ r/"]
AUTHORITY, SERVER = "basicConstraints=critical,CA:TRUE", "subjectAltName=DNS:localhost,IP:127.0.0.1"


def keys_of(program):
    """Returns the owner and the fate of each key in the table that this Mosquitto has."""
    table = TABLE.read_text().split("const MOSQUITTO_CONF_KEYS")[1].split("];")[0]
    rows = re.findall(r'\(\s*(\w+),\s*"([^"]+)",\s*(\w+)', table)
    fates = {"Carried": "carried", "Guard": "guard", "TLS_PSK_TREATMENT": "guard"}
    keys = {key.split("=")[0]: (owner, fates.get(fate, "none")) for owner, keys, fate in rows for key in keys.split()}
    assert len(keys) > 130, len(keys)
    return {key: row for key, row in keys.items() if key.encode() + b"\0" in program and key not in LEFT_ALONE}


def make_files(directory):
    def run(command, text=None):
        subprocess.run(command.split(), cwd=directory, input=text, text=True, check=True, capture_output=True)

    def issue(name, subject, issuer, extensions):
        run(f"openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={subject} -keyout {name}.key -out request")
        (directory / "extensions").write_text(extensions)
        signer = f"-CA {issuer}.pem -CAkey {issuer}.key -CAcreateserial" if issuer else f"-signkey {name}.key"
        run(f"openssl x509 -req -in request -days 30 -out {name}.pem {signer} {'-extfile extensions' if extensions else ''}")

    for certificate in [
        ("root", "root", None, AUTHORITY),
        ("other", "other", None, AUTHORITY),
        ("between", "between", "root", AUTHORITY),
        ("server", "server", "root", SERVER),
        ("leaf", "leaf", "between", SERVER),
        ("own", "localhost", None, AUTHORITY),
        ("common", "localhost", "root", "basicConstraints=CA:FALSE"),
        ("old", "localhost", "root", ""),
        ("misnamed", "localhost", "root", "subjectAltName=DNS:example.org"),
        *((name, "ann", issuer, "basicConstraints=CA:FALSE") for name, issuer in [("good", "root"), ("revoked", "root"), ("stranger", "other"), ("unlisted", "between")]),
    ]:
        issue(*certificate)
    for name, parts in [("authorities", ["between", "root"]), ("fullchain", ["leaf", "between"]), ("folder/root", ["root"])]:
        (directory / name).parent.mkdir(exist_ok=True)
        (directory / f"{name}.pem").write_text("".join((directory / f"{it}.pem").read_text() for it in parts))
    run("openssl rehash folder")
    (directory / "folder/unhashed.pem").write_text((directory / "other.pem").read_text())
    (directory / "index").touch()
    (directory / "ca.conf").write_text("[ca]\ndefault_ca=it\n[it]\ndatabase=index\ndefault_md=sha256\ncrlnumber=number\n")
    (directory / "number").write_text("01\n")
    for words in ["-revoke revoked.pem", "-gencrl -crldays 30 -out revoked.crl"]:
        run(f"openssl ca -config ca.conf -cert root.pem -keyfile root.key {words}")
    for name, users in [("users", "ann:former\nbob:secret\n"), ("ann", "ann:secret\n")]:
        (directory / name).write_text(users)
        run(f"mosquitto_passwd -U {name}")
    with (directory / "users").open("a") as file:
        file.write((directory / "ann").read_text() + "bare\nplain:secret\n")


@dataclass
class Listener:
    port: int
    has_tls: bool = False
    is_web_socket: bool = False


@dataclass
class Case:
    """Each line has its file, its text, and the port that it is about: None for all, and 0 if it has no effect."""

    chance: object
    lines: list = field(default_factory=list)
    files: dict = field(default_factory=dict)
    listeners: list = field(default_factory=list)
    file: str = "mosquitto.conf"
    last_port: int = 0
    far: str = ""
    connects: bool = True

    def add(self, about, *lines):
        """Adds lines whose values end at a blank, so that a comment may follow."""
        for line in lines:
            self.add_whole(about, line.replace(" ", self.chance.choice([" ", "  "]), 1) + self.chance.choice(["", "", " # a comment"]))

    def add_whole(self, about, *lines):
        self.lines += [(self.file, line, about) for line in lines]

    def maybe(self, share):
        return self.chance.random() < share

    def add_without_effect(self, keys, owners):
        fitting = sorted(key for key, (owner, fate) in keys.items() if owner in owners and fate == "none")
        self.add_whole(0, *(f"{key} {VALUES.get(key, 1)}" for key in self.chance.sample(fitting, min(len(fitting), self.chance.randrange(4)))))

    def add_guards(self, keys, owner, about):
        for key in sorted(key for key, row in keys.items() if row == (owner, "guard") and key != "psk_hint"):
            if self.maybe(0.04):
                self.add_whole(about, f"{key} {GUARDS.get(key) or self.chance.choice(['true', 'false'])}")

    def numbered(self):
        files = dict.fromkeys(file for file, _, _ in self.lines)
        return [(name, number, *it[1:]) for name in files for number, it in enumerate((it for it in self.lines if it[0] == name), 1)]

    def lines_about(self, port):
        return {(file, number) for file, number, _, about in self.numbered() if about in (None, port)}

    def without_effect(self):
        """Returns the lines for the whole broker that need a note."""
        return {(file, number) for file, number, line, about in self.numbered() if about == 0 and line.startswith(("log_", "autosave"))}

    def write(self, folder):
        (folder / "conf.d").mkdir(parents=True)
        for name, text in self.files.items():
            (folder / name).write_text(text)
        for name, _, line, _ in self.numbered():
            with (folder / ("" if name == "mosquitto.conf" else "conf.d") / name).open("a") as file:
                file.write(line.replace("@", str(folder)) + "\n")
        return folder / "mosquitto.conf"

    def __str__(self):
        return "\n".join([f"{file}:{number}: {line}" for file, number, line, _ in self.numbered()] + [f"{n}:\n{t}" for n, t in self.files.items()])


def add_access(case, directory, about):
    chance = case.chance
    if case.maybe(0.85):
        case.add(about, f"allow_anonymous {chance.choice(['true', 'true', '1', 'false'])}")
    if case.maybe(0.6):
        case.add_whole(about, f"password_file {directory}/{chance.choice(['users'] * 5 + ['ann'])}")
    if case.maybe(0.15):
        case.add(about, "allow_zero_length_clientid false")
    if case.maybe(0.6):
        sections = [[*head, *chance.sample(ACL_LINES, chance.randrange(4))] for head in ([], ["user ann"], ["user bob"])]
        case.files[f"acl-{about}"] = "".join(f"{line}\n" for lines in [*sections, chance.sample(PATTERNS, chance.randrange(3))] for line in lines)
        case.add_whole(about, f"acl_file @/acl-{about}")


def add_tls(case, directory, port):
    certificate, key, authorities = case.chance.choice(
        [("server", "server", "root"), ("leaf", "leaf", "authorities"), ("leaf", "leaf", "between"), ("fullchain", "leaf", "root")]
    )
    case.add_whole(port, f"certfile {directory}/{certificate}.pem", f"keyfile {directory}/{key}.key")
    case.add_whole(port, f"capath {directory}/folder" if authorities == "root" and case.maybe(0.3) else f"cafile {directory}/{authorities}.pem")
    if case.maybe(0.3):
        case.add_whole(port, f"tls_version tlsv1.{case.chance.choice('23')}")
    if case.maybe(0.5):
        case.add(port, "require_certificate true", f"use_identity_as_username {case.chance.choice(['true', 'false'])}")
        if case.maybe(0.5):
            case.add_whole(None, f"crlfile {directory}/revoked.crl")


def with_listeners(chance, keys, directory):
    case, is_per_listener = Case(chance), chance.random() < 0.5
    case.add_whole(0, "user root", f"per_listener_settings {str(is_per_listener).lower()}")
    case.add_without_effect(keys, ["Broker"])
    case.add_guards(keys, "Broker", None)
    if not is_per_listener:
        add_access(case, directory, None)
    for port in range(18831, 18832 + chance.randrange(3)):
        if case.file == "mosquitto.conf" and case.maybe(0.3):
            case.add_whole(0, "include_dir @/conf.d")
            case.file = "more.conf"
        case.listeners.append(listener := Listener(port, case.maybe(0.5), case.maybe(0.2) and "websockets_log_level" in keys))
        case.last_port = port
        # Mosquitto's library for WebSocket treats certificates and addresses in its own way.
        listener.has_tls &= not listener.is_web_socket
        case.add(port, f"listener {port}{'' if listener.is_web_socket else chance.choice(['', '', ' 127.0.0.1', ' 0.0.0.0'])}")
        case.add(port, f"protocol {'websockets' if listener.is_web_socket else 'mqtt'}")
        if listener.has_tls:
            add_tls(case, directory, port)
        if case.maybe(0.2):
            case.add_whole(port, "mount_point m/")
        if case.maybe(0.2):
            case.add(port, "max_qos 1")
        if case.maybe(0.2):
            case.add(port, f"max_connections {chance.choice([-1, 500])}")
        case.add_guards(keys, "Listener", port)
        case.add_without_effect(keys, ["Listener"])
        if is_per_listener:
            add_access(case, directory, port)
    return case


def with_bridge(chance, keys, directory):
    case = Case(chance, last_port=18831)
    case.add_whole(0, "user root", "listener 18831 127.0.0.1", "allow_anonymous true")
    case.far = f"user root\nallow_anonymous true\nlistener {FAR_BRIDGES} 127.0.0.1\n"
    case.add(None, "connection far", f"address localhost:{FAR_BRIDGES}", "topic fence both 1")
    if case.maybe(0.6):
        certificate = chance.choice(["server", "own", "common", "old", "misnamed"])
        authority, is_insecure = chance.choice(["own" if certificate == "own" else "root"] * 5 + ["other"]), case.maybe(0.3)
        case.far += f"certfile {directory}/{certificate}.pem\nkeyfile {directory}/{certificate}.key\n"
        case.add_whole(None, f"bridge_cafile {directory}/{authority}.pem")
        # The import names this line, which must excuse nothing.
        case.add(0, f"bridge_insecure {str(is_insecure).lower()}")
        case.connects = authority != "other" and (certificate != "misnamed" or is_insecure)
    case.far += f"listener {FAR} 127.0.0.1\n"
    case.add_whole(None, "remote_clientid near", f"bridge_protocol_version {chance.choice(['mqttv311', 'mqttv50'])}")
    case.add_whole(0, "restart_timeout 1")
    case.add(None, *(f"topic {it.format(chance.choice(['in', 'out', 'both']))}" for it in chance.sample(TOPICS, 3)))
    for key in ["cleansession", "notifications", "notifications_local_only", "bridge_outgoing_retain"]:
        if case.maybe(0.3):
            case.add(None, f"{key} {chance.choice(['true', 'false'])}")
    if case.maybe(0.4):
        case.add_whole(None, "notification_topic state")
    case.add_without_effect({key: row for key, row in keys.items() if key not in ("restart_timeout", "bridge_tls_version")}, ["Bridge"])
    return case
