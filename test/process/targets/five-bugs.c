/*
 * Five bugs, chosen by the first letter of a word such as "!H". The six bytes after it choose one
 * of 64 paths to that bug. A comment names each line that a report must point to.
 */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static volatile int sink;

static void overflow(void) {
  char *block = malloc(4);
  block[4 + sink * 0] = 1; /* H */
  free(block);
}

static void use_after_free(void) {
  char *block = malloc(4);
  free(block);
  sink = block[0]; /* U */
}

static void null_dereference(void) {
  int *volatile nothing = NULL;
  *nothing = 1; /* N */
}

static void check(const uint8_t *word, size_t size) {
  /* A minimizer that accepts any crash turns the other bugs into this one. */
  if (size < 8 || word[1] == 'A')
    abort(); /* A */
  if (word[1] == 'B')
    abort(); /* B */
}

#define BRANCH(at) if (size > at && word[at] == '1') sink += at;

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
  const uint8_t *word = memchr(data, '!', size);
  if (word == NULL) return 0;
  size -= word - data;
  BRANCH(2) BRANCH(3) BRANCH(4) BRANCH(5) BRANCH(6) BRANCH(7)
  check(word, size);
  if (word[1] == 'H') overflow();
  if (word[1] == 'U') use_after_free();
  if (word[1] == 'N') null_dereference();
  return 0;
}

#ifndef LIBFUZZER
int main(int count, char **words) {
  static uint8_t data[4096];
  FILE *file = count > 1 ? fopen(words[1], "rb") : stdin;
  return LLVMFuzzerTestOneInput(data, fread(data, 1, sizeof data, file));
}
#endif
