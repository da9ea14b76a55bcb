ez_module(knowledge TIER 5 DEPS base config expression orchestration core telemetry security log storage http
          secrets models engine LIBS re2)
