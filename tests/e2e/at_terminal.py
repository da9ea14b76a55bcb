"""`ez do` on a terminal, with an agent whose model plays a plan."""
import re
import threading

from harness import EZ
from talking import QUESTION, Step, Talking
from terminal import Terminal

ASKS = Step(question={**QUESTION, "default": "SQLite"}, until="answers: ")


class AtTerminal(Talking):
    def open(self, argv: list[str], **variables: str) -> Terminal:
        terminal = Terminal(argv, rows=50, env={"EZ_DATA": str(self.box.data), **variables}, cwd=self.repository)
        self.addCleanup(terminal.close)
        return terminal

    def prepare(self, plan: list[Step]) -> None:
        self.provider.plan = plan
        self.server.agents = 2
        self.server.start()

    def do(self, *options: str, **variables: str) -> Terminal:
        return self.open([EZ, "do", "Store the orders", "--agent", self.agent, *options], **variables)

    def gate(self) -> threading.Event:
        gate = threading.Event()
        self.addCleanup(gate.set)
        return gate

    def play_dialogue(self) -> str:
        """Gives the last screen, without times, costs and commits."""
        gate = self.gate()
        self.prepare([ASKS, Step("echo 1 > db.txt", gate=gate)])
        terminal = self.do("--verify", "test -e README.md")
        terminal.wait_for("    1) SQLite (default)\n    2) PostgreSQL\n")
        terminal.wait_for("Enter takes the default")
        terminal.press("2\r")
        terminal.wait_until(lambda: 1 in self.steps(), "the agent to go on")
        terminal.press("\x1b[200~keep the\rGröße\x1b[201~\r")
        terminal.wait_for("> keep the Größe")
        gate.set()
        self.assertEqual(terminal.wait(), 0, terminal.screen)
        self.assertRegex(self.provider.bill[-1].request, r"answers: PostgreSQL.*says: keep the\\nGr")
        self.assertTrue(terminal.is_restored())
        self.assertIn("● Run echo 1 > db.txt", terminal.screen)
        self.assertEqual(terminal.screen.count("The work is done."), 1, terminal.screen)
        return re.sub(r"(?<=Took )\S+|(?<=\$)\d+\.\d+|\b[0-9a-f]{12}\b", "#", terminal.screen).strip()
