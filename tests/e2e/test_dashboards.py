"""The dashboards against the schema that Grafana publishes, and that of the cluster against a cluster."""
import json
import math
import re
import shutil
import subprocess
import unittest

from clusters import ClusterCase, started
from harness import Sandbox, wait_until
from monitoring import DEPLOY, Prometheus
from processes import installed

# JSON has the values of enumerations as text.
PREAMBLE = """import type { Dashboard } from "@grafana/schema";
type Stored<T> = T extends string ? `${T}` : T extends object ? { [K in keyof T]: Stored<T[K]> } : T;
export const dashboard: Stored<Dashboard> = """


class Schema(unittest.TestCase):
    @unittest.skipUnless(shutil.which("npm"), "needs npm")
    def test_they_fit_the_grafana_of_the_stack(self):
        version = re.search(r"grafana/grafana:(\S+)", (DEPLOY / "compose.yaml").read_text())[1]
        tools = installed(f"grafana-schema-{version}-typescript-7.1.2", lambda target: [
            "npm", "install", "--prefix", target, "--ignore-scripts", "--no-audit", "--no-fund", f"@grafana/schema@{version}", "typescript@7.1.2"])
        box = Sandbox()
        self.addCleanup(box.close)
        (box.root / "node_modules").symlink_to(tools / "node_modules")
        boards = {path.stem: path.read_text() for path in DEPLOY.glob("dashboards/*.json")}
        wrong = {"field": boards["runs"].replace('"gridPos"', '"gridpos"'), "value": boards["runs"].replace("palette-classic", "classic")}
        for name, text in (boards | wrong).items():
            (box.root / f"{name}.ts").write_text(PREAMBLE + text)
        said = subprocess.run(["node_modules/.bin/tsc", "--noEmit", "--strict", "--skipLibCheck", "--lib", "es2022",
                               *(f"{name}.ts" for name in boards | wrong)], cwd=box.root, capture_output=True, text=True, check=False).stdout
        self.assertEqual(set(re.findall(r"(?m)^(\w+)\.ts\(", said)), set(wrong), said[:3000])


class OfACluster(ClusterCase):
    def test_every_query_has_data_and_a_lost_member_shows(self):
        leader, follower = self.cluster.add().start().wait(), self.cluster.add().start().wait()
        prometheus = started(lambda: Prometheus(leader.url, leader.token), self.addCleanup)
        follower.kill()
        queries = {panel["title"]: re.sub(r"\$__\w+", "30m", panel["targets"][0]["expr"])
                   for panel in json.loads((DEPLOY / "dashboards/cluster.json").read_text())["panels"]}
        wait_until(lambda: prometheus.values(queries["Members missing"]) == [1], "the missing member", pause_s=0.2)
        for title, query in queries.items():
            wait_until(lambda query=query: any(map(math.isfinite, prometheus.values(query))), title, pause_s=0.2)
        self.assertEqual([prometheus.values(queries[title]) for title in ("Leaders", "Members alive")], [[1], [1]])


if __name__ == "__main__":
    unittest.main()
