ez_module(fleet DEPS base)
