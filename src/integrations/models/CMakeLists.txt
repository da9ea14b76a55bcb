ez_module(models DEPS base config telemetry environments security http sandbox personal LIBS OpenSSL::Crypto re2)

ez_embed(models prices_text prices.json)
ez_embed(models ratings_text ratings.json)
