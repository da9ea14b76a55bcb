// A part of a log of any size, as rows that know their offsets.
const WINDOW_BYTES = 512 * 1024; // also when all are line ends, a browser can scroll that many rows
const ROW_BYTES = 2048; // a longer line goes on in the next row
const decoder = new TextDecoder();

// Where the window around `offset` begins and ends in a log of that size.
export function rangeAround(offset: number, size: number): [number, number] {
  const begin = Math.max(0, Math.min(offset - WINDOW_BYTES / 2, size - WINDOW_BYTES));
  return [begin, Math.min(size, begin + WINDOW_BYTES)];
}

export class LogWindow {
  readonly end: number;
  private readonly starts: number[] = [];

  // `size`: of the whole log.
  constructor(readonly bytes = new Uint8Array(), readonly begin = 0, readonly size = 0) {
    this.end = begin + bytes.length;
    let at = begin === 0 ? 0 : this.endOfRow(0);
    for (; at < bytes.length; at = this.endOfRow(at)) this.starts.push(at);
  }

  private endOfRow(start: number): number {
    let at = start;
    while (at < start + ROW_BYTES && at < this.bytes.length) if (this.bytes[at++] === 10) return at;
    while (at < start + ROW_BYTES + 3 && (this.bytes[at] ?? 0) >> 6 === 2) at++; // the rest of a character
    return at;
  }

  get rows(): number {
    return this.starts.length;
  }
  text(row: number): string {
    return decoder.decode(this.bytes.subarray(this.starts[row], this.starts[row + 1])).replace(/\n$/, "");
  }
  offsetOf(row: number): number {
    return this.begin + (this.starts[row] ?? this.bytes.length);
  }
  rowAt(offset: number): number {
    return Math.max(0, this.starts.findLastIndex((start) => this.begin + start <= offset));
  }
  has(offset: number): boolean {
    return offset >= this.begin && offset < this.end;
  }
  // Whether who reads there soon needs another window.
  nearEdge(offset: number): boolean {
    return (this.begin > 0 && offset < this.begin + WINDOW_BYTES / 4) || (this.end < this.size && offset > this.end - WINDOW_BYTES / 3);
  }
}
