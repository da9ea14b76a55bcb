ez_module(backup DEPS base config expression orchestration core fleet telemetry security log storage
          http queue engine cluster sandbox git datadir api serving)
