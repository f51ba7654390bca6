using CsCheck;
using Dcron.Actors.Projection;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Projection.SampleJobViews;

namespace Dcron.Actors.Tests.Projection;

public sealed class JobRowsSpec
{
    // JobRows keeps its rows in blocks, which split as they grow and are removed when empty. Callers must not notice
    // either change.
    [Fact]
    public void Behaves_like_a_sorted_list_under_random_changes()
    {
        var change = Gen.Select(Gen.Int[0, 1500], Gen.Int[0, 3]);
        change
            .Array[0, 900]
            .Array[1, 8]
            .Seeded()
            .Sample(
                steps =>
                {
                    var rows = JobRows.Empty;
                    var model = new SortedDictionary<JobId, JobView>();
                    foreach (var step in steps)
                    {
                        var changes = new Dictionary<JobId, JobView?>();
                        foreach (var (number, kind) in step)
                        {
                            var job = Job($"j{number}");
                            changes[job.Definition.Name] = kind == 0 ? null : job;
                        }

                        rows = rows.WithChanges(changes);
                        foreach (var (name, job) in changes)
                        {
                            if (job is null)
                                model.Remove(name);
                            else
                                model[name] = job;
                        }

                        AssertSame(model, rows);
                    }
                },
                iter: 60
            );
    }

    [Fact]
    public void Copies_only_the_block_that_changes()
    {
        var many = JobRows.Empty.WithChanges(
            Enumerable
                .Range(0, 5000)
                .Select(i => KeyValuePair.Create<JobId, JobView?>(JobId.Parse($"j{i:0000}"), Job($"j{i:0000}")))
        );
        var changed = many.WithChanges([KeyValuePair.Create<JobId, JobView?>(JobId.Parse("j2500"), null)]);

        var before = many.Blocks.ToArray();
        var after = changed.Blocks.ToArray();
        Assert.Equal(before.Length, after.Length);
        Assert.Single(before.Zip(after), pair => !ReferenceEquals(pair.First, pair.Second));
    }

    private static void AssertSame(SortedDictionary<JobId, JobView> model, JobRows rows)
    {
        Assert.Equal(model.Count, rows.Count);
        Assert.Equal(
            model.Values,
            rows.Blocks.ToArray().SelectMany(block => block).Select(row => row.Job),
            ReferenceEqualityComparer.Instance
        );
        var index = 0;
        foreach (var (name, job) in model)
        {
            Assert.Equal(index, rows.IndexOf(name));
            Assert.Same(job, rows[index++].Job);
            Assert.Equal(~index, rows.IndexOf(JobId.Parse(name.Value + "-")));
        }

        Assert.Equal(~0, rows.IndexOf(JobId.Parse("a")));
    }
}
