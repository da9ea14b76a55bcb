"""EZ_SANDBOX=landlock, where namespaces are refused as in a container."""
import contextlib
import ctypes
import fcntl
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import unittest
from pathlib import Path

import test_do
from harness import EZ, ez, git, wait_until
from private_network import ROUTER, PrivateNetwork

HERE = Path(__file__).resolve().parent
NOBODY = 65534
NOTICE = r"Landlock \(EZ_SANDBOX\), which is weaker"
ADDRESSES = [("127.0.0.1", "127.0.0.1")]  # where a server listens, and where a task looks for it


def setUpModule():
    if ctypes.CDLL(None).syscall(444, None, 0, 1) < 3:
        raise unittest.SkipTest("needs the Landlock of Linux 6.2")
    with contextlib.suppress(unittest.SkipTest):
        PrivateNetwork()
        ADDRESSES.extend([("0.0.0.0", "127.0.0.1"), (ROUTER, ROUTER)])


class LandlockTest(test_do.DoCase):
    program, user = EZ, ()

    def ez(self, *arguments, status=0, sandbox="landlock", refused=()):
        variables = {"HOME": str(self.box.root / "home"), "PATH": "/usr/bin:/bin", "EZ_DATA": str(self.box.data), "EZ_SANDBOX": sandbox}
        done = subprocess.run([sys.executable, HERE / "no_namespaces.py", *refused, *self.user, self.program, *arguments], cwd=self.repository,
                              env={**os.environ, **dict.fromkeys(test_do.KEYS, ""), **variables}, stdin=subprocess.DEVNULL, text=True,
                              capture_output=True, timeout=180)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def workflow(self, script, **keys):
        task = {"id": "t", "run": script, "on_failure": "fail", "retry": {"max_attempts": 1}, **keys}
        file = self.box.root / "w.json"
        file.write_text(json.dumps({"name": "w", "repository": str(self.repository), "tasks": [task]}))
        return file

    def test_it_is_never_chosen_silently(self):
        self.assertRegex(self.ez("doctor", sandbox="", status=1), r"(?s)bad +sandbox.*EZ_SANDBOX=landlock.*No task can run")
        said = self.ez("do", "Write by: touch a", sandbox="", status=1)
        self.assertIn("EZ_SANDBOX=landlock", said)
        self.assertNotIn("change running", said)
        self.assertIn("EZ_SANDBOX is neither", self.ez("do", "Write by: touch a", sandbox="none", status=2))

    def test_what_cannot_work_is_refused(self):
        self.assertIn("offers no Landlock", self.ez("do", "Write by: touch a", refused=["-landlock_create_ruleset"], status=3))
        self.assertIn("ptrace: Operation not permitted", self.ez("doctor", refused=["-ptrace"], status=1))
        self.assertIn("cannot run the image", self.ez("run", self.workflow("true", environment={"image": "./image"}), "--follow", status=1))

    def test_do_and_review_work_and_say_what_is_weaker(self):
        self.assertRegex(self.ez("doctor"), NOTICE)
        said = self.ez("do", "Note by: echo '# once' >> /workspace/shop.py")
        self.assertIn("Checked:", said)
        self.assertRegex(said, NOTICE)
        self.assertIn("# once", git(self.repository, "show", "ez/r1:shop.py"))
        self.assertRegex(self.ez("proof", "r1", sandbox=""), "sandbox +" + NOTICE)
        (self.repository / "shop.py").write_text("TOTAL = 2\n")
        self.assertRegex(self.ez("review", status=1), "(?s)test_it.*" + NOTICE)

    def test_guards(self):
        shown = self.box.root / "home"
        (shown / ".ssh").mkdir(parents=True)
        hidden = [shown / ".ssh/key", self.box.root / "key", self.box.data / "agents.yaml"]
        for path in (*hidden[:2], shown / "tool"):
            path.write_text("mine")
        unix = [str(shown / "socket"), f"\0{shown}"]
        for address in unix:
            self.enterContext(socket.create_server(address, family=socket.AF_UNIX))
        tcp = [(host, self.enterContext(socket.create_server((at, 0))).getsockname()[1]) for at, host in ADDRESSES]
        other = self.enterContext(subprocess.Popen([*self.user, "cat"], stdin=subprocess.PIPE, start_new_session=True))
        terminal = [self.enterContext(open(end)) for end in os.openpty()][1]
        outside = {"hidden": list(map(str, hidden)), "shown": str(shown / "tool"), "unix": unix, "tcp": tcp, "process": other.pid,
                   "terminal": os.ttyname(terminal.fileno())}
        self.commit({"task.py": (HERE / "landlock_task.py").read_text()})
        file = self.workflow("exec python3 task.py", env={"OUTSIDE": json.dumps(outside)})
        if self.user:
            subprocess.run(["chown", "-R", f"{NOBODY}:{NOBODY}", self.box.root], check=True)
        self.ez("run", file, "--follow", "--show", shown)
        self.assertRegex(self.ez("logs", "r1", "t"), r"Ran \d\d tests.*\s+OK")
        self.assertIsNone(other.poll())
        self.assertRegex(self.ez("proof", "r1"), NOTICE)

    @unittest.skipUnless(os.geteuid() == 0, "the other tests run as an ordinary user")
    def test_guards_of_an_ordinary_user(self):
        self.program = shutil.copy(EZ, self.box.root)
        self.user = ("setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups")
        self.test_guards()

    def test_no_process_outlives_its_command_or_its_tracer(self):
        lock = self.box.root / "lock"
        lock.touch()

        def is_free():
            with lock.open() as file, contextlib.suppress(BlockingIOError):
                return fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB) is None

        escape = f"exec 9< {lock}; flock 9; trap '' TERM; (setsid tail -f /dev/null > /dev/null 2>&1 &)"
        self.ez("run", self.workflow(escape), "--follow", "--show", lock)
        self.assertTrue(is_free())
        self.ez("run", self.workflow(escape + "; echo tracer $(cat /proc/1/stat); tail -f /dev/null"), "--show", lock)
        tracer = wait_until(lambda: re.search(r"tracer (\d+) ", ez("logs", "r2", "t", data=self.box.data).stdout), "the task", pause_s=0.2)
        self.assertFalse(is_free())
        os.kill(int(tracer[1]), signal.SIGKILL)
        wait_until(is_free, "the end of its processes")

    def test_shared_memory_counts_as_memory(self):
        file = self.workflow("head -c 40M /dev/zero > /dev/shm/a; tail -f /dev/null", sandbox={"memory_mb": 32})
        self.assertIn("MEMORY_LIMIT", self.ez("run", file, "--follow", status=1))


class OtherSuitesTest(unittest.TestCase):
    def passes(self, *names):
        done = subprocess.run([sys.executable, "no_namespaces.py", sys.executable, "-m", "unittest", *names], cwd=HERE, text=True,
                              env={**os.environ, "EZ_SANDBOX": "landlock"}, capture_output=True)
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_the_built_in_agent_and_its_servers(self):
        self.passes("test_agent_tools.AgentToolsTest.test_a_server_lives_between_commands_and_not_in_the_check")

    def test_packages_services_and_products(self):
        self.passes("test_agent_packages.PackagesTest", "test_product", "test_private_paths",
                    "test_project_services.ProjectServicesTest.test_postgres_and_redis_answer_as_expected_also_during_the_setup")


if __name__ == "__main__":
    unittest.main()
