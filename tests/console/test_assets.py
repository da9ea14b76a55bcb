"""web/dist belongs to the sources of the console, which keep their rules: the build of ez takes it as it is."""
import gzip
import hashlib
import shutil
import subprocess
import unittest
from pathlib import Path

from tools import WEB, copy_of_sources

MOST_BYTES = 250_000  # compressed, all that a first visit fetches


class Assets(unittest.TestCase):
    def test_they_were_made_from_these_sources(self):
        made_from = dict(reversed(line.split("  ", 1)) for line in (WEB / "dist/SOURCES").read_text().splitlines())
        here = {str(path.relative_to(WEB)) for folder in ("src", "public") for path in (WEB / folder).rglob("*") if path.is_file()}
        here |= {"index.html", "vite.config.ts", "package-lock.json"}
        changed = [name for name in sorted(here | set(made_from))
                   if name not in here or made_from.get(name) != hashlib.sha256((WEB / name).read_bytes()).hexdigest()]
        self.assertEqual(changed, [], "web/dist is older than its sources: `npm ci && npm run build` in web/, then commit dist")

    def test_the_first_visit_is_small(self):
        size = sum(len(path.read_bytes() if path.suffix == ".woff2" else gzip.compress(path.read_bytes(), 9))
                   for path in (WEB / "dist").iterdir() if path.name != "SOURCES")
        self.assertLess(size, MOST_BYTES)

    def test_types_rules_functions_and_a_build_that_repeats(self):
        tools = "../node_modules/.bin/"
        with copy_of_sources() as folder:
            shutil.copy(Path(__file__).with_name("units.test.mjs"), folder)
            for command in ([tools + "tsc", "--noEmit"], [tools + "eslint", "--max-warnings=0", "src"], ["node", "--test", "units.test.mjs"],
                            [tools + "vite", "build", "--logLevel", "warn"]):
                done = subprocess.run(command, cwd=folder, text=True, capture_output=True, stdin=subprocess.DEVNULL, timeout=300)
                self.assertEqual(done.returncode, 0, f"{' '.join(command)}:\n{done.stdout[-3000:]}{done.stderr[-1000:]}")
            built = {path.name: path.read_bytes() for path in (Path(folder) / "dist").iterdir()}
        committed = {path.name: path.read_bytes() for path in (WEB / "dist").iterdir()}
        self.assertEqual(sorted(built), sorted(committed))
        self.assertEqual([name for name in built if built[name] != committed[name]], [], "the build gives other bytes than web/dist has")

    def test_the_scripts_of_acceptance_pass_the_linter(self):
        with copy_of_sources() as folder:
            shutil.copytree(WEB.parent / "src/work/workplace/product/acceptance", Path(folder) / "acceptance")
            done = subprocess.run(["../node_modules/.bin/eslint", "--max-warnings=0", "--config", "acceptance.eslint.js", "acceptance"],
                                  cwd=folder, text=True, capture_output=True, stdin=subprocess.DEVNULL, timeout=300)
        self.assertEqual(done.returncode, 0, done.stdout[-3000:] + done.stderr[-1000:])


if __name__ == "__main__":
    unittest.main()
