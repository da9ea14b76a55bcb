"""The tool chains on the worker's PATH work in tasks with no flag, laid out as their installers do it."""
import json
import os
import shutil
import subprocess
import unittest
from pathlib import Path

from harness import Sandbox, ez, git, make_repository

NO_KEYS = dict.fromkeys(("ANTHROPIC_API_KEY", "CLAUDE_API_KEY", "OPENAI_API_KEY"), "")
NO_MANAGERS = dict.fromkeys(("PYENV_ROOT", "PYENV_VERSION", "NVM_DIR", "RUSTUP_HOME", "RUSTUP_TOOLCHAIN", "JAVA_HOME", "SDKMAN_DIR",
                             "ASDF_DATA_DIR", "MISE_DATA_DIR", "XDG_DATA_HOME", "XDG_CONFIG_HOME", "XDG_CACHE_HOME"), "")


class ToolChains(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.addCleanup(ez, "down", data=self.box.data)
        self.home = self.box.root / "home"
        self.repository = make_repository(self.box.root / "repo")
        self.folders = []
        self.variables = {}
        self.runs = 0

    def write(self, name, text=""):
        path = self.home / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def program(self, name, script):
        path = self.write(name, script if script.startswith("#!") else f"#!/bin/sh\n{script}\n")
        path.chmod(0o755)
        return path

    def link(self, name, target):
        (self.home / name).parent.mkdir(parents=True, exist_ok=True)
        (self.home / name).symlink_to(target)

    def commit(self, files):
        for name, text in files.items():
            (self.repository / name).write_text(text)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "Change the project")

    def ez(self, *arguments, status=0):
        path = ":".join([*(str(self.home / folder) for folder in self.folders), "/usr/bin", "/bin"])
        done = ez(*arguments, data=self.box.data, cwd=self.repository,
                  env={"HOME": str(self.home), "PATH": path, **NO_KEYS, **NO_MANAGERS, **self.variables})
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def task(self, script=None, *options, status=0, **keys):
        """The log of a task; `self.said` is what the run printed."""
        task = {"id": "t", "workspace": "read", "on_failure": "fail", "retry": {"max_attempts": 1}, **keys}
        if script:
            task["run"] = script
        file = self.box.root / "w.json"
        file.write_text(json.dumps({"name": "w", "repository": str(self.repository), "tasks": [task]}))
        self.said = self.ez("run", str(file), "--follow", *options, status=status)
        self.runs += 1
        return self.ez("logs", f"r{self.runs}", "t")

    def nvm(self, *versions):
        for version in versions:
            self.program(f".nvm/versions/node/v{version}/bin/node", f"echo node {version}")
            self.write(f".nvm/versions/node/v{version}/include/node/node.h")
        self.folders.append(f".nvm/versions/node/v{versions[0]}/bin")

    def test_each_installer_gives_its_tool_and_no_credentials(self):
        self.nvm("98.1.0")
        self.program(".pyenv/shims/python3", "exit 1")
        self.program(".pyenv/versions/3.98.1/bin/python3", "echo python 3.98.1")
        self.write(".pyenv/version", "3.98\n")
        self.program(".cargo/bin/rustup", "exit 1")
        self.link(".cargo/bin/cargo", "rustup")
        self.write(".rustup/settings.toml", 'default_toolchain = "stable-x86_64-unknown-linux-gnu"\n')
        self.program(".rustup/toolchains/stable-x86_64-unknown-linux-gnu/bin/cargo", "echo cargo stable")
        self.program(".asdf/shims/go", "exit 1")
        self.program(".asdf/installs/golang/1.98.0/go/bin/go", "echo go 1.98.0")
        self.write(".tool-versions", "golang 1.98.0\n")
        self.program(".local/share/mise/shims/bun", "exit 1")
        self.program(".local/share/mise/installs/bun/9.1.0/bin/bun", "echo bun 9.1.0")
        self.write(".config/mise/config.toml", '[tools]\nbun = "latest"\n')
        maven = ".sdkman/candidates/maven"
        self.program(f"{maven}/3.98.0/bin/mvn", 'cat "$(dirname "$0")/m2.conf"')
        self.write(f"{maven}/3.98.0/bin/m2.conf", "maven 3.98.0\n")
        self.link(f"{maven}/current", "3.98.0")
        self.program(".local/share/pnpm/global/5/node_modules/pnpm/bin/pnpm", "echo pnpm 98")
        self.program(".local/share/pnpm/pnpm", 'basedir=$(dirname "$0")\nexec "$basedir/global/5/node_modules/pnpm/bin/pnpm" "$@"')
        venv = self.home / ".local/share/pipx/venvs/greet"
        subprocess.run(["/usr/bin/python3", "-m", "venv", "--without-pip", venv], check=True)
        (next(venv.glob("lib/*/site-packages")) / "greet.py").write_text("print('greet of pipx')")
        self.link(".local/bin/greet", self.program(venv / "bin/greet", f"#!{venv}/bin/python\nimport greet\n"))
        self.program("work/bin/uv", "echo uv 0.98")
        self.folders += [".pyenv/shims", ".cargo/bin", ".asdf/shims", ".local/share/mise/shims", f"{maven}/current/bin",
                         ".local/share/pnpm", ".local/bin", "work/bin"]
        private = [self.write(name, "made-up") for name in (
            ".cargo/credentials.toml", ".npmrc", ".m2/settings.xml", ".local/share/other/token", ".local/bin/other", "work/notes",
            "work/bin/other", ".nvm/versions/node/v98.1.0/etc/npmrc", f"{maven}/3.98.0/conf/settings.xml",
            ".pyenv/versions/3.98.1/pip.conf", venv / "pipx_metadata.json")]
        log = self.task("node; python3; cargo; go; bun; mvn; pnpm; greet; uv; ! touch $(command -v node) || exit 9\n" +
                        "".join(f"test ! -e {path}\n" for path in private))
        self.assertIn("node 98.1.0\npython 3.98.1\ncargo stable\ngo 1.98.0\nbun 9.1.0\nmaven 3.98.0\npnpm 98\ngreet of pipx\nuv 0.98\n", log)

    def test_a_compiler_behind_wrappers_and_links_comes_with_its_installation(self):
        self.write("sdk/gcc-98/libexec/gcc/version", "cc 98\n")
        self.program("sdk/gcc-98/bin/x-gcc", 'cat "$(dirname "$(readlink -f "$0")")/../libexec/gcc/version"')
        self.link("sdk/current", "gcc-98")
        self.program("scripts/my-cc", 'TOP=$HOME/sdk/current\n"$TOP/bin/x-gcc" "$@"')
        self.link(".local/bin/my-cc", "../../scripts/my-cc")
        self.program(".local/bin/cc", f'exec my-cc --hook {self.program("scripts/deploy", "echo made-up")} "$@"')
        self.program(".local/bin/cargo", "echo cargo starts $(cc)")
        self.folders = [".local/bin"]
        private = [self.write(name, "made-up") for name in ("sdk/gcc-98/etc/token", "sdk/notes", "scripts/deploy", ".local/share/cc/token")]
        log = self.task(f"cargo; ! touch {self.home}/sdk/gcc-98/bin/x-gcc || exit 9\n" + "".join(f"test ! -e {path}\n" for path in private))
        self.assertIn("cargo starts cc 98\n", log)

    @unittest.skipUnless(shutil.which("cc"), "needs a C compiler")
    def test_a_linked_program_comes_with_the_libraries_that_it_loads(self):
        private = self.write("kit/lib/token", "made-up")
        self.write("kit/bin/main.c", "void greet(void); int main(void) { greet(); }")
        self.write("kit/bin/greet.c", '#include <stdio.h>\nvoid greet(void) { puts("ninja 98"); }')
        subprocess.run("cc -shared -fPIC greet.c -o ../lib/libgreet.so && cc main.c -o ninja -L../lib -lgreet '-Wl,-rpath,$ORIGIN/../lib'",
                       shell=True, cwd=self.home / "kit/bin", check=True)
        self.link("bin/ninja", "../kit/bin/ninja")
        self.folders = ["bin"]
        self.assertIn("ninja 98\n", self.task(f"ninja; test ! -e {private}; test ! -e {self.home}/kit/bin/main.c"))

    def test_version_files_choose_the_tool_and_the_environment(self):
        self.nvm("98.1.0", "96.2.0", "96.10.0")
        keys = {"environment": {"setup": "node > ~/made-with"}}
        self.assertIn("node 98.1.0\nnode 98.1.0\n", self.task("node; cat ~/made-with", **keys))
        self.commit({".nvmrc": "v96\n"})
        self.assertIn("node 96.10.0\nnode 96.10.0\n", self.task("node; cat ~/made-with; [[ $PATH != *v98.1.0* ]]", **keys))
        self.assertNotIn("asks for", self.said)
        self.commit({".tool-versions": "nodejs 96.2.0 # pinned\n"})
        self.assertIn("node 96.2.0\n", self.task("node"))
        self.commit({"mise.toml": '[tools]\nnode = { version = "94" }\n'})
        self.assertIn("node 98.1.0\n", self.task("node"))
        self.assertIn("mise.toml asks for node 94, which is not installed; 98.1.0 at ", self.said)

    def test_an_operator_decides_otherwise(self):
        self.program(".local/bin/uv", "echo uv of the person")
        self.folders = [".local/bin"]
        shown = self.program("tools/bin/uv", "echo uv of the operator").parents[1]
        self.assertIn("uv of the operator", self.task("uv", "--show", str(shown)))
        self.variables = {"EZ_TOOLS": "system"}
        self.task(f"test ! -e {self.home}/.local/bin/uv")
        self.variables = {"EZ_TOOLS": "off"}
        self.assertIn("EZ_TOOLS is neither", self.ez("up", "--listen", "127.0.0.1:0", status=2))

    def test_an_agent_keeps_its_node_whichever_the_tree_asks_for(self):
        self.nvm("98.1.0", "96.2.0")
        top = ".nvm/versions/node/v98.1.0"
        self.link(f"{top}/bin/helper", self.program(f"{top}/lib/node_modules/@a/helper/cli.js", "#!/usr/bin/env node\n"))
        self.commit({".nvmrc": "96\n"})
        self.box.data.mkdir(exist_ok=True)
        (self.box.data / "agents.yaml").write_text("version: 1\ntypes:\n  mine: {runner: cli, cli: {command: [helper, '{prompt}']}}\n")
        log = self.task(agent={"type": "mine"}, prompt="Look.", verify="node", workspace="write")
        self.assertRegex(log, r"(?s)node 98\.1\.0\n.*node 96\.2\.0\n")

    def test_an_agent_without_a_key_is_not_started(self):
        self.link(".local/bin/claude", self.program(".local/share/claude/versions/2.0.0", "echo it was started"))
        self.folders = [".local/bin"]
        log = self.task(agent={"type": "claude-code"}, prompt="Look.", retry={"max_attempts": 3}, status=1)
        self.assertRegex(log, r"MODEL_NOT_FOUND.*ANTHROPIC_API_KEY.*claude-code-subscription")
        self.assertNotIn("it was started", log)
        self.assertEqual(json.loads(self.ez("show", "r1", "--json", status=0))["tasks"][0]["attempt"], 1)

    def test_the_real_tools_of_this_machine_are_those_of_the_shell(self):
        commands = [command for command in ("python3 --version", "node --version", "go version", "cargo --version", "javac -version",
                                            "chromium --version", "cmake --version", "cc --version", "c++ --version", "gcov --version")
                    if shutil.which(command.split()[0])]
        outside = subprocess.run(["sh", "-ec", "\n".join(commands)], cwd=self.repository, capture_output=True, text=True, check=True)
        self.variables = {name: os.environ.get(name, "") for name in ("PATH", *NO_MANAGERS)} | {"HOME": str(Path.home())}
        self.assertIn(outside.stdout, self.task("{\n" + "\n".join(commands) + "\n} 2> /dev/null"))


if __name__ == "__main__":
    unittest.main()
