"""The Python SDK of Ez Aigent: start and follow runs, write agents, publish and take messages."""
from .attempt import Attempt, FinalError
from .client import Client, paginate
from .errors import EzError
from .generated import types
from .generated.types import Delivery, WorkItem
from .goals import Proposal
from .transport import Event

__all__ = ["Attempt", "Client", "Delivery", "Event", "EzError", "FinalError", "Proposal", "WorkItem", "paginate", "types"]
