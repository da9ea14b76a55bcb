export default { label: "Billing", to: "~/billing/", order: 91 };
