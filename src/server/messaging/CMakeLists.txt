ez_module(messaging DEPS base expression protocol orchestration core telemetry storage log queue engine)
