ez_module(sandbox TIER 4 DEPS base protocol environments LIBS seccomp)
