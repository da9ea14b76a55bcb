ez_module(engine TIER 5 DEPS base expression protocol orchestration core telemetry log storage)
