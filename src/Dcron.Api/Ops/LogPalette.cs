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
                    (values, cancel) =>
                        Task.FromResult(
                            log.ReadAfter(
                                    log.LastSequenceNumber
                                        - values.GetNumber("lines", DefaultLineCount, LogRing.Capacity),
                                    LogRing.Capacity,
                                    out _,
                                    out _
                                )
                                .Select(line => line.Text)
                        ),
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
}
