/* Linked into a verifier, since SPIN itself reports only wall-clock time. */
#include <stdio.h>
#include <time.h>

__attribute__((destructor)) static void print_cpu_time(void) {
  printf("CPU time %f seconds\n", (double)clock() / CLOCKS_PER_SEC);
}
