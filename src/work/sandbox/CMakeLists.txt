ez_module(sandbox DEPS base config languages protocol environments LIBS seccomp)
