"""Jobs of recorded size on made-up sign-ins. They have their own file, because the process enters a private network."""
from recorded_case import SIGNED_IN, RecordedCase, plays


@plays(*SIGNED_IN)
class SignedIn(RecordedCase):
    pass
