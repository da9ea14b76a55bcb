ez_module(log DEPS base)
