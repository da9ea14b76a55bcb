ez_module(sandbox DEPS base languages protocol environments LIBS seccomp)
