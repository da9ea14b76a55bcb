"""Neo4j Community, one node, with Bolt plain and over TLS on one port. The programs come from Maven Central once."""
import fcntl
import os
import shutil
import subprocess
from pathlib import Path

from certificates import Certificates
from processes import Process, Server, Unavailable, answers, free_port, program

VERSION = "2026.10.2"
PASSWORD = "neo-secret"
_POM = f"""<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion>
<groupId>test</groupId><artifactId>neo4j</artifactId><version>1</version><packaging>pom</packaging><dependencies>
<dependency><groupId>org.neo4j</groupId><artifactId>neo4j</artifactId><version>{VERSION}</version></dependency>
</dependencies></project>
"""
_QUICK = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]


def programs() -> Path:
    """A folder with the jars in lib/ and the first password in data/. One process fetches, the others wait for it."""
    cache = Path(os.environ.get("EZ_TEST_CACHE") or Path.home() / ".cache" / "ez-tests")
    cache.mkdir(parents=True, exist_ok=True)
    target = cache / f"neo4j-{VERSION}"
    with open(cache / "neo4j.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if (target / "data/dbms/auth.ini").exists():
            return target
        (target / "conf").mkdir(parents=True, exist_ok=True)
        (target / "conf/neo4j.conf").touch()
        (target / "pom.xml").write_text(_POM)
        env = {**os.environ, "NEO4J_HOME": str(target), "NEO4J_CONF": str(target / "conf"), "CLASSPATH": f"{target}/lib/*"}
        for command in ([program("mvn"), "-q", "-B", "dependency:copy-dependencies", "-DoutputDirectory=lib", "-DincludeScope=runtime"],
                        [program("java"), *_QUICK, "org.neo4j.server.startup.Neo4jAdminCommand", "dbms", "set-initial-password", PASSWORD]):
            done = subprocess.run(command, cwd=target, env=env, capture_output=True, text=True, stdin=subprocess.DEVNULL)
            if done.returncode != 0:
                raise Unavailable(f"Neo4j {VERSION} could not be installed: {(done.stdout + done.stderr).strip()[-300:]}")
        return target


class Neo4j(Server):
    def __init__(self, disk_mb: int = 0) -> None:
        installed = programs()
        super().__init__(disk_mb)
        self.certificates = Certificates(self.folder / "tls")
        self.port = free_port()
        shutil.copytree(installed / "data", self.folder / "data")
        (self.folder / "conf").mkdir()
        (self.folder / "conf/neo4j.conf").write_text("\n".join([
            "server.default_listen_address=127.0.0.1", f"server.bolt.listen_address=127.0.0.1:{self.port}",
            f"server.bolt.advertised_address=127.0.0.1:{self.port}", "server.http.enabled=false", "server.https.enabled=false",
            "dbms.usage_report.enabled=false", "server.memory.pagecache.size=32m", "db.tx_log.preallocate=false",
            "db.tx_log.rotation.size=16m", "dbms.security.auth_max_failed_attempts=1000",
            "server.bolt.tls_level=OPTIONAL", "dbms.ssl.policy.bolt.enabled=true", "dbms.ssl.policy.bolt.base_directory=tls",
            "dbms.ssl.policy.bolt.private_key=server.key", "dbms.ssl.policy.bolt.public_certificate=server.pem",
            "dbms.ssl.policy.bolt.client_auth=NONE", ""]))
        command = [program("java"), *_QUICK, "-Xms256m", "-Xmx512m", "-cp", f"{installed}/lib/*", "org.neo4j.server.Neo4jCommunity",
                   f"--home-dir={self.folder}", f"--config-dir={self.folder}/conf"]
        self.nodes = [Process(command, self.folder / "node.log", cwd=self.folder)]

    def ready(self, node: int) -> bool:
        return answers(self.port)
