/* A target whose first byte chooses its fate. It reads the file that it is given, or standard input. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int main(int count, char **words) {
  char bytes[64] = {0};
  FILE *file = count > 1 ? fopen(words[count - 1], "rb") : stdin;
  size_t length = fread(bytes, 1, sizeof bytes, file);
#ifndef FIXED
  if (bytes[0] == 'A') abort();
#endif
  if (bytes[0] == 'S') *(volatile int *)0 = 1;
  while (bytes[0] == 'H') sleep(1);
#ifdef ODD
  if (length == 0 || (fseek(file, -1, SEEK_END) == 0 && getc(file) == '!')) abort();
  if (bytes[0] == 'F' && fork() == 0) sleep(600);
#endif
  if (bytes[0] == 'L')
    for (size_t at = 0; at < length; at++) putchar(bytes[at]);
  return bytes[0] == 'E' ? 3 : 0;
}
