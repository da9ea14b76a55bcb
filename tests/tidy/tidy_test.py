#!/usr/bin/env python3
"""Tests of tidy.py: a small repository that keeps every rule, and one change for each way to break one."""
import os
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import tidy  # noqa: E402

GOOD = {
    "src/foundation/base/CMakeLists.txt": "ez_module(base LIBS re2)\n",
    "src/foundation/base/error_catalog.def": 'EZ_ERROR(Internal, "INTERNAL", 500, 70, false, "A bug.")\n',
    "src/foundation/base/x.h": "// What x is for.\n#pragma once\n",
    "src/foundation/base/x.cc": '#include "base/x.h"\n',
    "src/engine/log/CMakeLists.txt": "ez_module(log\n  DEPS base  # the ground\n  LIBS zstd)\n",
    "src/engine/log/log.cc": '#include <sqlite3.h>\n\n#include "base/x.h"\n',
    "src/engine/log/log_test.cc": 'void f() { EXPECT_TRUE(g()); }\n',
    tidy.ERRORS: "# Errors\n\n## INTERNAL\n",
    "docs/ARCHITECTURE.md": "# Map\n\n## The map\n\n`base`, `log`\n\n```mermaid\ngraph TD\n  engine --> foundation\n```\n"
                            "[code](reference/errors.md#internal) [here](#the-map) [web](https://example.org/x) [all](reference/)\n",
}


class TidyTest(unittest.TestCase):
    def findings(self, changes=None):
        with tempfile.TemporaryDirectory() as root:
            subprocess.run(["git", "init", "-q", root], check=True)
            for path, text in {**GOOD, **(changes or {})}.items():
                if text is None:
                    continue
                os.makedirs(os.path.dirname(os.path.join(root, path)), exist_ok=True)
                with open(os.path.join(root, path), "w", encoding="utf-8") as file:
                    file.write(text)
            found = tidy.check(root)
            return [(finding.path, finding.rule) for finding in found]

    def breaks(self, path, text, rule, where=None):
        self.assertEqual(self.findings({path: text}), [(where or path, rule)], text)

    def test_a_good_tree_has_no_findings(self):
        self.assertEqual(self.findings(), [])

    def test_sizes(self):
        self.breaks("src/engine/log/long.cc", "\n" * 601, "file-size")
        self.assertEqual(self.findings({"src/engine/log/long.cc": "\n" * 600}), [])
        self.breaks("src/engine/log/wide.cc", "//" + "x" * 109 + "\n", "line-length")
        self.assertEqual(self.findings({"src/engine/log/wide.cc": "//" + "é" * 108 + "\n"}), [])

    def test_words(self):
        for word in ("TODO", "FIXME", "XXX", "HACK"):
            self.breaks("src/engine/log/a.cc", f"// {word}: later\n", "word")
        self.assertEqual(self.findings({"src/engine/log/a.cc": "// HACKING, mkdtemp(XXXXXX), TODOS\n"}), [])
        self.breaks("src/engine/log/a_test.cc", "std::this_thread::sleep_for(1s);\n", "word")
        self.breaks("tests/sim/a.cc", "usleep (5);\n", "word")
        self.assertEqual(self.findings({"src/engine/log/a.cc": "std::this_thread::sleep_for(pause);\n"}), [])
        self.breaks("src/engine/log/a_test.cc", "GTEST_SKIP();\n", "word")
        self.breaks("src/engine/log/a_test.cc", 'GTEST_SKIP() << "";\n', "word")
        self.assertEqual(self.findings({"src/engine/log/a_test.cc": 'GTEST_SKIP() << "no bubblewrap here";\n'}), [])
        self.breaks("src/engine/log/a_test.cc", "EXPECT_TRUE( true );\n", "word")
        self.breaks("src/engine/log/a_test.cc", "ASSERT_FALSE(false);\n", "word")

    def test_job_names(self):
        for text in ('name ==\n    "do"', '"ez-review" != name', "name == workflow_of_job(kind)", 'kApplyWorkflow = "do-check"'):
            self.breaks("src/engine/log/a.cc", text, "job-name")
        self.assertEqual(self.findings({tidy.JOB_RECORD: 'name == "do"', "src/engine/log/a.cc": 'get("do"); word == "done"'}), [])

    def test_machine_paths(self):
        for path in ("/work/some/x", "/home/someone/src", "cd /root/thing"):
            self.breaks("docs/a.md", f"see {path} there\n", "machine-path")
        self.assertEqual(self.findings({"docs/a.md": "POST /v1/work, https://x.org/home/a, ./work/x, /v1/work/7\n"}), [])

    def test_errors(self):
        self.assertIn(("src/foundation/base/error_catalog.def", "errors"), self.findings({tidy.ERRORS: "# Errors\n"}))
        self.breaks(tidy.ERRORS, GOOD[tidy.ERRORS] + "## GONE\n", "errors")
        self.breaks(tidy.ERRORS, GOOD[tidy.ERRORS] + "## INTERNAL\n", "errors")
        twice = self.findings({"src/foundation/base/error_catalog.def": GOOD["src/foundation/base/error_catalog.def"] * 2})
        self.assertEqual(twice, [("src/foundation/base/error_catalog.def", "errors")] * 2)

    def test_diagram(self):
        page = GOOD["docs/ARCHITECTURE.md"]
        name = "docs/ARCHITECTURE.md"
        self.breaks(name, page.replace("  engine --> foundation\n", ""), "diagram")
        self.breaks(name, page.replace("  engine --> foundation\n", "  engine --> foundation\n  foundation --> engine\n"), "diagram")
        self.breaks("src/foundation/storage/CMakeLists.txt", "ez_module(storage)\n", "diagram", name)
        api = {"src/server/api/CMakeLists.txt": "ez_module(api DEPS base log)\n"}
        page = page.replace("`log`", "`log`, `api`")
        self.assertEqual(self.findings({**api, name: page.replace("TD\n", "TD\n  server --> engine\n")}), [])
        implied = page.replace("TD\n", "TD\n  server --> engine & foundation\n")
        self.assertEqual(self.findings({**api, name: implied}), [(name, "diagram")])

    def test_folders(self):
        down = {"src/engine/log/a/x.cc": '#include "log/b/y.h"\n', "src/engine/log/b/y.cc": '#include "log/z.h"\n'}
        self.assertEqual(self.findings(down), [])
        found = self.findings({**down, "src/engine/log/z.cc": '#include "log/a/x.h"\n'})
        self.assertEqual(found, [(path, "folders") for path in (*down, "src/engine/log/z.cc")])

    def test_includes(self):
        self.breaks("src/foundation/base/y.cc", '#include "log/log.h"\n', "include")
        self.breaks("src/engine/log/y.cc", '#include "../base/x.h"\n', "include")
        self.breaks("src/engine/log/y.cc", '#include "y.h"\n', "include")

    def test_headers(self):
        self.breaks("src/engine/log/y.h", "#pragma once\n", "header")
        self.breaks("src/engine/log/y.h", "// Why.\nint f();\n", "header")
        for heavy in ("<boost/beast/http.hpp>", "<boost/asio.hpp>", "<google/protobuf/message.h>", '"log/command.pb.h"',
                      "<yaml-cpp/yaml.h>", "<sqlite3.h>", "<spdlog/spdlog.h>", "<re2/re2.h>",
                      "<librdkafka/rdkafka.h>"):
            self.breaks("src/engine/log/y.h", f"// Why.\n#pragma once\n#include {heavy}\n", "header")

    def test_links(self):
        self.breaks("docs/a.md", "[x](absent.md)\n", "link")
        self.breaks("docs/a.md", "[x](../src/foundation/base/absent.h)\n", "link")
        self.breaks("docs/a.md", "[x](ARCHITECTURE.md#absent)\n", "link")
        self.assertEqual(self.findings({"docs/a.md": "[x](ARCHITECTURE.md#the-map) `[no](link)`\n```\n[x](y)\n```\n"}), [])

    def test_reach(self):
        start = {"README.md": "[all](docs/README.md)\n", "docs/README.md": "[a](run/a.md) [map](ARCHITECTURE.md) [errors](reference)\n",
                 "docs/run/a.md": "# A\n"}
        self.assertEqual(self.findings(start), [])
        far = {"docs/run/a.md": "[b](b.md)\n", "docs/run/b.md": "# B\n"}
        self.assertEqual(self.findings({**start, **far}), [("docs/run/b.md", "reach")])

    def test_released_links_lead_to_a_page_or_a_pointer(self):
        self.breaks(tidy.RELEASED_LINKS, "docs/run/old.md\n", "manual-path")
        self.breaks(tidy.RELEASED_LINKS, "docs/ARCHITECTURE.md#absent\n", "manual-path")
        old = "docs/run/old.md"
        moved = {"README.md": "[map](docs/ARCHITECTURE.md)\n", old: "Moved to [the map](../ARCHITECTURE.md).\n",
                 tidy.RELEASED_LINKS: f"# A comment\n{old}\ndocs/ARCHITECTURE.md#the-map\n"}
        self.assertEqual(self.findings(moved), [])
        self.assertEqual(self.findings({**moved, old: "Moved to [x](absent.md).\n"}), [(old, "link")])
        self.assertEqual(self.findings({**moved, old: "# A whole page\n"}), [(old, "reach")])
        self.assertEqual(self.findings({**moved, tidy.RELEASED_LINKS: ""}), [(old, "reach")])

    def test_sources_name_pages_that_exist(self):
        self.breaks("src/engine/log/a.cc", 'auto hint = "See docs/run/absent.md.";\n', "manual-path")
        self.assertEqual(self.findings({"src/engine/log/a.cc": "// docs/reference/errors.md, https://x.org/docs/a/b.md\n"}), [])

    def test_untracked_outputs_do_not_count(self):
        self.assertEqual(self.findings({".gitignore": "/build/\n", "build/a.cc": "// TODO\n"}), [])


if __name__ == "__main__":
    unittest.main()
