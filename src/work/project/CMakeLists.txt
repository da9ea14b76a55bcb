ez_module(project DEPS base languages config expression orchestration sandbox git LIBS re2)
