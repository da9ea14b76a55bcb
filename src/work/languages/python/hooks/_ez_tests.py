"""Reports the tests of pytest and unittest to ez, without a change to their options or output.

Only the outermost run reports: the hooks leave the environment when it begins. Nothing is imported before a runner is.
It runs with the project's Python, so it has to stay portable: 3.7 and later.
"""
from __future__ import annotations

import os
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

HERE = os.path.dirname(__file__)
MAX_TEXT = 4000
NO_TESTS = 5  # an exit status
EXCUSED = "excused by ez"
SETUP = ("setUp", "asyncSetUp", "setUpClass", "setUpModule", "setUpTestData")
LINES = __import__("_ez_lines") if sys.version_info >= (3, 8) and os.path.exists(HERE + "/lines.txt") else None  # noqa: UP036


class Report:
    active = False

    def __init__(self) -> None:
        import json
        # Tests may replace any of these.
        self.quote, self.put, self.process = json.encoder.encode_basestring_ascii, os.write, os.getpid
        self.owner = os.getpid()
        with open(HERE + "/asked.json", encoding="utf-8") as file:
            asked = json.load(file)
        self.only, self.excused = set(asked["only"]), set(asked["excused"])
        self.only |= {test.partition(" ")[0] for test in self.only}  # without a subtest, or the number of a namesake
        self.file = os.open("/ez/tests/report", os.O_WRONLY | os.O_APPEND)
        for name, separator, own in (("PYTHONPATH", ":", HERE), ("NODE_OPTIONS", " ", f"--require={HERE}/node.cjs")):
            parts = os.environ.get(name, "").split(separator)
            if parts == [own]:
                del os.environ[name]
            elif own in parts:
                os.environ[name] = separator.join(part for part in parts if part != own)
        Report.active = True
        self.write("begin", "python")
        if LINES is not None:
            LINES.begin_tests()

    def write(self, *parts: str) -> None:
        cut = (part if len(part) <= MAX_TEXT else f"{part[:MAX_TEXT]} ({len(part)} characters)" for part in parts)
        texts = (self.quote(part.encode("utf-8", "replace").decode()) for part in cut)
        try:
            if self.process() == self.owner:
                self.put(self.file, f"[{','.join(texts)}]\n".encode())
        except OSError:  # a test has closed all files
            self.file = os.open("/ez/tests/report", os.O_WRONLY | os.O_APPEND)
            self.put(self.file, b'["partial"]\n' + (b'["end"]\n' if parts == ("end",) else b""))

    def end(self) -> None:
        if Report.active:
            if LINES is not None:
                LINES.end_tests()
            self.write("end")
            os.close(self.file)
        Report.active = False


def pytest_failure(phase: Any) -> tuple[str, str]:
    """Its message and its kind."""
    crash = getattr(phase.longrepr, "reprcrash", None)
    message, trace = str(getattr(crash, "message", phase.longrepr)), str(phase.longrepr)
    if phase.when == "setup" or any(f"def {name}(" in trace or f" in {name}\n" in trace for name in SETUP):
        return message, "setup"
    if crash is None:
        return message, ""
    return message, "assertion" if message.startswith(("assert ", "AssertionError", "Failed")) else "error"


def pytest_plugin(report: Report) -> object:
    import pytest
    outcomes: dict[str, tuple[str, str, str]] = {}

    class Plugin:
        @pytest.hookimpl(trylast=True)
        def pytest_collection_modifyitems(self, items: list[Any]) -> None:
            if report.only:  # a name without parameters stands for all its cases
                items[:] = [item for item in items if report.only & {item.nodeid, item.nodeid.partition("[")[0]}]

        def pytest_collectreport(self, report: Any) -> None:
            if report.failed:
                write("broken")

        @pytest.hookimpl(hookwrapper=True)
        def pytest_runtest_logreport(self, report: Any) -> Any:
            note(report)  # before the session counts it
            yield

        @pytest.hookimpl(tryfirst=True)
        def pytest_report_teststatus(self, report: Any) -> Any:
            return ("old failures", "o", "OLD FAILURE") if getattr(report, "wasxfail", "") == EXCUSED else None

        @pytest.hookimpl(hookwrapper=True)
        def pytest_sessionfinish(self) -> Any:
            report.end()  # from here on a conftest.py may leave with os._exit()
            yield

    def note(phase: Any) -> None:
        if not Report.active:
            return
        test = phase.nodeid
        outcome, message, kind = outcomes.get(test, ("", "", ""))
        if outcome == "failed":
            if phase.failed:  # a further subtest, or its teardown
                outcomes[test] = (outcome, f"{message}\n{pytest_failure(phase)[0]}", kind)
        elif phase.failed:
            outcomes[test] = ("failed", *pytest_failure(phase))
        elif phase.skipped or (phase.passed and phase.when == "call"):  # a try that a plugin repeats is neither
            outcomes[test] = ("skipped" if phase.skipped else "passed", "", "")
        if phase.failed and test in report.excused:
            phase.outcome, phase.wasxfail = "skipped", EXCUSED
        if phase.when not in ("setup", "call") and test in outcomes:
            outcome, message, kind = outcomes.pop(test)
            write(outcome, *(test.split("::", 1) if "::" in test else ("", test)), message, kind)

    write = report.write
    return Plugin()


def narrow_pytest(config: Any, only: set[str]) -> None:
    """For its plugins: some tests reach no threshold of coverage, and the workers of xdist have no hook."""
    coverage = getattr(config.pluginmanager.getplugin("_cov"), "options", None)
    if coverage is not None:
        coverage.cov_fail_under = 0
    files = sorted({os.path.basename(test.partition("::")[0]) for test in only if ".py::" in test})
    if getattr(config.option, "numprocesses", 0) and files and all(name[:-3].isidentifier() for name in files) and not config.option.keyword:
        os.environ["PYTEST_ADDOPTS"] = f"{os.environ.get('PYTEST_ADDOPTS', '')} -k '{' or '.join(files)}'"


def hook_pytest(module: Any) -> None:
    plain = module.wrap_session

    def wrap_session(config: Any, doit: Any) -> Any:
        runs_none = any(getattr(config.option, name, False) for name in ("collectonly", "setuponly", "setupplan"))
        if Report.active or runs_none or doit.__name__ != "_main":
            return plain(config, doit)
        report = Report()
        try:
            config.pluginmanager.register(pytest_plugin(report))
            if report.only:
                narrow_pytest(config, report.only)
            status = plain(config, doit)
            return 0 if report.only and status == NO_TESTS else status  # they may be those of another runner
        finally:
            report.end()

    module.wrap_session = wrap_session


def watch_result(result: Any, report: Report) -> None:
    def watch(method: str, outcome: str) -> None:
        plain = getattr(result, method)

        def add(test: Any, *given: Any, **named: Any) -> Any:
            more = (*given, *named.values())
            if method == "addSubTest" and more[-1] is None:
                return plain(test, *given, **named)
            suite, _, name = test.id().partition(" ")[0].rpartition(".")
            name += (more[0] if method == "addSubTest" else test).id()[len(test.id().partition(" ")[0]):]
            full = f"{suite}::{name}" if suite else name
            if suite.startswith("unittest.loader.") and outcome == "failed":
                report.write("broken")
            else:
                report.write(outcome, suite, name, *(unittest_failure(more[-1]) if more and outcome == "failed" else ()))
            if outcome != "failed":
                return plain(test, *given, **named)
            return skip(test, "failed; excused by ez") if full in report.excused else plain(test, *given, **named)

        setattr(result, method, add)

    skip = result.addSkip
    watch("addSuccess", "passed")
    for each in ("addSkip", "addExpectedFailure"):
        watch(each, "skipped")
    for each in ("addFailure", "addError", "addSubTest", "addUnexpectedSuccess"):
        watch(each, "failed")


def unittest_failure(error: Any) -> tuple[str, str]:
    """Its message and its kind."""
    try:
        kind, trace = "assertion" if issubclass(error[0], AssertionError) else "error", error[2]
        while trace is not None:
            if trace.tb_frame.f_code.co_name in SETUP:
                kind = "setup"
            trace = trace.tb_next
        return f"{error[0].__name__}: {error[1]}", kind
    except Exception:
        return "", "error"


def narrowed(suite: Any, only: set[str]) -> list[Any]:
    if hasattr(suite, "_tests"):
        return [test for part in suite for test in narrowed(part, only)]
    name = "::".join(suite.id().rsplit(".", 1))
    return [suite] if name in only or name.startswith("unittest.loader.") else []  # or a file that did not load


def hook_unittest(module: Any) -> None:
    plain = module.TextTestRunner.run

    def run(self: Any, test: Any) -> Any:
        if Report.active:
            return plain(self, test)
        import unittest
        report, make = Report(), self._makeResult

        def make_result() -> Any:
            result = make()
            if isinstance(result, unittest.TestResult):
                watch_result(result, report)
            else:
                report.write("partial")
            return result

        if report.only and type(test) is unittest.TestSuite:
            test = unittest.TestSuite(narrowed(test, report.only))
        elif report.only and hasattr(test, "subsuites"):  # Django's --parallel
            test.subsuites = [part for part in test.subsuites if narrowed(part, report.only)]
        self._makeResult = make_result
        try:
            result = plain(self, test)
            if report.only and getattr(result, "testsRun", 1) == 0:
                result.testsRun = 1  # or it ends with NO_TESTS
            return result
        finally:
            self._makeResult = make
            report.end()

    module.TextTestRunner.run = run


HOOKS = {"_pytest.main": ("wrap_session", hook_pytest), "unittest.runner": ("TextTestRunner", hook_unittest)}


class Finder:
    """Calls a hook after its module has been imported."""

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> Any:
        if name not in HOOKS:
            return None
        from importlib.machinery import PathFinder, SourceFileLoader
        needed, hook = HOOKS.pop(name)
        spec = PathFinder.find_spec(name, path, target)
        if spec is None or type(spec.loader) is not SourceFileLoader:
            return None
        plain = spec.loader.exec_module

        def exec_module(module: Any) -> None:
            plain(module)
            if hasattr(module, needed):
                hook(module)

        spec.loader.exec_module = exec_module
        return spec

    def invalidate_caches(self) -> None:
        pass


if os.access("/ez/tests/report", os.W_OK):
    sys.meta_path.insert(0, Finder())
    if LINES is not None:
        LINES.start(HERE + "/lines.txt")
