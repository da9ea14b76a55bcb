"""scripts/setup, with stand-ins for apt and sudo, since the real ones would change the machine."""
import os
import re
import subprocess

from test_scripts import InARepository

POLICY = """#!/bin/sh
for name; do
  case $name in
    *-gone) printf '%s:\\n  Installed: (none)\\n  Candidate: (none)\\n' "$name" ;;
    ez-*) printf '%s:\\n  Installed: (none)\\n  Candidate: 1.0\\n' "$name" ;;
  esac
done
"""
INSTALL = '#!/bin/sh\nfor name; do case $name in ez-*) echo "$name" >> installed; ln -s /bin/true "bin/$name" ;; esac; done\n'
FAILS = "#!/bin/sh\nexit 1\n"


class Setup(InARepository):
    def setUp(self) -> None:
        super().setUp()
        self.copy("scripts/setup", "scripts/prerequisites")
        self.write("bin/id", "#!/bin/sh\necho 1000\n")
        self.write("bin/sudo", '#!/bin/sh\n[ "$1" = -n ] || exec "$@"\n')
        self.write("bin/apt-cache", POLICY)
        self.write("bin/apt-get", INSTALL)

    def setup(self, *lines: str) -> subprocess.CompletedProcess:
        self.write("scripts/packages", "# A list.\n" + "\n".join(lines))
        return self.call("scripts/setup", PATH=f"{self.root}/bin:{os.environ['PATH']}")

    def test_it_installs_only_what_the_machine_cannot_do_under_a_name_that_apt_has(self) -> None:
        needs = ("ez-git program ez-none|git 2.4", "ez-gone|ez-new|ez-last program ez-new", "ez-extra? program ez-extra")
        self.assertEqual(self.setup(*needs).returncode, 0)
        again = self.setup(*needs)
        self.assertEqual((again.returncode, again.stdout + again.stderr), (0, ""))
        self.assertEqual((self.root / "installed").read_text().split(), ["ez-extra", "ez-new"])

    def test_without_the_right_to_install_it_prints_one_command_and_stops_only_for_what_is_required(self) -> None:
        self.write("bin/sudo", FAILS)
        refused = self.setup("ez-gone|ez-new program ez-new", "ez-extra? program ez-extra")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("sudo apt-get install --no-install-recommends ez-extra ez-new\n", refused.stderr)
        went_on = self.setup("ez-extra? program ez-extra")
        self.assertEqual(went_on.returncode, 0)
        self.assertIn("going on without:\n  the program ez-extra", went_on.stderr)

    def test_a_package_that_is_too_old_is_named(self) -> None:
        refused = self.setup("ez-git program git 99")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("the program git 99 or newer", refused.stderr)

    def test_a_missing_or_older_toolchain_is_one_sentence_before_anything_is_installed(self) -> None:
        self.write("bin/ez-cc", "#!/bin/sh\necho 'ez-cc (Debian 12.2.0-14) 12.2.0'\n")
        refused = self.setup("toolchain program ez-cc 16", "toolchain program git 2", "toolchain program ez-make 4.4", "ez-new program ez-new")
        self.assertEqual((refused.returncode, refused.stderr),
                         (1, "setup: ez needs ez-cc 16 or newer (found 12.2.0), ez-make 4.4 or newer (found none); "
                             "run scripts/toolchain, which installs the toolchain without root.\n"))
        self.assertFalse((self.root / "installed").exists())

    def test_without_apt_it_names_each_kind_of_need(self) -> None:
        self.write("bin/apt-get", FAILS)
        self.write("bin/apt-cache", FAILS)
        refused = self.setup("a library zlib 99", "b header no.h", "c file /no/*", "d module no", "e static git", "f program /no/*/git",
                             "u library zlib 1", "v header vector", "w file /et?", "x module json", "y program /b*/sh")
        self.assertEqual((refused.returncode, re.findall(r"Debian's (.)\)", refused.stderr)), (1, list("abcdef")))
        self.assertNotIn("apt-get", refused.stderr)
