ez_module(runners DEPS base languages expression protocol orchestration environments http sandbox git workplace
          checks config LIBS re2)
