ez_module(project DEPS base languages config expression orchestration environments LIBS re2)
