ez_module(runners TIER 8 DEPS base expression protocol orchestration environments http sandbox git workplace
          checks LIBS re2)
