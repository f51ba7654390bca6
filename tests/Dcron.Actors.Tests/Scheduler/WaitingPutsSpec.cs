using Akka.Actor;
using Dcron.Actors.Scheduler;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class WaitingPutsSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private readonly WaitingPuts puts = new(timeout: TimeSpan.FromSeconds(10));

    [Fact]
    public void Returns_all_waiting_saves_once_and_in_order()
    {
        puts.Add(Put("b"), ActorRefs.Nobody, Noon);
        puts.Add(Put("a"), ActorRefs.Nobody, Noon);

        Assert.Equal(["b", "a"], puts.TakeAll(Noon).Select(p => p.Put.Job.Value));
        Assert.Empty(puts.TakeAll(Noon));
    }

    [Fact]
    public void Drops_saves_whose_client_has_timed_out()
    {
        puts.Add(Put("a"), ActorRefs.Nobody, Noon);
        puts.Add(Put("b"), ActorRefs.Nobody, Noon.AddSeconds(1));

        Assert.Equal(["b"], puts.TakeAll(Noon.AddSeconds(10)).Select(p => p.Put.Job.Value));
    }

    [Fact]
    public void Rejects_a_save_superseded_by_a_later_command_for_the_same_job()
    {
        puts.Add(Put("a"), ActorRefs.Nobody, Noon);
        puts.Add(Put("b"), ActorRefs.Nobody, Noon);

        Assert.StartsWith(
            "job 'a' was changed by a later request",
            Assert.Single(puts.TakeSuperseded(JobId.Parse("a"))).Reply.Reason,
            StringComparison.Ordinal
        );
        Assert.Equal(["b"], puts.TakeAll(Noon).Select(p => p.Put.Job.Value));
    }

    private static JobCommand.Put Put(string job) =>
        new(
            new JobDefinition
            {
                Name = JobId.Parse(job),
                Schedule = new AfterSchedule([JobId.Parse("parent")], AfterOn.Success, AfterJoin.All),
                Work = new NoopWork(),
            }
        );
}
