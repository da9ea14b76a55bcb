ez_module(identity DEPS base telemetry security storage http LIBS argon2 oath fido2)
