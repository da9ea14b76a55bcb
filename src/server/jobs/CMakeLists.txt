ez_module(jobs DEPS base prompts config expression orchestration languages project sandbox git models planning)
