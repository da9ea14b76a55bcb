"""Files that a person names. One to be written keeps its kind: pipes and links stay. One to be read has a size limit, and what is no
file is refused at once."""
import os
import re
import subprocess
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness import EZ, Sandbox, Server, ez, make_repository

MAKE = "name: make\ntasks:\n  - id: t\n    run: echo content > \"$EZ_ARTIFACTS/report\"\n"
TEST = "workflow: w.yaml\ntests:\n  - name: ends well\n    expect: {state: succeeded}\n"


class NamedFilesTest(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.box.root.joinpath("w.yaml").write_text(MAKE)

    def through_pipe(self, *arguments: str) -> bytes:
        """What `ez ARGUMENTS PIPE` writes into the pipe, which must be one afterwards."""
        pipe = self.box.root / "pipe"
        os.mkfifo(pipe)
        try:
            with subprocess.Popen([EZ, *arguments, str(pipe)], env={**os.environ, "EZ_DATA": str(self.box.data)},
                                  stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as process:
                reader = subprocess.run(["timeout", "60", "cat", str(pipe)], capture_output=True, check=False)
                self.assertEqual(process.wait(60), 0, process.stderr.read())
            self.assertTrue(pipe.is_fifo(), f"{arguments}: the pipe is gone")
            return reader.stdout
        finally:
            pipe.unlink()

    def test_pipes_and_links_stay(self):
        server = Server(self.box.data, agents=1).start()
        self.addCleanup(server.stop)
        server.register(MAKE)
        run = server.start_run("make")
        self.assertEqual(server.wait_for_run(run)["state"], "succeeded")
        self.assertEqual(self.through_pipe("artifacts", run, "--get", "report", "--out"), b"content\n")

        exported = self.through_pipe("export", run, "-o")
        whole = self.box.root / "piped.ezx"
        whole.write_bytes(exported)
        other = Server(self.box.root / "other", agents=0).start()
        self.addCleanup(other.stop)
        answer = ez("import", str(whole), data=other.data)
        self.assertEqual(answer.returncode, 0, answer.stderr)

        link, real = self.box.root / "link", self.box.root / "real"
        real.write_text("old")
        link.symlink_to("real")
        answer = ez("artifacts", run, "--get", "report", "--out", str(link), data=self.box.data)
        self.assertEqual((answer.returncode, real.read_text()), (0, "content\n"), answer.stderr)
        self.assertTrue(link.is_symlink())
        log = self.box.root / "log"
        log.write_text("before\n")
        with open(log, "ab") as out:
            subprocess.run([EZ, "artifacts", run, "--get", "report", "--out", "/dev/stdout"], stdout=out, check=True,
                           env={**os.environ, "EZ_DATA": str(self.box.data)}, stderr=subprocess.DEVNULL, timeout=60)
        self.assertEqual(log.read_text(), "before\ncontent\n")

    def test_a_report_of_tests_goes_through_a_pipe(self):
        tests = self.box.root / "w.test.yaml"
        tests.write_text(TEST)
        self.assertIn(b"<testsuite", self.through_pipe("test", str(tests), "--junit"))


READS = "name: reads\ninputs: {text: {type: string, default: ''}}\ntasks:\n  - {id: t, prompt: '${{ inputs.text }}', agent: {type: claude}}\n"
WRITTEN = {"--output", "--out", "--save", "--log-file", "--save-key", "--csv", "--sarif", "secrets keygen FILE"}
SHARED = {"--token-file", "--ca-file"}  # every command that asks a server reads them in the same place
# What a command needs besides, to get as far as reading the file ({}). Without a line here: the command and the option alone.
CALLS = {
    "run --input": "run w.yaml --input text=@{}",
    "run --seal-for": "run w.yaml --input text=x --seal text --seal-for {} --sign-with me.key",
    "run --sign-with": "run w.yaml --input text=x --seal text --seal-for worker.key.pub --sign-with {}",
    "up --tls-cert": "up --tls-cert {} --tls-key me.key",
    "up --tls-key": "up --tls-cert me.key.pub --tls-key {}",
    "up --cluster-key": "up --cluster-key {} --cluster postgres://ez@127.0.0.1:{port}/ez",
    "up --cassette": "up --cassette {} --cassette-mode strict",
    "signal --payload": "signal r1 go --payload @{}",
    "batch --payload": "batch signal --signal go --filter workflow=reads --payload @{}",
    "proof --key": "proof proof.json --key {}",
    "do SENTENCE": "do @{}",
    "new DESCRIPTION": "new @{}",
    "goal start TEXT": "goal start @{}",
    "goal change TEXT": "goal change r1 @{}",
    "new --agents-file": "new wish --agents-file {}",
    "new --models": "new wish --models {}",
    "new --cassette": "new wish --cassette {} --cassette-mode strict",
    "schedule set --input": "schedule set s --workflow reads --every 1h --input text=@{}",
    "compare WORKFLOW": "compare {} --tasks tasks.jsonl --agents claude,gpt",
    "compare --tasks": "compare w.yaml --tasks {} --agents claude,gpt",
    "select replay --ratings": "select replay outcomes.csv --ratings {}",
    "knowledge query CYPHER": "knowledge query @{}",
    "secrets set --from-file": "secrets set s --from-file {}",
    "secrets rotate --from-file": "secrets rotate s --from-file {}",
    "secrets transit --from-file": "secrets transit encrypt k --from-file {}",
    "audit verify --key": "audit verify tasks.jsonl --key {}",
    "agent --payload-key": "agent --payload-key {} --trust me.key.pub",
    "agent --trust": "agent --payload-key worker.key --trust {}",
    **{f"{command} {option}": f"{command} . {option} {{}}"
       for command in ("backup verify", "restore") for option in ("--key", "--cluster-key", "--security")},
    "upgrade --backup-key": "upgrade --backup backups --backup-key {}",
    "ps --ca-file": "ps --server https://127.0.0.1:{port} --ca-file {}",
}


def files_to_read(*command: str) -> dict[str, str]:
    """The call for each option and argument below that command whose help says that it names a file."""
    text = ez("help", *(command or ["--all"])).stdout.partition("\nExamples:")[0]
    if not command or "\nSubcommands:" in text:
        names = re.findall(r"^  ([a-z][-a-z]*)  ", text.rpartition("\nSubcommands:")[2], re.M)
        return {key: call for name in names for key, call in files_to_read(*command, name).items()}
    words, found = " ".join(command), {}
    for option, value, about in re.findall(r"^  (?:-\w,)?(--[-a-z]+) (\S+)\s+(.*)", text, re.M):
        if ("FILE" in value or "@FILE" in about) and option not in WRITTEN and (option not in SHARED or words == "ps"):
            found[f"{words} {option}"] = f"{words} {option} {{}}"
    for name, about in re.findall(r"^  ([A-Z]+)(?: REQUIRED)?  +(.*)", text, re.M):
        if (name in ("FILE", "PATH") or re.search(r"@FILE|(a|workflow) file", about)) and f"{words} {name}" not in WRITTEN:
            found[f"{words} {name}"] = f"{words} {{}}"
    return found


class FilesToReadTest(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.folder = make_repository(self.box.root / "repo")
        for name, text in {"w.yaml": READS, "tasks.jsonl": '{"text": "a"}\n', "proof.json": "{}",
                           "outcomes.csv": "instance_id,agent,resolved,cost_usd\na,x,1,1\na,y,0,1\n"}.items():
            (self.folder / name).write_text(text)
        self.server = Server(self.box.data).start()
        self.addCleanup(self.server.stop)

    def refusal(self, call: str, kind: str) -> str:
        """What is wrong with the answer to that call with such a file; nothing when it is a refusal that names the file."""
        own = Path(tempfile.mkdtemp(dir=self.box.root))
        path = Path("/dev/zero") if kind == "device" else own / "given.yaml"
        if kind == "huge":
            with open(path, "wb") as file:
                file.truncate(8 << 30)
        elif kind == "pipe":
            os.mkfifo(path)
        elif kind == "folder":
            path.mkdir()
        words = call.format(path, port=self.server.url.rpartition(":")[2]).split()
        if words[0] == "up":
            words += ["--listen", "127.0.0.1:0", "--agents", "0"]
        try:
            done = ez(*words, data=own / "data" if words[0] in ("up", "new", "restore") else self.box.data, cwd=self.folder, timeout=60)
        except subprocess.TimeoutExpired:
            return f"{call} ({kind}): no end"
        said = done.stderr + done.stdout
        return "" if done.returncode > 0 and str(path) in said and "INTERNAL" not in said else f"{call} ({kind}): {said[-300:]}"

    def test_every_option_refuses_what_is_too_large_or_no_file(self):
        self.server.register(READS)
        for kind, name in (("submitter", "me.key"), ("worker", "worker.key")):
            self.assertEqual(ez("secrets", "keygen", kind, name, cwd=self.folder).returncode, 0)
        found = files_to_read()
        self.assertLessEqual({"agent --agents-file", "workflow validate FILE", *CALLS}, set(found))
        calls = [(CALLS.get(key, call), kind) for kind in ("pipe", "huge", "device", "folder") for key, call in found.items()
                 if (key, kind) != ("audit verify PATH", "folder")]  # it takes one
        with ThreadPoolExecutor(12) as pool:
            wrong = list(filter(None, pool.map(lambda each: self.refusal(*each), calls)))
        self.assertFalse(wrong, "\n".join(wrong))

    def test_standard_input_has_a_limit(self):
        for call in ("queue publish jobs", "secrets set s", "workflow validate /dev/stdin"):
            with self.subTest(call), open("/dev/zero", "rb") as endless:
                done = subprocess.run([EZ, *call.split()], env={**os.environ, "EZ_DATA": str(self.box.data)},
                                      stdin=endless, capture_output=True, text=True, timeout=60)
                self.assertIn("has more than", done.stderr)

    def test_a_pipe_with_a_writer_is_read(self):
        done = subprocess.run([EZ, "workflow", "validate", "/dev/stdin"], input=MAKE, capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, 0, done.stderr)


if __name__ == "__main__":
    unittest.main()
