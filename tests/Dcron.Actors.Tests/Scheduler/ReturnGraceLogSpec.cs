using Akka.Event;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Tests.Simulation;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Scheduler.ReturnGraceScenario;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Log and history entries about the wait for a node that has attempts in two partitions.</summary>
public sealed class ReturnGraceLogSpec
{
    private const string WaitingMessage =
        "Waiting until 2026-11-24T12:01:00Z for node n1 to return, because its commands may still be running.";

    private readonly RecordingLog log = new();
    private readonly ReturnGraceScenario[] partitions;

    public ReturnGraceLogSpec()
    {
        var options = new PartitionOptions();
        partitions = [new(log: log, options: options), new(log: log, options: options)];
        foreach (var story in partitions)
        {
            story.ReportStarted();
            story.RemoveProcess(A);
        }
    }

    private IEnumerable<string> Lines =>
        log.Lines.Where(line => line.Level >= LogLevel.InfoLevel).Select(line => line.Text);

    [Fact]
    public void Logs_the_wait_for_a_node_and_its_expiry_once_and_keeps_the_attempts_start_time()
    {
        foreach (var story in partitions)
            story.AdvanceTo(60);

        Assert.Equal(
            [
                WaitingMessage,
                "Node n1 did not return within its return grace. Its running attempts are recorded as Lost.",
            ],
            Lines
        );
        var result = Assert.Single(partitions[0].Partition.HistoryOutbox.UnacknowledgedRecords.Attempts).Result;
        Assert.Equal((Outcome.Lost, Due), (result.Outcome, result.StartedAt));
    }

    [Fact]
    public void Logs_once_that_an_operator_ended_the_wait_for_a_node()
    {
        foreach (var story in partitions)
            story.RunRound(new DownNodes(["n1"], "dead"));

        Assert.Equal(
            [
                WaitingMessage,
                "No longer waiting for node n1, because an operator marked it as down. "
                    + "Its running attempts are recorded as Lost.",
            ],
            Lines
        );
    }

    [Fact]
    public void Logs_no_expiry_for_a_node_that_returns()
    {
        foreach (var story in partitions)
        {
            story.ConnectProcess(B, 60, [A], Adopted);
            story.AdvanceTo(120);
        }

        Assert.Equal([WaitingMessage], Lines);
    }
}
