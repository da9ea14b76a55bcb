ez_module(jobs DEPS base config expression orchestration languages project sandbox git models planning)
