ez_module(serving TIER 7 DEPS base config expression orchestration core fleet telemetry security log storage
          http queue environments identity secrets models engine cluster messaging healing forge teamwork
          datadir previews api sandbox git)
