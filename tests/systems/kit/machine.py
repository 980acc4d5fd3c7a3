"""A machine on which root types commands: a host of a `Lan` with its own processes, users and system folders."""

import subprocess
from pathlib import Path

from kit.lan import LanHost, start_process

# All changes are in memory, and end with the machine. The binary is mounted before /var, /tmp and /root are hidden. The script
# prints its process id as the parent knows it, which it reads before /proc is replaced.
BOOT = """
mount -t tmpfs -o mode=755 run /run
cover() {
    mkdir -p /run/layers/$1 /run/layers/work-$1
    mount -t overlay -o lowerdir=/$1,upperdir=/run/layers/$1,workdir=/run/layers/work-$1 overlay /$1
}
cover etc
cover usr
touch /usr/bin/rumormq
mount --bind -o ro "$1" /usr/bin/rumormq
cover var
for folder in /var/lib /var/log /root; do mount -t tmpfs -o mode=755 private $folder; done
for folder in /tmp /dev/shm; do mount -t tmpfs private $folder; done
hostname "$2"
echo "127.0.0.1 localhost $2" > /etc/hosts
rm -rf /etc/rumormq /etc/mosquitto /etc/keepalived /etc/postgresql /var/backups/rumormq
touch /run/shell
read -r pid _ < /proc/self/stat
mount -t proc proc /proc
echo "$pid"
while true; do sleep 3600; done
"""
# Variables, functions and the umask last from one command to the next, as in one terminal.
SHELL = ". /run/shell; cd /root; trap '{ export -p; declare -f; umask -p; } > /run/shell' EXIT\n"
ENVIRONMENT = {"PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root", "USER": "root"}


class Machine:
    """Namespaces for mounts, processes and the host name, with the binary as /usr/bin/rumormq. They end with this thread."""

    def __init__(self, host: LanHost, name: str, binary: Path) -> None:
        self.host, self.name = host, name
        self.terminals: list[subprocess.Popen[bytes]] = []
        command = ["unshare", "--mount", "--uts", "--pid", "--fork", "--kill-child", "bash", "-ec", BOOT, "boot", str(binary), name]
        with host.entered():
            self.process = start_process(command, stdout=subprocess.PIPE, env=ENVIRONMENT)
        assert self.process.stdout
        with self.process.stdout as output:
            self.init = output.readline().decode().strip()
        if not self.init:
            raise ChildProcessError(f"{name} does not boot: exit code {self.process.wait()}")

    def path(self, name: str) -> Path:
        """Returns the path by which this process reaches a file of the machine. A relative name is in root's home."""
        return Path(f"/proc/{self.init}/root{Path('/root', name)}")

    def write(self, name: str, text: str, mode: int = 0o644) -> None:
        self.path(name).parent.mkdir(parents=True, exist_ok=True)
        self.path(name).write_text(text)
        self.path(name).chmod(mode)

    def run(self, script: str, seconds: float) -> subprocess.CompletedProcess[str]:
        """Runs a script until its first error. Returns its exit code, which is 124 after a timeout, and all its output."""
        command = self.enter("timeout", "--kill-after=5", str(seconds), "bash", "-eo", "pipefail", "-c", SHELL + script)
        return subprocess.run(command, input="", stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, env=ENVIRONMENT, check=False)

    def open_terminal(self, script: str, log: str) -> subprocess.Popen[bytes]:
        """Starts a script in a process group of its own, and does not wait."""
        with self.path(log).open("w") as output:
            command = self.enter("bash", "-ec", f"cd /root\n{script}")
            self.terminals.append(start_process(command, stdout=output, stderr=output, env=ENVIRONMENT, start_new_session=True))
        return self.terminals[-1]

    def enter(self, *command: str) -> list[str]:
        return ["nsenter", f"--target={self.init}", "--mount", "--uts", "--pid", "--net", *command]

    def close(self) -> None:
        """Kills all processes of the machine."""
        self.process.kill()
        for process in [self.process, *self.terminals]:
            process.wait()
