ez_module(engine TIER 4 DEPS base config expression protocol orchestration core log storage)
