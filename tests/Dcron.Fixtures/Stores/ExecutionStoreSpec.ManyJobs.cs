using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using static Dcron.Fixtures.Records;

namespace Dcron.Fixtures;

public abstract partial class ExecutionStoreSpec
{
    [Fact]
    public async Task Trims_many_jobs_with_short_and_long_histories_in_one_step()
    {
        // Run 0 is the newest. Every third job has a maximum age, and every fourth has skips.
        var jobs = Enumerable
            .Range(0, 45)
            .Select(i =>
                (
                    Id: JobId.Of($"job-{i}"),
                    Runs: i % 20 == 1 ? 499 + i : i % 7,
                    Skips: i % 4 == 0 ? 6 : 0,
                    Policy: new HistoryPolicy(i % 20 == 1 ? 490 : i % 5, i % 3 == 0 ? TimeSpan.FromSeconds(150) : null)
                )
            )
            .ToList();
        foreach (var job in jobs)
            await store.WriteAsync(
                [.. Enumerable.Range(0, job.Runs).Select(run => Attempt(Noon.AddMinutes(-run), job.Id))],
                [
                    .. Enumerable
                        .Range(0, job.Skips)
                        .Select(run => Skip(Noon.AddMinutes(-run - 1), Noon.AddMinutes(-run)) with { Job = job.Id }),
                ],
                Cancel
            );

        Assert.Empty(await store.TrimAsync(jobs.ToDictionary(job => job.Id, job => job.Policy), Noon, 1_000, Cancel));

        foreach (var (id, runs, skips, policy) in jobs)
        {
            var kept = Math.Min(policy.Keep, policy.MaxAge is null ? int.MaxValue : 3);
            var left = await store.ReadRangeAsync(id, Noon.AddDays(-1), Noon, Cancel);
            Assert.Equal(
                NewestDueTimes(Math.Min(runs, kept)),
                left.Executions.Select(execution => execution.Id.Due).OrderDescending()
            );
            Assert.Equal(
                NewestDueTimes(Math.Min(skips, kept)),
                left.Skips.Select(skip => skip.Through).OrderDescending()
            );
            Assert.Equal(Math.Max(runs, skips) > kept ? Noon.AddMinutes(-kept) : null, left.TrimmedThrough);
        }

        static IEnumerable<DateTimeOffset> NewestDueTimes(int count) =>
            Enumerable.Range(0, count).Select(run => Noon.AddMinutes(-run));
    }
}
