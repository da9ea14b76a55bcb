ez_module(languages DEPS base config LIBS re2)
