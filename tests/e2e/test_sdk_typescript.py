"""The TypeScript SDK: compiled in strict mode, its own tests, and its examples, all against the real server."""
import json
import shutil
import unittest

from harness import ROOT, Sandbox
from sdks import NPM_INSTALL, SdkCase, build_typescript, git_address, output_of, run


class TypeScriptSdk(SdkCase):
    @classmethod
    def setUpClass(cls) -> None:
        box = Sandbox()
        cls.addClassCleanup(box.close)
        cls.built = build_typescript(box.root)

    def test_its_own_tests(self) -> None:
        report = output_of(["node", "--test", "--test-reporter=tap", "test/sdk.test.js"], self.built)
        self.assertRegex(report, r"# pass [1-9]\d\n# fail 0")

    def test_installed_from_a_git_address_it_runs_the_examples(self) -> None:
        project = self.box.root / "project"
        shutil.copytree(self.built / "examples", project)
        (project / "package.json").write_text('{"type": "module"}')
        run([*NPM_INSTALL, "git+" + git_address(self.box.root / "origin")], project, 600)
        manifests = [json.loads(path.read_text()) for path in project.glob("node_modules/**/package.json")]
        self.assertEqual([(one["name"], one["version"]) for one in manifests], [("ez-aigent", (ROOT / "VERSION").read_text().strip())])
        self.check_examples(["node", "worker.js"], ["node", "run.js"], project)

    def test_the_benchmark_does_every_task_once(self) -> None:
        figures = json.loads(output_of(["node", "bench/flow.js", "50"], self.built, EZ_DATA=self.start_server().data))
        self.assertEqual(figures["tasks"], 200)


if __name__ == "__main__":
    unittest.main()
