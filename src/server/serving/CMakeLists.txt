ez_module(serving DEPS base config expression orchestration core fleet telemetry security log storage
          http queue environments identity secrets models engine cluster messaging healing forge teamwork
          datadir previews api sandbox personal git)
