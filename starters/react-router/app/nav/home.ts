export default { label: "Home", to: "~/", order: 0 };
