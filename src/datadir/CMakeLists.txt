ez_module(datadir TIER 6 DEPS base config expression orchestration core telemetry security log storage queue
          secrets engine cluster sandbox git)
