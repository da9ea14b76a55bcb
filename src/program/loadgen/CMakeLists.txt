ez_module(loadgen DEPS base config security http log telemetry protocol fleet orchestration languages environments
          project sandbox git workplace queue)
