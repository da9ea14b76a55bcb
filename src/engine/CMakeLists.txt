ez_module(engine TIER 5 DEPS base config expression protocol orchestration core log storage)
