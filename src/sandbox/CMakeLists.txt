ez_module(sandbox TIER 3 DEPS base protocol environments LIBS seccomp)
