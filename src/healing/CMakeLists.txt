ez_module(healing TIER 5 DEPS base config expression orchestration core fleet telemetry security log storage
          http queue models engine)
