ez_module(serving TIER 8 DEPS base config expression orchestration core fleet telemetry security log storage http queue
          environments identity secrets models agents engine cluster messaging healing forge teamwork datadir api)
