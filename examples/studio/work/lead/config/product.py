NAME = "Studio"
HEADLINE = "Full classes, no spreadsheets"
PITCH = "List your lessons, and let your members book their seats."
FEATURES = {
    "One list of lessons": "Give each lesson a name and its seats.",
    "Never overbooked": "A full lesson takes no more bookings.",
    "Confirmed by mail": "Members hear at once that they have a seat.",
}
COLOR = "#0f766e"
TEAM = "studio"
