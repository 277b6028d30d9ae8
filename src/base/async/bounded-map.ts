/** A map with a size limit. When it is full, it evicts the least recently set entry. */
export class BoundedMap<Value> extends Map<string, Value> {
  private readonly sizeMax: number;

  constructor(sizeMax: number) {
    super();
    this.sizeMax = sizeMax;
  }

  override set(key: string, value: Value): this {
    this.delete(key);
    super.set(key, value);
    for (const oldest of this.size > this.sizeMax ? this.keys() : []) {
      this.delete(oldest);
      break;
    }
    return this;
  }

  /**
   * Returns the key's value, computing it with `compute` if it is missing. The entry then counts as
   * the newest.
   */
  getOrCompute(key: string, compute: () => Value): Value {
    const value = this.get(key) ?? compute();
    this.set(key, value);
    return value;
  }
}
