ez_module(healing DEPS base config expression orchestration core fleet telemetry security log storage
          http queue models engine)
