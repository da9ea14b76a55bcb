ez_module(jobs DEPS base prompts config expression orchestration languages project environments protocol sandbox git checks worker models planning verdict http
          LIBS re2)
