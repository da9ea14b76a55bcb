export const product = {
  name: "Acme",
  headline: "All your work in one place",
  description: "Keep track of what matters, from any device. It takes a minute to get started.",
};
