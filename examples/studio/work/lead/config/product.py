NAME = "Studio"
HEADLINE = "Full classes, no spreadsheets"
PITCH = "List your lessons, and let your members book their seats."
