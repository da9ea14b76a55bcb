ez_module(worker TIER 9 DEPS base expression protocol orchestration environments http sandbox git workplace
          checks runners LIBS re2)
