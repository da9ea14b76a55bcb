ez_module(protocol DEPS base)
