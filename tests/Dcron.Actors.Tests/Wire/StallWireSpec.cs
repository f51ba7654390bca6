using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;
using Dcron.Core.Alerts;
using Dcron.Core.Health;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Wire;

public sealed class StallWireSpec
{
    private static readonly DateTimeOffset At = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void An_empty_stall_list_stays_distinct_from_null()
    {
        var shown = new SchedulerShown("n1", "127.0.0.1:4053", 3, At, 8);
        var stalled = shown with { Stalls = [new Stall("n2", "a-later-cause", At, "detail", [JobId.Parse("hung")])] };

        Assert.Null(RoundTrip(shown).Stalls);
        Assert.Empty(RoundTrip(shown with { Stalls = [] }).Stalls!.Value);
        Assert.Equal(
            Shape.Describe(stalled.Stalls.Value[0]),
            Shape.Describe(Assert.Single(RoundTrip(stalled).Stalls!.Value))
        );
    }

    [Fact]
    public void Stall_and_pause_alerts_are_stored_with_kinds_that_release_0_2_0_reads()
    {
        var entry = new AlertEntry
        {
            Alerts =
            [
                new Alert(AlertKind.Stalled, "n1", At, "full"),
                new Alert(AlertKind.Recovered, "n1", At, "after 1m") { Was = [AlertKind.Stalled] },
                new Alert(AlertKind.Late, "backup", At, "late"),
                new Alert(AlertKind.Skipped, "backup", At, "bad mode")
                {
                    Reason = MissReason.LineInactive,
                    IsOngoing = true,
                },
                new Alert(AlertKind.Paused, "backup", At, "failure guard"),
                new Alert(AlertKind.Recovered, "backup", At, "deleted") { Was = [AlertKind.Paused, AlertKind.Skipped] },
            ],
        };

        var stored = Actors.Wire.Proto.AlertEntry.Parser.ParseFrom(
            WireTable.ByType[typeof(AlertEntry)].Serialize(entry)
        );

        Assert.All(stored.Alerts.SelectMany(alert => alert.Was.Append(alert.Kind)), kind =>
            Assert.InRange(kind, 1, (int)AlertKind.Test)
        );
        Assert.Equal(Shape.Describe(entry), Shape.Describe(RoundTrip(entry)));
    }

    [Fact]
    public void The_problem_of_a_job_view_survives_serialization()
    {
        var job = Samples.All.Select(sample => sample.Value).OfType<JobFound>().First(shown => shown.Job is not null);
        var shown = job with { Job = job.Job! with { Problem = new(MissReason.Hung, "it hangs") { Since = At } } };

        Assert.Equal(shown.Job.Problem, RoundTrip(shown).Job!.Problem);
    }

    private static T RoundTrip<T>(T value)
        where T : notnull => (T)WireTable.ByType[typeof(T)].Deserialize(WireTable.ByType[typeof(T)].Serialize(value));
}
