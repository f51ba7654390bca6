using System.Diagnostics.Metrics;
using Dcron.Actors.Telemetry;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Tests;

namespace Dcron.Actors.Tests.Telemetry;

public sealed class ExecutorMetersSpec
{
    [Fact]
    public void Measures_the_lateness_duration_and_outcome_of_attempts()
    {
        using var meters = new ExecutorMeters(scope: this);
        var seen = new List<string>();
        using var listener = Listen(this, seen);
        var attempt = Runs.Create(new NoopWork()).Attempt;
        var start = attempt.StartAt.AddMilliseconds(250);

        meters.RecordStarted(attempt, start);
        meters.RecordEnded(attempt, new AttemptResult(Outcome.TimedOut, null, "", start, start.AddSeconds(2)));
        meters.UpdateGauges(armed: 4, running: 2, term: 7);
        listener.RecordObservableInstruments();

        Assert.Equal(
            [
                "dcron.attempt.lateness 0.25",
                "dcron.attempts.ended 1 outcome=TimedOut",
                "dcron.attempt.duration 2 outcome=TimedOut",
                "dkron.job.executions.failed 1 job_name=backup",
                "dcron.attempts.armed 4",
                "dcron.attempts.running 2",
                "dcron.scheduler.term 7",
            ],
            seen
        );
    }

    [Fact]
    public void Starts_the_counters_of_a_job_at_zero_once()
    {
        using var meters = new ExecutorMeters(scope: this);
        var seen = new List<string>();
        using var listener = Listen(this, seen);

        meters.RecordArmed(Runs.Create(new NoopWork()).Attempt);
        meters.RecordArmed(Runs.Create(new NoopWork()).Attempt);

        Assert.Equal(
            ["dkron.job.executions.succeeded 0 job_name=backup", "dkron.job.executions.failed 0 job_name=backup"],
            seen
        );
    }

    // Filters by scope, because the executors of other specs have meters with the same name.
    private static MeterListener Listen(object scope, List<string> seen)
    {
        var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Meter.Scope == scope)
                self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>(
            (instrument, value, tags, _) => RecordMeasurement(instrument.Name, value, tags)
        );
        listener.SetMeasurementEventCallback<long>(
            (instrument, value, tags, _) => RecordMeasurement(instrument.Name, value, tags)
        );
        listener.SetMeasurementEventCallback<int>(
            (instrument, value, tags, _) => RecordMeasurement(instrument.Name, value, tags)
        );
        listener.Start();
        return listener;

        void RecordMeasurement(string name, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
            seen.Add(
                string.Join(
                    ' ',
                    [
                        FormattableString.Invariant($"{name} {value}"),
                        .. tags.ToArray().Select(t => $"{t.Key}={t.Value}"),
                    ]
                )
            );
    }
}
