ez_module(worker TIER 8 DEPS base expression protocol orchestration environments http sandbox git workplace
          checks runners planning config telemetry security LIBS re2 expat yaml)
