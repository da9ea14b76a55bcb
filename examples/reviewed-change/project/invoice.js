// In cents. A line without a quantity counts once.
exports.total = (lines, taxRate) => {
  let net = 0;
  for (const line of lines) net += Math.round(line.cents * (line.quantity ?? 1));
  return Math.round(net * (1 + taxRate));
};
