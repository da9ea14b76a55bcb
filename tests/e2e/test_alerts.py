"""Rules inside the real binary and in a real Prometheus, to a real Alertmanager and a mail server."""
import email
import itertools
import json
import re
import sqlite3
import struct
import subprocess
import sys
import time
import unittest
from contextlib import closing
from pathlib import Path

from harness import wait_until
from observed import FAILED, ObservedTest, library
from sinks import Sink

sys.path.append(str(Path(__file__).resolve().parents[1] / "servers"))
from monitoring import DEPLOY, Alertmanager, Prometheus  # noqa: E402
from processes import free_port  # noqa: E402

OWN_RULES = """
groups:
  - name: mine
    rules:
      - alert: Busy
        expr: ez_runs_live > 0
        for: 200ms
        annotations: {summary: "{{ $value }} läuft <!channel>"}
      - {alert: Patient, expr: ez_runs_live > 0, for: 1h}
"""
# What a server in trouble shows: counters that rise, and gauges (when all is well, in trouble).
RISING = ['ez_http_requests_total{status="5xx"}', 'ez_runs_total{namespace="a",workflow="w",state="failed"}', "ez_leases_expired_total",
          'ez_cost_usd_total{namespace="a"}', 'ez_model_calls_total{provider="p",outcome="server"}']
GAUGES = {"ez_runs_stuck": (0, 1), "ez_task_oldest_ready_seconds": (5, 1000), "ez_runs_near_budget": (0, 1), "ez_queue_backend_up": (1, 0),
          "ez_queue_dead_letters": (0, 1), "ez_telemetry_backend_up": (1, 0), 'ez_anomaly{series="cost"}': (0, 1),
          'ez_health_problems{kind="disk",remedy="ask_person"}': (0, 1), 'ez_own_worker_down{worker="local",problem="it ends"}': (0, 1)}


def told(sink: Sink, path: str, status: str) -> set[str]:
    return {alert["labels"]["alertname"] for group in sink.documents(path) for alert in group["alerts"] if alert["status"] == status}


class Mailbox:
    def __init__(self) -> None:
        self.messages: list = []

    async def handle_DATA(self, _server: object, _session: object, envelope: object) -> str:  # the name that aiosmtpd asks for
        self.messages.append(email.message_from_bytes(envelope.content))
        return "250 OK"


class AlertTest(ObservedTest):
    def alerts(self, state: str) -> dict[str, str]:
        return {one["name"]: one["summary"] for one in self.server.call("GET", "/v1/alerts")["alerts"] if one["state"] == state}

    def test_every_kind_of_receiver_hears_of_a_group_and_of_its_end(self) -> None:
        sink, mailbox, port = self.sink(), Mailbox(), free_port()
        mail = library("aiosmtpd.controller").Controller(mailbox, "127.0.0.1", port, ready_timeout=60, server_hostname="localhost")
        mail.start()
        self.addCleanup(mail.stop)
        manager = self.start(Alertmanager, sink.url + "/managed")
        (self.box.data / "mine.yaml").write_text(OWN_RULES)
        server = self.up({"interval": "200ms", "alerts": {"rules": ["mine.yaml"], "stuck_after": "100ms", "group_by": [], "receivers": {
            "hook": {"type": "webhook", "url": sink.url + "/hook"}, "chat": {"type": "slack", "url": sink.url + "/chat"},
            "manager": {"type": "alertmanager", "url": "http://" + manager.address},
            "mail": {"type": "email", "url": f"smtp://127.0.0.1:{port}", "from": "ez@example.test", "to": ["team@example.test"]}}}})
        server.start_run("by-hand")
        both = {"Busy", "EzRunsStuck"}
        wait_until(lambda: told(sink, "/managed", "firing") == both == told(sink, "/hook", "firing"), "both alerts")
        self.assertEqual(list(self.alerts("pending")), ["Patient"])
        self.assertIn("ALERT Busy EzRunsStuck", self.cli("top"))
        self.answer(self.take())
        wait_until(lambda: told(sink, "/managed", "resolved") == both == told(sink, "/hook", "resolved"), "their end")
        wait_until(lambda: any("RESOLVED" in one["Subject"] for one in mailbox.messages), "the last mail")
        self.assertIn("[FIRING:2]\n- 1 läuft &lt;!channel&gt;\n- Runs that do not move: 1.", "".join(one["text"] for one in sink.documents("/chat")))
        self.assertIn("1 läuft", next(one for one in mailbox.messages if one["Subject"] == "[FIRING:2]").get_payload(decode=True).decode())

    def test_a_silence_survives_a_crash_and_ends(self) -> None:
        sink = self.sink()
        server = self.up({"interval": "200ms", "alerts": {"receivers": {"hook": {"type": "webhook", "url": sink.url + "/hook"}}}})
        self.assertIn("known", self.cli("alerts", "--silence", "EzRunsFailing", "--label", "workflow=by-hand", "--comment", "known"))
        self.cli("alerts", "--silence", "EzRunsFailing", "--label", "workflow=another")
        server.kill()
        server.start()
        for _ in range(3):
            self.one_run(**FAILED)
        self.assertEqual(wait_until(lambda: self.alerts("silenced"), "the alert"),
                         {"EzRunsFailing": "3 runs of default/by-hand failed in 30 minutes."})
        self.assertEqual((self.metric("ez_checks_failed_total"), sink.requests), (3, []))
        self.cli("alerts", "--unsilence", "1")
        wait_until(lambda: sink.requests, "the notification")
        self.assertIn("there is no silence 1", self.cli("alerts", "--unsilence", "1", status=2))
        self.assertEqual(len(sink.requests), 1)

    def test_a_rise_of_cost_is_told_against_earlier_days(self) -> None:
        sink = self.sink()
        self.up().stop()
        now, two = int(time.time() * 1000), struct.unpack("q", struct.pack("d", 2.0))[0]
        with closing(sqlite3.connect(self.box.data / "telemetry.db")) as store, store:
            store.executemany("INSERT INTO points VALUES(?, 'cost default', ?)", [(now - n * 600_000, two) for n in range(1, 600)])
        self.up({"interval": "200ms", "alerts": {"anomaly_step": "1s", "receivers": {"chat": {"type": "slack", "url": sink.url + "/chat"}}}})
        self.one_run(cost_microusd=3_000_000)
        self.assertRegex(wait_until(lambda: sink.documents("/chat"), "the anomaly")[0]["text"],
                         r"EzAnomaly\n- The cost in default was [\d.]+ USD an hour at \d\d:\d\d UTC, against 2 USD an hour at this time on earlier days")
        wait_until(lambda: "RESOLVED" in json.dumps(sink.documents("/chat")), "its end")

    def test_each_shipped_rule_fires_and_resolves_in_alertmanager(self) -> None:
        rising = itertools.count(0, 10)

        def page(trouble: bool) -> tuple[int, bytes]:
            values = dict.fromkeys(RISING, next(rising) if trouble else 0) | {name: pair[trouble] for name, pair in GAUGES.items()}
            return 200, "".join(f"{name} {value}\n" for name, value in values.items()).encode()

        sink, target = self.sink(), self.sink(lambda: (500, b""))
        self.start(Prometheus, target.url, "none", self.start(Alertmanager, sink.url + "/hook"))
        subprocess.run(["promtool", "check", "rules", "--lint-fatal", DEPLOY / "rules.yaml"], check=True, capture_output=True)
        shipped = set(re.findall(r"alert: (\w+)", (DEPLOY / "rules.yaml").read_text()))
        wait_until(lambda: told(sink, "/hook", "firing") == {"EzDown"}, "EzDown")
        target.answer = lambda: page(True)
        wait_until(lambda: told(sink, "/hook", "firing") == shipped, "all to fire")
        target.answer = lambda: page(False)
        wait_until(lambda: told(sink, "/hook", "resolved") == shipped, "all to resolve")
        self.assertNotIn(b"error expanding", b"".join(sink.bodies("/hook")))


if __name__ == "__main__":
    unittest.main()
