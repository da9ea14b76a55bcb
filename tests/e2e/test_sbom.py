"""`ez version --sbom` against what the binary really loads."""
import json
import re
import shutil
import subprocess
import unittest

from harness import EZ, ez


class Sbom(unittest.TestCase):
    def setUp(self) -> None:
        self.sbom = json.loads(ez("version", "--sbom").stdout)

    def test_it_is_a_cyclonedx_document_of_this_version(self) -> None:
        self.assertEqual((self.sbom["bomFormat"], self.sbom["specVersion"]), ("CycloneDX", "1.5"))
        self.assertEqual(self.sbom["metadata"]["component"]["version"], ez("version").stdout.split()[1])
        references = [one["bom-ref"] for one in self.sbom["components"]]
        self.assertEqual(len(references), len(set(references)))
        self.assertLess(set(self.sbom["dependencies"][0]["dependsOn"]), set(references))
        for compiled_in in ("preact", "archive", "boost", "cli", "tree-sitter@", "tree-sitter-bash@"):
            self.assertIn(compiled_in, " ".join(references).lower())

    def test_it_names_the_runtime_that_is_linked_in(self) -> None:
        release = subprocess.check_output(["g++", "-dumpfullversion"], text=True).strip()
        for name in ("libstdc++", "libgcc"):
            runtime, = (one for one in self.sbom["components"] if one["name"] == name)
            self.assertEqual((runtime["version"], runtime["licenses"]), (release, [{"expression": "GPL-3.0-or-later WITH GCC-exception-3.1"}]))
            self.assertIn(runtime["bom-ref"], self.sbom["dependencies"][0]["dependsOn"])

    @unittest.skipUnless(shutil.which("dpkg-query"), "there is no dpkg to ask")
    def test_it_names_every_library_that_the_binary_loads(self) -> None:
        packages = [one["name"] for one in self.sbom["components"] if one["bom-ref"].startswith("pkg:deb/")]
        files = subprocess.check_output(["dpkg-query", "-L", *packages], text=True)
        loaded = re.findall(r"(\S+) => /", subprocess.check_output(["ldd", EZ], text=True))
        self.assertGreater(len(loaded), 10)
        self.assertEqual([name for name in loaded if f"/{name}\n" not in files and "san.so" not in name], [])


if __name__ == "__main__":
    unittest.main()
