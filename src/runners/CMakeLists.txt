ez_module(runners TIER 7 DEPS base expression protocol orchestration environments http sandbox git workplace
          checks config LIBS re2)
