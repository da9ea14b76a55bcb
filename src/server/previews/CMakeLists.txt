ez_module(previews DEPS base config expression orchestration core security log storage http engine)
