"""Runs `ez do` for the cases of a set, each with its own checkout, data directory and provider."""
import fcntl
import filecmp
import json
import os
import shutil
import signal
import subprocess
import threading
import traceback
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from public_work import folders_of
from strict_provider import Provider

from .cases import Case, Json, Refused, cases_of, git, save
from .played_model import POLL_S, PlayedModel

PLAYER_TIMEOUT = "12h"


def final_patch(checkout: Path, run: Json) -> bytes:
    """Work that waits or has failed is only on the branch of its last attempt."""
    for pattern in (run["branch"], f"{run['branch']}.tasks/change.*"):
        if tip := git(checkout, "for-each-ref", "--count=1", "--sort=-version:refname", "--format=%(objectname)", f"refs/heads/{pattern}"):
            return git(checkout, "diff", "--binary", "main", tip.decode().strip())
    raise Refused("the job has left no branch")


def run_ez(case: Case, provider: Provider, stop: threading.Event) -> None:
    ez, checkout, data, home = case.root / "play/ez", case.play / "project", case.play / "data", case.play / "home"
    case.check_out(checkout)
    home.mkdir()
    data.mkdir(mode=0o700)
    timeouts = {"first_byte": PLAYER_TIMEOUT, "silence": PLAYER_TIMEOUT}
    save(data / "models.yaml", {"providers": {"anthropic": {"base_url": f"{provider.url}/v1", "timeouts": timeouts}}})
    variables = {"HOME": str(home), "EZ_DATA": str(data), "PATH": f"{case.python.parent}:/usr/bin:/bin", "ANTHROPIC_API_KEY": "made-up-key"}
    options = ["--agent", "claude", "--network", "none", "--plain", "--show", ",".join(map(str, folders_of(case.python)))]
    with (case.play / "ez.log").open("w") as log:
        job = subprocess.Popen([ez, "do", *options, "--", case.request], cwd=checkout, env=variables, stdout=log, stderr=log)
        try:
            while job.poll() is None:
                if stop.wait(POLL_S):
                    raise Refused("the play was stopped")
            run = json.loads(subprocess.run([ez, "show", "r1", "--json"], cwd=checkout, env=variables, stdout=subprocess.PIPE, stderr=log).stdout)
            save(case.play / "run.json", run)
            case.final_patch.write_bytes(final_patch(checkout, run))
        finally:
            job.terminate()
            subprocess.run([ez, "down"], env=variables, stdout=log, stderr=log)
            job.wait()


def play_case(case: Case, cores: threading.Semaphore, stop: threading.Event) -> None:
    """The provider's clock stands still, so that a slow player does not let its cache expire."""
    if stop.is_set():
        return
    shutil.rmtree(case.play, ignore_errors=True)
    case.play.mkdir()
    model, error = PlayedModel(case, cores), ""
    with cores, Provider(model, clock=lambda: 0) as provider:
        try:
            run_ez(case, provider, stop)
            if not model.has_handed_in:
                error = "the author handed nothing in"
        except (Refused, OSError, ValueError, LookupError, subprocess.SubprocessError):
            error = traceback.format_exc()
        model.ended.set()
    dollars: dict[str, float] = defaultdict(float)
    for entry in provider.bill:
        if entry.number in model.played.values():
            dollars[entry.role] += entry.dollars
    if not stop.is_set():
        save(case.play / "end.json", {"error": error, "dollars": dollars, "told_author": list(model.told_author.values()),
                                      "reviews": list(model.reviews.values())})


def is_running(root: Path) -> bool:
    with (root / "lock").open("a") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
    return False


def start(root: Path, ez: Path, cores: int, open_jobs: int) -> int:
    """Returns the id of the background process. Cases that have not ended begin again, and get the answers that were given."""
    cases, copy = [case for case in cases_of(root) if not case.has_ended], root / "play/ez"
    if is_running(root):
        raise Refused(f"{root} is being played")
    copy.parent.mkdir(exist_ok=True)
    if not copy.exists():
        shutil.copy(ez, copy)
    elif not filecmp.cmp(ez, copy):
        raise Refused(f"{copy.parent} was played with another binary; rename that folder to play again")
    with (root / "lock").open("a") as lock, (root / "play/log").open("a") as log, open(os.devnull) as nothing:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if child := os.fork():
            return child
        os.setsid()
        for number, file in enumerate((nothing, log, log)):
            os.dup2(file.fileno(), number)
        free, stop = threading.Semaphore(cores), threading.Event()
        signal.signal(signal.SIGTERM, lambda *_: stop.set())
        with ThreadPoolExecutor(open_jobs) as pool:
            list(pool.map(lambda case: play_case(case, free, stop), cases))
    raise SystemExit(0)
