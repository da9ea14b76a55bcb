"""The chart with the real helm and a real API server. Its programs run here as processes, with the options and rights that it gives
them. test_chart_node.py runs them in pods."""
import json
import sys
import unittest
import urllib.error
import urllib.request
from contextlib import ExitStack

import yaml
from harness import EZ, Sandbox, Server, ez, wait_until
from helm_release import CHART, Release
from kube_cluster import Cluster, Process, Refused, condition

VALUES = {"postgres": {"url": "postgres://ez@db.example/ez", "passwordSecret": {"name": "database"}}, "backup": {"enabled": True},
          "ingress": {"enabled": True, "host": "ez.example", "path": "/ez", "tlsSecret": "front"}, "monitoring": {"enabled": True},
          "proxy": {"url": "http://proxy.example:3128"}, "authorities": "-----BEGIN CERTIFICATE-----\r\n",
          "workers": {"allow": {"serviceAccounts": ["ez-workers/builder"], "annotations": ["team.example/*"], "labels": ["team"],
                                "volumes": ["ephemeral"]}}}
BAD_VALUES = {"server.replica=2": "replica", "server.replicas=2": "needs postgres.url", "server.persistence.enabled=false": "needs a volume",
              "postgres.url=postgres://ez:secret@db/ez": "passwordSecret", "workers.namespace=ez-system": "cannot share",
              "ingress.enabled=true": "ingress.host", "backup.location=s3://bucket": "backup.enabled", "server.config.model.a=1": "model"}
NOT_ALLOWED = [{"serviceAccountName": "deployer"}, {"annotations": {"other.example/role": "admin"}}, {"labels": {"app": "database"}},
               {"volumes": [{"name": "node", "emptyDir": {}, "hostPath": {"path": "/srv"}}]},
               {"volumeMounts": [{"name": "ez-authorities", "mountPath": "/mine"}]}]


class ChartTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        stack, cls.box = cls.enterClassContext(ExitStack()), Sandbox()
        stack.callback(cls.box.close)
        cls.cluster = Cluster(cls.box.root, stack, with_operator=False)
        cls.release = Release(cls.cluster)
        cls.release.define_monitors()
        cls.server = Server(cls.box.data).start()
        stack.callback(cls.server.stop)
        # No network leads to a Service here, so the webhooks are left out.
        without_webhooks = "import sys; print('\\n---'.join(one for one in sys.stdin.read().split('\\n---') if '\\nwebhooks:' not in one))"
        cls.filter = (f"--post-renderer={sys.executable}", "--post-renderer-args=-c", f"--post-renderer-args={without_webhooks}")
        cls.release.helm("install", VALUES, *cls.filter)

    def containers(self, path: str) -> list[dict]:
        return self.cluster.call("GET", f"/apis/apps/v1/namespaces/ez-system/{path}")["spec"]["template"]["spec"]["containers"]

    def start_as(self, account: str, *arguments: str, token: str = "") -> None:
        granted = self.cluster.call("POST", f"/api/v1/namespaces/ez-system/serviceaccounts/{account}/token", {})["status"]["token"]
        process = Process([EZ, "operator", *arguments, f"--kubeconfig={self.cluster.kubeconfig(account, granted)}", f"--data={self.box.data}"],
                          self.box.root / f"{account}.log", {"EZ_TOKEN": token})
        process.start()
        self.addCleanup(process.stop)

    def keep_keys(self, lifetime: str = "90d") -> None:
        self.start_as("ez", "keys", self.containers("statefulsets/ez")[1]["args"][-1].replace("90d", lifetime))
        wait_until(lambda: self.release.secret("ez-operator"), "the keys")

    def status_of(self, path: str, secret: dict[str, str]) -> int:
        try:
            with urllib.request.urlopen(urllib.request.Request(self.server.url + path, headers={"Authorization": "Bearer " + secret["EZ_TOKEN"]})):
                return 200
        except urllib.error.HTTPError as refusal:
            return refusal.code

    def test_bad_values_are_refused_by_name(self) -> None:
        self.assertIn("0 chart(s) failed", self.cluster.tool("helm", "lint", "--strict", CHART))
        for setting, words in BAD_VALUES.items():
            with self.subTest(setting), self.assertRaisesRegex(Refused, words):
                self.release.helm("template", {}, "--kube-version=v1.33.1-eks-1", f"--set={setting}")
        with self.assertRaisesRegex(Refused, "requires kubeVersion"):
            self.release.helm("template", {}, "--kube-version=1.32.9")
        with self.assertRaisesRegex(Refused, "keeps its data in the postgres store"):
            self.release.helm("upgrade", {"image": "newer"})
        for rules, words in (({"alow": {}}, "alow"), ({"defaults": {"runAsUser": 0}}, "runAsUser"), ({"allow": {"serviceAccounts": ["a"]}}, "NAMESPACE/NAME")):
            self.assertIn(words, ez("operator", "manifests", "--agent-rules", json.dumps(rules)).stderr)

    def test_keys_do_only_their_job_survive_an_upgrade_and_are_renewed(self) -> None:
        def secrets() -> list[dict[str, str]]:
            return [self.release.secret("ez-agent", "ez-workers"), *map(self.release.secret, ("ez-operator", "ez-metrics", "ez-backup", "ez-keys"))]

        self.keep_keys()
        before, paths = secrets(), ("/metrics", "/v1/runs?namespace=ez-workers", "/v1/backups", "/v1/runs", "/v1/accounts")
        self.assertEqual([[path for path in paths if self.status_of(path, secret) != 403] for secret in before[:4]], [[], [paths[1]], [paths[0]], [paths[2]]])
        self.release.helm("upgrade", VALUES | {"image": "newer"}, "--no-hooks", *self.filter)
        self.assertEqual(secrets(), before)
        job = yaml.safe_load(self.cluster.tool("helm", "get", "hooks", "ez", "-n", "ez-system"))
        self.assertRegex(job["spec"]["template"]["spec"]["containers"][0]["image"], "^ez-aigent:", "the running version makes the backup")
        self.keep_keys("3s")
        wait_until(lambda: self.release.secret("ez-metrics") != before[2], "a new key")
        self.assertEqual(self.status_of("/metrics", before[2]), 200, "the old key works while pods pick up the new one")
        self.doCleanups()
        self.cluster.call("PATCH", "/api/v1/namespaces/ez-system/secrets/ez-operator", {"data": None})

    def test_agents_get_what_the_administrator_allows_and_no_more(self) -> None:
        def judged(name: str, spec: dict, namespace: str = "ez-workers") -> dict:
            path = f"/apis/ez-aigent.io/v1/namespaces/{namespace}/agents"
            self.cluster.call("POST", path, {"apiVersion": "ez-aigent.io/v1", "kind": "Agent", "metadata": {"name": name}, "spec": {"type": "exec", **spec}})
            return wait_until(lambda: condition(self.cluster.call("GET", f"{path}/{name}"), "Ready"), name)

        self.keep_keys()
        rules, = (one["value"] for one in self.containers("deployments/ez-operator")[0]["env"] if one["name"] == "AGENT_RULES")
        self.start_as("ez-operator", f"--agent-rules={rules}", token=self.release.secret("ez-operator")["EZ_TOKEN"])
        for number, spec in enumerate(NOT_ALLOWED):
            verdict = judged(f"bad-{number}", spec)
            self.assertEqual((verdict["reason"], verdict["message"].split(":")[0]), ("NotAllowed", "spec." + next(iter(spec))))
        self.assertEqual(judged("root", {"runAsUser": 0})["reason"], "InvalidSpec")
        self.assertEqual(judged("beside-the-server", {}, "ez-system")["reason"], "NotAllowed")
        with self.assertRaisesRegex(Refused, "^no"):
            self.cluster.kubectl("auth", "can-i", "create", "pods", "-n", "ez-system", "--as=system:serviceaccount:ez-system:ez-operator")

        disk = {"volumeClaimTemplate": {"spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}}
        judged("good", {"serviceAccountName": "builder", "annotations": {"team.example/owner": "ada"}, "labels": {"team": "shop"}, "runAsUser": 4242,
                        "fsGroup": 7, "volumes": [{"name": "disk", "ephemeral": disk}], "volumeMounts": [{"name": "disk", "mountPath": "/var/lib/ez"}]})
        usual, good = wait_until(lambda: len(pods := self.release.pods()) >= 2 and pods, "the pods")
        self.assertEqual([pod["spec"]["serviceAccountName"] for pod in (usual, good)], ["ez-agent", "builder"])
        self.assertEqual((good["metadata"]["annotations"], good["metadata"]["labels"]["team"]), ({"team.example/owner": "ada"}, "shop"))
        self.assertEqual([good["spec"]["securityContext"][field] for field in ("runAsUser", "fsGroup")], [4242, 7])
        self.assertEqual([volume["name"] for volume in good["spec"]["volumes"]], ["ez-authorities", "disk", "tmp", "ez-key"])
        self.assertIn({"name": "HTTPS_PROXY", "value": VALUES["proxy"]["url"]}, good["spec"]["containers"][0]["env"])


if __name__ == "__main__":
    unittest.main()
