DEFAULTS = {}
SAMPLES = {"lesson": [{"name": "Morning vinyasa", "seats": 14}, {"name": "Yin", "seats": 8}, {"name": "Beginners"}]}
