"""Jobs of recorded size finish with their review on shipped defaults, with an API key."""
import os
from pathlib import Path

from recorded_case import PUBLIC_COMMITS, WITH_KEYS, RecordedCase, plays


class Small(RecordedCase):
    def test_by_claude_code(self):
        self.play("small", "claude-code")


@plays(*WITH_KEYS)
class WithKeys(RecordedCase):
    pass


@plays(*PUBLIC_COMMITS)
class OnPublicRepository(RecordedCase):
    def setUp(self):
        self.clone = Path(os.environ.get("EZ_CLONES", ""), "algorithms").resolve()
        if not self.clone.exists():
            self.skipTest("it needs a clone of keon/algorithms in the folder EZ_CLONES")
