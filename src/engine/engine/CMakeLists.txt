ez_module(engine DEPS base config expression protocol orchestration core log storage)
