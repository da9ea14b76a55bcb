ez_module(datadir TIER 7 DEPS base config expression orchestration core telemetry security log storage queue secrets
          agents engine cluster)
