ez_module(teamwork TIER 6 DEPS base expression protocol orchestration core telemetry security log storage http queue
          forge agents engine)
