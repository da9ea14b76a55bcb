import { region } from "./region";

const formats = new Map<string, Intl.NumberFormat>();

function formatOf(currency: string): Intl.NumberFormat {
  const options = { style: "currency", currency, minimumFractionDigits: decimalsOf(currency) } as const;
  if (!formats.has(currency)) formats.set(currency, new Intl.NumberFormat("en-US", options));
  return formats.get(currency)!;
}

// From ISO 4217. Intl's defaults differ between its versions, which would change the meaning of stored amounts.
const NO_DECIMALS = "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX VND VUV XAF XOF XPF".split(" ");
const THREE_DECIMALS = "BHD IQD JOD KWD LYD OMR TND".split(" ");

export function decimalsOf(currency = region.get().currency): number {
  const code = currency.toUpperCase();
  return NO_DECIMALS.includes(code) ? 0 : THREE_DECIMALS.includes(code) ? 3 : 2;
}

/** Shows an amount that is given in the currency's smallest unit. */
export const formatMoney = (amount: number, currency = region.get().currency): string =>
  formatOf(currency).format(amount / 10 ** decimalsOf(currency));

/** amount × factor ÷ divisor in exact arithmetic, with halves rounded away from zero. 7.5 % is `times(amount, 7.5, 100)`. */
export function times(amount: number, factor: number | string, divisor = 1): number {
  const [digits, exponent = 0] = String(factor).split("e");
  const [whole, fraction = ""] = digits.split(".");
  const above = BigInt(amount) * BigInt(whole + fraction) * BigInt(Math.sign(divisor));
  const below = BigInt(Math.abs(divisor)) * 10n ** BigInt(fraction.length - Number(exponent));
  const result = Number((2n * above + (above < 0n ? -below : below)) / (2n * below));
  if (!Number.isSafeInteger(result)) throw new RangeError("The amount is too large.");
  return result;
}
