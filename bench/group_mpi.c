/*
 * The steps of group-member.ts with MPI. Rank 0 prints the times.
 * Arguments: ROUNDS MESSAGES BROADCASTS BYTES ARRAY_BYTES
 */
#include <assert.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

static int rank, size, messages;

static void barrier(int round) {
  (void)round;
  MPI_Barrier(MPI_COMM_WORLD);
}

static void allreduce(int round) {
  double value = round + rank, sum;
  MPI_Allreduce(&value, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
  assert(sum == size * round + size * (size - 1) / 2);
}

static void call(int round) {
  int value = round;
  if (rank == 0) {
    MPI_Recv(&value, 1, MPI_INT, 1, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    value += 1;
    MPI_Send(&value, 1, MPI_INT, 1, 0, MPI_COMM_WORLD);
  } else if (rank == 1) {
    MPI_Sendrecv_replace(&value, 1, MPI_INT, 0, 0, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    assert(value == round + 1);
  }
}

static void burst(int round) {
  int values[messages], value;
  MPI_Request requests[messages];
  for (int at = 0; at < messages; at++) values[at] = round * messages + at;
  if (rank == 0) {
    for (int at = 0; at < messages; at++) {
      MPI_Recv(&value, 1, MPI_INT, 1, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
      assert(value == values[at]);
    }
    MPI_Send(&round, 1, MPI_INT, 1, 0, MPI_COMM_WORLD);
  } else if (rank == 1) {
    for (int at = 0; at < messages; at++)
      MPI_Isend(&values[at], 1, MPI_INT, 0, 0, MPI_COMM_WORLD, &requests[at]);
    MPI_Waitall(messages, requests, MPI_STATUSES_IGNORE);
    MPI_Recv(&value, 1, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    assert(value == round);
  }
}

static double mean_ms(int rounds, void (*operation)(int)) {
  barrier(0);
  for (int round = 0; round < rounds; round++) operation(round);
  double start = MPI_Wtime();
  for (int round = rounds; round < 2 * rounds; round++) operation(round);
  return (MPI_Wtime() - start) * 1000 / rounds;
}

static double broadcast_ms(int broadcasts, int length) {
  double seconds = 0;
  double *values = malloc(length * sizeof(double));
  assert(values != NULL);
  for (int round = 0; round < broadcasts; round++) {
    for (int at = 0; at < length; at++) values[at] = rank == 0 ? at + round : -1;
    barrier(0);
    double start = MPI_Wtime();
    MPI_Bcast(values, length, MPI_DOUBLE, 0, MPI_COMM_WORLD);
    barrier(0);
    seconds += MPI_Wtime() - start;
    for (int at = 0; at < length; at++) assert(values[at] == at + round);
  }
  free(values);
  return seconds * 1000 / broadcasts;
}

static double array_ms(int rounds, int length) {
  double seconds = 0;
  double *values = malloc(length * sizeof(double));
  assert(values != NULL);
  for (int round = 0; round < rounds; round++) {
    for (int at = 0; at < length; at++) values[at] = at + round + rank;
    barrier(0);
    double start = MPI_Wtime();
    MPI_Allreduce(MPI_IN_PLACE, values, length, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    barrier(0);
    seconds += MPI_Wtime() - start;
    for (int at = 0; at < length; at++)
      assert(values[at] == (double)size * (at + round) + size * (size - 1) / 2);
  }
  free(values);
  return seconds * 1000 / rounds;
}

int main(int argc, char **argv) {
  MPI_Init(&argc, &argv);
  assert(argc == 6);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  MPI_Comm_size(MPI_COMM_WORLD, &size);
  int rounds = atoi(argv[1]), large_rounds = atoi(argv[3]);
  messages = atoi(argv[2]);
  double barriers = mean_ms(rounds, barrier);
  double sums = mean_ms(rounds, allreduce);
  double calls = mean_ms(rounds, call);
  double sends = mean_ms(1, burst) / messages;
  double broadcasts = broadcast_ms(large_rounds, atoi(argv[4]) / sizeof(double));
  double arrays = array_ms(large_rounds, atoi(argv[5]) / sizeof(double));
  MPI_Bcast(&calls, 1, MPI_DOUBLE, 1, MPI_COMM_WORLD);
  MPI_Bcast(&sends, 1, MPI_DOUBLE, 1, MPI_COMM_WORLD);
  if (rank == 0)
    printf("{\"barrierMs\":%g,\"allreduceMs\":%g,\"callMs\":%g,\"messageMs\":%g,\"arrayMs\":%g,"
           "\"broadcastMs\":%g}\n",
           barriers, sums, calls, sends, arrays, broadcasts);
  return MPI_Finalize();
}
