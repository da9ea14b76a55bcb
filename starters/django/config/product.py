NAME = "Acme"
HEADLINE = "All your work in one place"
PITCH = "Sign up and get started in a minute."
