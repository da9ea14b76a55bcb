ez_module(knowledge TIER 6 DEPS base expression protocol orchestration core telemetry security log storage
          http models secrets engine LIBS re2)
