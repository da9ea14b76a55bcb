ez_module(expression DEPS base LIBS re2)
