"""Seeded days on which `ez apply` and `ez undo` have to leave what plain git leaves in a twin repository, also after Ctrl-C.

A seed chooses the person's tools, the jobs' edits, the person's own edits and the steps at which Ctrl-C comes.
EZ_TWIN_DAYS and EZ_FIRST_DAY choose the seeds. jobs/working_day_test.cc has days with conflicts and follow-ups."""
import json
import os
import random
import shutil
import stat
import subprocess
import unittest
from collections import Counter
from pathlib import Path

from fronts import program
from harness import EZ, SOAK, paths_in
from real_registries import installed
from terminal import Terminal
from test_apply import ApplyCase
from test_do import KEYS

LINT_STAGED = "lint-staged@17.7.1"
TOOLS = ("git-crypt", "git-lfs", "ignore", "signing")
HOOKS = (("lint-staged", False), ("pre-commit", True), ("lint-staged", True), ("pre-commit", False), (None, False))  # and whether trusted
SECRET, PASSPHRASE = "made-up-secret", "sesame"
# Two steps at which the test presses the key. At the others, WRAPPER sends the signal.
IN_HOOK, AT_PROMPT = ("in the hook", 1), ("at the prompt", 1)

# It stands before each real program in ez's PATH. A step is the start of a call, or the end of one that may move the branch.
WRAPPER = """#!/bin/sh
step() {{
  echo "$1" >> {folder}/steps
  read -r group < {folder}/group
  read -r count name < {folder}/stop
  if [ "$name" = "$1" ] && [ "$(grep -cxF "$1" {folder}/steps)" = "$count" ]; then kill -INT "-$group"; fi
}}
for word; do case $word in -* | *[=/]*) ;; *) break ;; esac; done
step "before {name} $word"
case $word in commit | update-ref | sign) ;; *) exec {real} "$@" ;; esac
{real} "$@"
status=$?
step "after {name} $word"
exit $status
"""
# As at a prompt, the shell outlives the command, so no hangup ends what that has left running.
SHELL = """folder=$1; shift; trap : INT; echo $$ > "$folder/group"; "$@"; echo $? > "$folder/status"; exec cat"""
FORMATTER = """#!/bin/sh
if grep -l colour "$@" > /dev/null; then sed -i s/colour/color/ "$@"; fi
if [ -e .git/hooks/pause ]; then touch "${TMPDIR:-/tmp}/paused"; exec tail -f /dev/null; fi
"""

# Shell commands by the tool that they need. {n} is new each time. No edit of a job conflicts with one of the person.
JOB_EDITS = {
    None: ["mkdir -p new{n}/deep; echo text > 'new{n}/deep/a b.txt'", "echo true > run{n}; chmod +x run{n}", "rm spare/{n}w", "chmod +x spare/{n}x",
           "mv spare/{n}y moved{n}", "ln -s notes.txt link{n}"],
    "git-crypt": [f"echo {SECRET} {{n}} > secrets/new{{n}}", f"echo {SECRET} {{n}} > secrets/shared", "mv secrets/old{n} secrets/moved{n}"],
    "git-lfs": ["seq {n} 500 > new{n}.bin", "seq {n} 600 > shared.bin",
                "echo '*.big{n} filter=lfs diff=lfs merge=lfs -text' >> .gitattributes; seq 700 > first.big{n}"],
    "ignore": ["echo noise > job{n}.scratch"],
}
OWN_EDITS = {
    None: ["sed -i '12s/$/ staged {n}/' notes.txt; git add notes.txt", "sed -i '2s/$/ colour {n}/' notes.txt", "echo colour {n} >> mine.txt",
           "echo staged {n} >> mine.txt; git add mine.txt; echo unstaged >> mine.txt", "echo new > staged{n}.txt; git add staged{n}.txt",
           "echo untracked > untracked{n}.txt", "chmod +x mine.txt", "rm -f unwanted"],
    "git-crypt": [f"echo {SECRET} {{n}} >> secrets/mine", f"echo {SECRET} {{n}} >> secrets/mine; git add secrets/mine"],
    "git-lfs": ["echo {n} >> mine.bin", "echo {n} >> mine.bin; git add mine.bin"],
    "ignore": ["echo private > mine{n}.scratch"],
}
JOBS_OF_DAY = 2


class TwinCase(ApplyCase):
    maxDiff = None

    def begin(self, seed, tools, hook, is_trusted):
        self.random, self.tools, self.hook, self.is_trusted = random.Random(seed), [None, *tools], hook, is_trusted
        self.twin, self.probe, self.temporary = (self.box.root / name for name in ("twin", "probe", "tmp"))
        self.signatures, self.edits, self.reached = {}, 0, Counter()
        self.addCleanup(os.umask, os.umask(self.random.choice([0o022, 0o002, 0o077])))
        for folder in (self.probe, self.temporary, self.box.root / "home"):
            folder.mkdir(exist_ok=True)
        self.variables |= {"LANG": "C.UTF-8", "TMPDIR": str(self.temporary), **dict.fromkeys(KEYS, "")}
        self.own_variables = {}  # of plain git
        self.write("notes.txt", "".join(f"line {n}\n" for n in range(30)))
        for name in ("mine.txt", "unwanted", *(f"spare/{n}{kind}" for n in range(1, JOBS_OF_DAY + 1) for kind in "wxy")):
            self.write(name, name + "\n")
        self.wrap("git")
        for tool in (*tools, *filter(None, [hook])):
            getattr(self, "use_" + tool.replace("-", "_"))()
        if is_trusted:
            self.shell("git config ez.trustHooks true")
        # The last command writes every file under the day's umask.
        self.shell("git add -A; git commit -qnm 'Set up the tools'; git ls-files -z | xargs -0 rm; git checkout -q .")
        self.copy(self.repository, self.twin)

    def shell(self, script, folder=None):
        done = subprocess.run(["bash", "-ec", script], cwd=folder or self.repository, env=self.variables | self.own_variables, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=120)
        self.assertEqual(done.returncode, 0, f"{script}\n{done.stdout}{done.stderr}")
        return done.stdout

    def in_both(self, script):
        for folder in (self.repository, self.twin):
            self.shell(script, folder)

    def write(self, name, text, mode=None):
        path = self.repository / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        if mode:
            path.chmod(mode)

    def copy(self, source, target):
        shutil.rmtree(target, ignore_errors=True)
        self.shell(f"cp -a {source} {target}; git -C {target} update-index -q --refresh || true", self.box.root)

    def wrap(self, name):
        self.write(self.probe / "bin" / name, WRAPPER.format(folder=self.probe, name=name, real=program(name)), 0o755)

    def use_git_crypt(self):
        self.wrap("git-crypt")
        self.shell("git-crypt init; echo 'secrets/** filter=git-crypt diff=git-crypt' >> .gitattributes")
        for name in ("mine", "shared", *(f"old{n}" for n in range(1, JOBS_OF_DAY + 1))):
            self.write(f"secrets/{name}", f"{SECRET} of {name}\n")

    def use_git_lfs(self):
        self.wrap("git-lfs")
        self.shell("git lfs install; git lfs track '*.bin'; seq 300 > mine.bin; seq 400 > shared.bin")

    def use_ignore(self):
        name = self.random.choice([".config/git/ignore", "ignored"])
        self.write(self.box.root / "home" / name, "*.scratch\n")
        if name == "ignored":
            self.shell("git config --global core.excludesFile '~/ignored'")

    def use_signing(self):
        self.wrap("ssh-keygen")
        self.write(self.probe / "askpass", f"#!/bin/sh\necho {PASSPHRASE}\n", 0o755)
        self.variables |= {"SSH_AUTH_SOCK": "", "SSH_ASKPASS_REQUIRE": "never"}
        self.own_variables |= {"SSH_ASKPASS": str(self.probe / "askpass"), "SSH_ASKPASS_REQUIRE": "force"}
        self.shell(f"""ssh-keygen -q -t ed25519 -a 1 -N {PASSPHRASE} -f ~/key; echo "ada@example.org $(cat ~/key.pub)" > ~/signers
            git config --global gpg.format ssh; git config --global user.signingKey ~/key; git config --global commit.gpgSign true
            git config --global gpg.ssh.allowedSignersFile ~/signers""")

    def use_pre_commit(self):
        hook = {"id": "format", "name": "format", "language": "system", "entry": "./format", "files": r"\.txt$"}
        self.write("format", FORMATTER, 0o755)
        self.write(".pre-commit-config.yaml", json.dumps({"repos": [{"repo": "local", "hooks": [hook]}]}))
        self.shell(program("pre-commit") + " install")

    def use_lint_staged(self):
        packages = installed(LINT_STAGED, [program("npm"), "install", "--prefix", ".", "--ignore-scripts", "--no-audit", LINT_STAGED])
        self.variables["PATH"] += f":{Path(program('node')).parent}"
        self.write("format", FORMATTER, 0o755)
        self.write(".lintstagedrc.json", json.dumps({"*.txt": "./format"}))
        self.write(".git/hooks/pre-commit", "#!/bin/sh\nexec node node_modules/.bin/lint-staged\n", 0o755)
        self.shell(f"cp -a {packages}/node_modules .; echo node_modules >> .gitignore")

    def look(self, folder):
        """All that has to be equal, as a set of facts."""
        facts = set()
        for parent, folders, files in folder.walk():
            folders[:] = [name for name in folders if name not in (".git", "node_modules")]
            for path in (parent / name for name in folders + files):
                content = path.readlink() if path.is_symlink() else path.is_file() and path.read_bytes()
                facts.add(f"file {path.relative_to(folder)} {stat.filemode(path.lstat().st_mode)} {content}")
        facts.update(self.shell("""set -o pipefail; git symbolic-ref HEAD; git ls-tree -r HEAD | sed 's/^/commit /'
            git ls-files -sv | sed 's/^/index /'; git --no-optional-locks status --porcelain -uall | sed 's/^/status /'
            git stash list --format='stash %gd'; find .git -maxdepth 1 -name index.lock -o -name MERGE_HEAD -o -name ez-kept""", folder).splitlines())
        commits = self.shell("git rev-list --reverse HEAD", folder).split()
        for place, commit in enumerate(commits):
            if commit not in self.signatures:
                self.signatures[commit] = self.shell(f"git log -1 --format='%T by %an and %cn, signature %G?: %s' {commit}", folder).strip()
                self.assertEqual(self.shell(f"git grep -al {SECRET} {commit} || [ $? = 1 ]", folder), "", "a secret in plain form")
            facts.add(f"history {place} {self.signatures[commit]}")
        return facts

    def assert_like(self, expected, found, said):
        if found != expected:
            lines = [f"{'only git' if fact in expected else 'only ez '}: {fact if len(fact) < 200 else fact[:100] + ' … ' + fact[-100:]}"
                     for fact in sorted(expected ^ found)]
            self.fail("\n".join(["ez differs from the twin:", *lines, said]))

    def at_terminal(self, words, stop=("", 0)):
        """Runs ez, with Ctrl-C at the step `stop`. Gives its status, its steps and its screen."""
        pause, status = self.repository / ".git/hooks/pause", self.probe / "status"
        self.write(self.probe / "stop", f"{stop[1]} {stop[0]}\n")
        for path in (status, self.probe / "steps"):
            path.write_text("")
        if stop == IN_HOOK:
            pause.touch()
        variables = self.variables | {"PATH": f"{self.probe}/bin:{self.variables['PATH']}"}
        terminal = Terminal(["sh", "-c", SHELL, "sh", str(self.probe), EZ, *words], rows=60, columns=200, env=variables, cwd=self.repository)
        steps = []

        def has_ended():
            if terminal.raw.count(b"Enter passphrase") > len(prompts := [step for step in steps if step[0] == AT_PROMPT[0]]):
                steps.append((AT_PROMPT[0], len(prompts) + 1))
                terminal.press("\x03" if steps[-1] == stop else PASSPHRASE + "\r")
            if stop == IN_HOOK and stop not in steps and (paused := paths_in(self.temporary, "paused") + paths_in(self.temporary, "*/tmp/paused")):
                steps.append(stop)
                paused[0].unlink()
                terminal.press("\x03")
            return status.read_text()
        try:
            terminal.wait_until(has_ended, "the end of ez")
            screen = terminal.screen.strip()
        finally:
            terminal.close()
            pause.unlink(missing_ok=True)
            self.write(self.probe / "stop", "0\n")
        counts = Counter()
        for name in (self.probe / "steps").read_text().splitlines():
            counts[name] += 1
            steps.append((name, counts[name]))
        return int(status.read_text()), steps, screen

    def compare(self, verb, job, by_hand, choose):
        """The person sets their edits aside and does it by hand in the twin. ez does it once whole, and once for each chosen step."""
        before, saved, ended = self.look(self.twin), self.box.root / "saved", self.box.root / "ended"
        self.assert_like(before, self.look(self.repository), "before " + verb)
        self.shell(f"touch aside; git stash -qu\n{by_hand}\ngit stash pop -q --index; rm aside", self.twin)
        after = self.look(self.twin)
        self.assertNotEqual(before, after)
        old_status, new_status = ("ready", "applied") if verb == "apply" else ("applied", "ready")

        def run_whole():
            status, steps, screen = self.at_terminal([verb, job])
            self.assertEqual(status, 0, screen)
            self.assert_like(after, self.look(self.repository), screen)
            self.assertEqual(self.statuses()[job], new_status, screen)
            return steps
        self.copy(self.repository, saved)
        steps = run_whole()
        self.repository.rename(ended)
        if self.hook and ("before git commit", 1) in steps and (verb == "apply" or self.is_trusted):
            steps.append(IN_HOOK)
        for stop in (stops := choose(steps)):
            with self.subTest(verb=verb, job=job, ctrl_c=stop):
                self.copy(saved, self.repository)
                status, steps, screen = self.at_terminal([verb, job], stop)
                self.reached[verb] += stop in steps
                if stop not in steps and (stop[0], 1) not in stops:  # how often git calls a filter depends on the times of files
                    stops.append((stop[0], 1))
                found = self.look(self.repository)
                is_done = status == 0 or stop not in steps or len(found ^ after) < len(found ^ before)
                self.assert_like(after if is_done else before, found, screen)
                self.assertEqual(self.statuses()[job], new_status if is_done else old_status, screen)
                if not is_done:
                    run_whole()
        shutil.rmtree(self.repository, ignore_errors=True)
        ended.rename(self.repository)

    def some_of(self, edits, share):
        return [edit for tool in self.tools for edit in edits.get(tool, []) if self.random.random() < share]

    def work(self, share):
        for edit in self.some_of(OWN_EDITS, share):
            self.edits += 1
            self.in_both(edit.format(n=self.edits))

    def commit_own_file(self):
        self.edits += 1
        self.in_both(f"echo own > own{self.edits}; git add own{self.edits}; git commit -qnm 'Add a file' own{self.edits}")

    def start_job(self, number, share):
        """Gives its name, and the commands by which the person would make its commit."""
        # lint-staged commits what its formatter changes. pre-commit refuses it, for the person and in the job's check.
        word = "color" if self.hook == "pre-commit" else "colour"
        edits = "; ".join([f"echo {word} of job {{n}} >> notes.txt", *self.some_of(JOB_EDITS, share)]).format(n=number)
        job = json.loads(self.ez("do", "Work by: " + edits, "--json", **self.variables))["id"]
        # The one difference that stays: a job's ignored files do not come along.
        return job, f"{edits}\ngit add -A; git commit -qm 'Do the work of {job}'; rm -f job*.scratch"

    def undo(self, job, way, choose):
        if way == "last":
            by_hand = "git reset -q --hard HEAD^"
        elif way == "pushed":
            self.in_both("git update-ref refs/remotes/origin/main HEAD")
            by_hand = "git revert --no-edit HEAD"
        else:
            self.commit_own_file()
            by_hand = "git revert --no-edit HEAD^"
        self.compare("undo", job, by_hand, choose)


class Days(TwinCase):
    def play(self, seed):
        chance = random.Random(f"tools {seed}")
        tools = [tool for tool in TOOLS if seed == 0 or chance.random() < 0.6]
        self.begin(seed, tools, *HOOKS[seed % len(HOOKS)])

        def choose(steps):
            # First the kind of step, so that the one commit counts as much as the many reads.
            names = chance.sample(sorted({name for name, _ in steps}), 2 if SOAK else 1)
            return [chance.choice([step for step in steps if step[0] == name]) for name in names]
        for number in range(1, JOBS_OF_DAY + 1 if SOAK else 2):
            job, by_hand = self.start_job(number, 0.5)
            if self.random.random() < 0.3:
                self.commit_own_file()
            self.work(0.4)
            self.compare("apply", job, by_hand, choose)
            self.work(0.2)
            if number == 1 or self.random.random() < 0.5:
                self.undo(job, self.random.choice(["last", "pushed", "earlier"]), choose)
        self.assertGreater(self.reached.total(), 0, "no Ctrl-C was sent")


class EachStep(TwinCase):
    def play(self, hook, is_trusted):
        self.begin(0, TOOLS, hook, is_trusted)
        job, by_hand = self.start_job(1, 1)
        self.work(1)
        self.compare("apply", job, by_hand, list)
        self.undo(job, "pushed" if is_trusted else "last", list)
        self.assertGreater(min(self.reached["apply"], self.reached["undo"]), 10)


def add_test(case, name, *arguments):
    setattr(case, "test_" + name, lambda self: self.play(*arguments))


FIRST_DAY = int(os.environ.get("EZ_FIRST_DAY", 0))
for day in range(FIRST_DAY, FIRST_DAY + int(os.environ.get("EZ_TWIN_DAYS", 1))):
    add_test(Days, f"day_{day}", day)
for hook, is_trusted in HOOKS[:-1]:
    add_test(EachStep, hook.replace("-", "_") + ("_trusted" if is_trusted else "_in_a_sandbox"), hook, is_trusted)

if __name__ == "__main__":
    unittest.main()
