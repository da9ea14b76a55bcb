ez_module(verdict DEPS base)
