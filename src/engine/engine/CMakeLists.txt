ez_module(engine DEPS base prompts config expression protocol orchestration core log storage)
