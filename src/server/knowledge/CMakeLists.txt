ez_module(knowledge DEPS base prompts config expression orchestration core telemetry security log storage http
          secrets models engine LIBS re2)
