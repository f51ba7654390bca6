namespace Dcron.Api.Ops;

/// <summary>Ops commands that read this node's log.</summary>
internal static class LogPalette
{
    private const int DefaultLineCount = 50;

    public static OpsPalette Create(LogRing log) =>
        new(
            "log",
            "read this node's log",
            [
                OpsCommand.Create(
                    "peek",
                    $"show the most recent lines (default {DefaultLineCount})",
                    (values, _) => Task.FromResult(ReadRecentLines(log, values)),
                    new OpsArgument("lines", "-n", "number of lines", Required: false)
                ),
                new OpsCommand("tail", "follow the log", [], (_, cancel) =>
                    OpsTail.FollowAsync(log, log.LastSequenceNumber, line => line.Text, cancel)
                )
                {
                    RunsUntilCancelled = true,
                },
            ]
        );

    private static IEnumerable<string> ReadRecentLines(LogRing log, OpsArgumentValues values)
    {
        var after = log.LastSequenceNumber - values.GetNumber("lines", DefaultLineCount, LogRing.Capacity);
        return log.ReadAfter(after, LogRing.Capacity, out _, out _).Select(line => line.Text);
    }
}
