"""Starts the servers that the Spark benchmarks write to, each in a temporary directory."""

import glob
import os
import shutil
import socket
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

LAUNCHER = Path(__file__).resolve().parents[4] / "arrowraft"
TIMEOUT_SECONDS = 1800
# Avoids the default cluster ports and the ephemeral port range.
PD_PORT = 12379


@contextmanager
def cluster(stores: int, scale: float | None = None) -> Iterator[str]:
    """Runs `arrowraft up --demo` and yields the placement driver's address."""
    with tempfile.TemporaryDirectory() as data:
        port = f"--pd-port={PD_PORT}"
        demo = "--demo" if scale is None else f"--demo={scale}"
        command = [LAUNCHER, "up", demo, "--no-sql", f"--stores={stores}", f"--data={data}", port]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as up:
            try:
                ready = next((line for line in up.stdout if line.startswith("ready: pd ")), None)
                if ready is None:
                    raise SystemExit("The cluster failed to start.")
                yield ready.split()[2]
            finally:
                up.terminate()
                up.communicate(timeout=TIMEOUT_SECONDS)


@dataclass(frozen=True)
class Postgres:
    """A running PostgreSQL server."""

    bin_dir: Path
    port: int

    @property
    def url(self) -> str:
        return f"jdbc:postgresql://127.0.0.1:{self.port}/postgres?user=postgres"

    def sql(self, statement: str) -> str:
        """Runs a statement and returns its result, with values separated by `|`."""
        command = [self.bin_dir / "psql", "-XAtq", self.url.removeprefix("jdbc:"), "-c", statement]
        return subprocess.check_output(command, text=True, timeout=TIMEOUT_SECONDS).strip()


@contextmanager
def postgres() -> Iterator[Postgres]:
    """Runs PostgreSQL without replicas, with synced commits, and buffers and WAL sized to fit."""
    initdb = shutil.which("initdb") or max(glob.glob("/usr/lib/postgresql/*/bin/initdb"), default="")
    if not initdb:
        raise SystemExit("initdb is not on the PATH or in /usr/lib/postgresql. Install PostgreSQL.")
    bin_dir = Path(initdb).resolve().parent
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    # PostgreSQL does not run as root.
    user = "postgres" if os.geteuid() == 0 else None
    with tempfile.TemporaryDirectory() as data:
        if user:
            shutil.chown(data, user)

        def run(program: str, *args: str) -> None:
            command = [bin_dir / program, "-D", data, *args]
            subprocess.check_call(
                command, user=user, cwd=data, stdout=subprocess.DEVNULL, timeout=TIMEOUT_SECONDS
            )

        run("initdb", "--username=postgres", "--auth=trust", "--no-sync")
        settings = f"-h 127.0.0.1 -p {port} -k {data} -c shared_buffers=1GB -c max_wal_size=8GB"
        run("pg_ctl", "start", "-o", settings)
        try:
            yield Postgres(bin_dir, port)
        finally:
            run("pg_ctl", "stop", "--mode=immediate")
