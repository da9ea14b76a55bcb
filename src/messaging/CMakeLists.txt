ez_module(messaging TIER 5 DEPS base expression protocol orchestration core telemetry storage log queue engine)
