ez_module(runners DEPS base prompts languages expression protocol orchestration environments http sandbox personal git workplace
          checks config LIBS re2)
