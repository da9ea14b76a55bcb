ez_module(config TIER 1 DEPS base LIBS yaml)
