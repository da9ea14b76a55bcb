ez_module(evaluation DEPS base config expression protocol orchestration languages environments project sandbox git
          workplace checks jobs LIBS re2)
