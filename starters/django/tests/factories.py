"""`make("invoice")` invents a value for each required field. Give here only those that it cannot guess,
such as values that a constraint demands: {"invoice": {"currency": "EUR", "due": lambda: date.today()}}."""

DEFAULTS = {}
# Realistic records for previews: {"invoice": [{"title": "Roof repair"}, ...]}
SAMPLES = {}
