ez_module(evaluation DEPS base config expression protocol orchestration languages environments project sandbox git
          workplace checks verdict jobs LIBS re2)
