// Parses JSON with exact long integers: run groups are nanoseconds, too large for a JavaScript number.

const STRING_OR_LONG = /"[^"\\]*(?:\\.[^"\\]*)*"|(?<![\d.eE+-])-?\d{16,}(?![\d.eE])/g;

/** Parses JSON. Integers that a number cannot hold become strings. */
export function parseJson(text) {
    return JSON.parse(text.replace(STRING_OR_LONG, (token) => (token[0] === '"' || Number.isSafeInteger(Number(token)) ? token : `"${token}"`)));
}

/** Compares two integers, given as decimal strings or numbers: negative, zero or positive. */
export function compareLong(a, b) {
    const x = BigInt(a);
    const y = BigInt(b);
    return x < y ? -1 : x > y ? 1 : 0;
}
