DEFAULTS = {}
SAMPLES = {"kiln": [{"name": "Raku kiln", "token": "sample"}, {"name": "Large gas kiln"}]}
