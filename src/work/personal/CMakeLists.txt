ez_module(personal DEPS base config http)
