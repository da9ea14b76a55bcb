export const product = {
  name: "Acme",
  headline: "All your work in one place",
  description: "Keep track of what matters, from any device. It takes a minute to get started.",
  color: "#4f46e5",
  team: ["team", "teams"],
  features: {
    "See where things stand": "The home page shows what needs you today.",
    "Private by default": "You decide who sees your records.",
    "Nothing to install": "It works in the browser, also on a phone.",
  },
  // starter:begin billing
  plans: [
    { name: "Free", price: 0, limits: { members: 5 } },
    { name: "Pro", price: 900, limits: { members: 20 } },
    { name: "Business", price: 2900 },
  ],
  // starter:end billing
};
