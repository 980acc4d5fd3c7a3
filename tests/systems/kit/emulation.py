"""The named networks of `src/emulation/networks.toml`, for real processes."""

import re
import tomllib
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from kit.channel import Channel, Profile
from kit.network import Host, Namespace, Topology, chain, full_mesh

TABLE = Path(__file__).resolve().parents[3] / "src/emulation/networks.toml"
PROFILES = {name: Profile(**fields) for name, fields in tomllib.loads(TABLE.read_text()).items()}
UNITS = {"ms": ("round_trip_ms", 1), "jitter": ("jitter_ms", 1), "kbit": ("bits_per_second", 1000), "mtu": ("mtu", 1)}
# A gateway that does not exist. Packets for an address behind NAT go there, so they vanish without an error.
NOWHERE = "10.77.0.254"
# The seconds after which NAT forgets an idle flow of UDP.
NAT_UDP_TIMEOUT = 30


@dataclass(frozen=True)
class Layout:
    """A profile, and which hosts hear each other."""

    profile: Profile
    is_chain: bool = False
    has_sites: bool = False

    @staticmethod
    def parse(text: str) -> Layout:
        """Reads a name with any variations: `radio`, `radio:chain`, `lan:16` for 16 nodes, or `lan:8:30%` with 30 % loss.

        `80ms`, `20jitter`, `1000kbit` and `1400mtu` replace those properties. With `sites`, each node is a site.
        """
        name, *variations = text.split(":")
        if name not in PROFILES:
            raise ValueError(f"there is no network {name!r}, only {', '.join(PROFILES)}")
        profile = PROFILES[name]
        for it in variations:
            if it.endswith("%") and 0 <= float(it[:-1]) <= 100:
                profile = replace(profile, loss_percent=float(it[:-1]))
            elif it.isdigit() and max(1, profile.behind_nat) < int(it) <= 250:
                profile = replace(profile, nodes=int(it))
            elif (found := re.fullmatch(r"(\d+)([a-z]+)", it)) and found[2] in UNITS:
                field, factor = UNITS[found[2]]
                fields = asdict(profile)
                fields[field] = factor * int(found[1])
                profile = Profile(**fields)
            elif it not in ("chain", "sites"):
                raise ValueError(f"{it!r} in {text!r} is not `chain`, `sites`, a value such as 30% or 80ms, or a possible number of nodes")
        return Layout(profile, "chain" in variations, "sites" in variations)


class EmulatedNetwork(Topology):
    """Hosts on a `Channel`, with IPv4, ARP, multicast and CUBIC, and without offloads. The last hosts are those behind NAT.

    Connections within a host do not use the channel. A spare host follows the others, for a node that joins later.
    """

    def __init__(self, layout: Layout) -> None:
        self.profile = profile = layout.profile
        super().__init__((chain if layout.is_chain else full_mesh)(profile.nodes + 1))
        self.routers: list[Namespace] = []
        first_behind_nat = profile.nodes - profile.behind_nat if profile.behind_nat else len(self.hosts)
        taps = [attach(it, it) if at < first_behind_nat else self.attach_behind_nat(it) for at, it in enumerate(self.hosts)]
        self.channel = Channel(taps, self, profile)

    def attach_behind_nat(self, host: Host) -> int:
        """Gives the host's address to a new router, and the host a private one. Returns the router's tap."""
        self.routers.append(router := Namespace())
        tap, subnet = attach(router, host), f"10.79.{len(self.routers)}"
        host.address = f"{subnet}.2"
        router.ip(f"link add inside up type veth peer name net netns {host.path}", f"address add {subnet}.1/24 dev inside")
        host.ip(
            "link set net addrgenmode none gso_max_segs 1",
            "link set net up",
            f"address add {host.address}/24 dev net",
            f"route add default via {subnet}.1 congctl lock cubic",
        )
        router.run("iptables -t nat -A POSTROUTING -o net -j MASQUERADE")
        router.run("iptables -A INPUT -i net -j DROP")
        set_sysctl(router, "ipv4/ip_forward", 1)
        for timeout in ("timeout", "timeout_stream"):
            set_sysctl(router, f"netfilter/nf_conntrack_udp_{timeout}", NAT_UDP_TIMEOUT)
        return tap

    def close(self) -> None:
        self.channel.close()
        for namespace in [*self.hosts, *self.routers]:
            namespace.close()


def attach(namespace: Namespace, host: Host) -> int:
    """Gives a namespace the device `net` with the addresses of a host. Returns its tap."""
    tap = namespace.open_tap("net")
    set_sysctl(namespace, "ipv6/conf/net/disable_ipv6", 1)
    namespace.ip(
        f"link set net address {host.mac} txqueuelen 10000 gso_max_segs 1 up",
        f"address add {host.address}/24 dev net noprefixroute",
        "route add 10.77.0.0/24 dev net congctl lock cubic",
        f"neighbour add {NOWHERE} lladdr 02:77:00:00:00:fe dev net nud permanent",
        f"route add default via {NOWHERE}",
    )
    return tap


def set_sysctl(namespace: Namespace, name: str, value: int) -> None:
    with namespace.entered():
        Path("/proc/sys/net", name).write_text(str(value))
