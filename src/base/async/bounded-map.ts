/** A map that forgets the entry which was set longest ago once it has too many. */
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

  /** The value of the key, which `find` gives if the map lacks it. The entry then counts as the newest. */
  remembered(key: string, find: () => Value): Value {
    const value = this.get(key) ?? find();
    this.set(key, value);
    return value;
  }
}
