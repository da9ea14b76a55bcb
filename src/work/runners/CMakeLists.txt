ez_module(runners DEPS base prompts languages expression protocol orchestration environments http sandbox git workplace
          checks config LIBS re2)
