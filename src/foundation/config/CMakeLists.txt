ez_module(config DEPS base LIBS yaml)
