ez_module(runners DEPS base prompts languages project expression protocol orchestration environments http sandbox personal git workplace
          checks config verdict LIBS re2)
