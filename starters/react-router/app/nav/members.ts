export default { label: "Members", to: "~/members/", order: 90 };
