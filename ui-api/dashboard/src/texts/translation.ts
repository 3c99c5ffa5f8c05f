import type { Texts } from './en';

/** The shape of English texts in another language. `scripts/texts.mjs` refuses one that lacks a text. */
export type Translated<T> = T extends string
  ? string
  : T extends (...parameters: infer Parameters) => infer Result
    ? (...parameters: Parameters) => Result extends string ? string : Result
    : T extends readonly (infer Item)[]
      ? readonly Translated<Item>[]
      : { [Key in keyof T]?: Translated<T[Key]> };

export type Translation = Translated<Texts>;
