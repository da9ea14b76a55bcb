NAME = "Acme"
HEADLINE = "All your work in one place"
PITCH = "Sign up and get started in a minute."
FEATURES = {
    "See where things stand": "Your home page shows the latest work.",
    "Work from anywhere": "Every page fits your phone.",
    "Nothing to install": "All you need is a browser.",
}
COLOR = "#4f46e5"
CURRENCY = "USD"
# starter:begin teams
TEAM = "team"  # the product's word for one
# starter:end teams
# starter:begin billing
# Monthly prices, the free plan first. Limits are by model name.
PLANS = [
    {"name": "Free", "price": 0, "limits": {"membership": 5}},
    {"name": "Pro", "price": 9, "limits": {"membership": 25}},
    {"name": "Business", "price": 29, "features": []},
]
# starter:end billing
