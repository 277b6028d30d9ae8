/**
 * The element types of numeric arrays, and `NdArray`, which adds the shapes and element types that
 * typed arrays lack.
 */
import { refuseUsage } from '../../../base/errors/errors.ts';

/**
 * For each element type: the typed array that stores it, and how many array entries one element
 * takes.
 */
const ELEMENTS = {
  int8: [Int8Array, 1],
  uint8: [Uint8Array, 1],
  int16: [Int16Array, 1],
  uint16: [Uint16Array, 1],
  int32: [Int32Array, 1],
  uint32: [Uint32Array, 1],
  int64: [BigInt64Array, 1],
  uint64: [BigUint64Array, 1],
  float32: [Float32Array, 1],
  float64: [Float64Array, 1],
  bool: [Uint8Array, 1],
  float16: [Uint16Array, 1],
  complex64: [Float32Array, 2],
  complex128: [Float64Array, 2],
} as const;

/** The element type of an `NdArray`, by its name in NumPy. */
export type ElementType = keyof typeof ELEMENTS;

/** Any typed array of numbers or of 64-bit integers. */
export type NumericArray =
  | Int8Array
  | Uint8Array
  | Int16Array
  | Uint16Array
  | Int32Array
  | Uint32Array
  | BigInt64Array
  | BigUint64Array
  | Float32Array
  | Float64Array;

export const isElementType = (name: unknown): name is ElementType =>
  typeof name === 'string' && Object.hasOwn(ELEMENTS, name);

/**
 * Whether `array` is the typed array for this element type. Compares `Symbol.toStringTag`, because
 * `instanceof` fails for arrays from another realm, such as a `vm` context.
 */
const isArrayOfType = (array: ArrayBufferView, type: ElementType): boolean =>
  ArrayBuffer.isView(array) &&
  (array as NumericArray)[Symbol.toStringTag] === ELEMENTS[type][0].name;

/**
 * The default element type of a typed array. Several element types can share an array class, and
 * the first in `ELEMENTS` wins: a `Uint8Array` yields `uint8` rather than `bool`.
 */
export const elementTypeOf = (array: ArrayBufferView): ElementType | null =>
  (Object.keys(ELEMENTS) as ElementType[]).find((type) => isArrayOfType(array, type)) ?? null;

export const arrayOver = (type: ElementType, buffer: ArrayBuffer): NumericArray =>
  new ELEMENTS[type][0](buffer);

/**
 * An array with a shape, which Python sends and receives as a NumPy array. A NumPy array of one
 * dimension arrives as a plain typed array instead, if there is one for its element type.
 *
 * @example
 * const matrix = new NdArray(Float64Array.of(1, 2, 3, 4, 5, 6), [2, 3]);
 */
export class NdArray<Data extends NumericArray = NumericArray> {
  /**
   * The elements, in row-major order. `bool` uses a `Uint8Array`, `float16` stores its raw bits in
   * a `Uint16Array`, and complex types interleave the real and imaginary parts.
   */
  readonly data: Data;
  /** The length of each dimension. */
  readonly shape: readonly number[];
  /** The element type. Default: that of `data`. */
  readonly dtype: ElementType;

  /** Throws E_USAGE if `data` does not match the shape or the element type. */
  constructor(data: Data, shape: readonly number[], dtype?: ElementType) {
    const type = dtype ?? elementTypeOf(data);
    if (!isElementType(type) || !isArrayOfType(data, type))
      refuseUsage(`NdArray: data must be a typed array of ${dtype ?? 'numbers'}`);
    const length = shape.reduce((product: number, each) => product * each, ELEMENTS[type][1]);
    if (length !== data.length || !shape.every((each) => Number.isSafeInteger(each) && each >= 0))
      refuseUsage(
        `NdArray: data has length ${data.length}, ` +
          `which does not match the shape [${shape.join(', ')}]`,
      );
    this.data = data;
    this.shape = [...shape];
    this.dtype = type;
  }
}
