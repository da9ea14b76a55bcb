ez_module(datadir DEPS base config expression orchestration core telemetry security log storage queue
          secrets engine cluster sandbox git)
