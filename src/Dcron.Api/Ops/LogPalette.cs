namespace Dcron.Api.Ops;

/// <summary>Ops commands that read this node's log.</summary>
internal static class LogPalette
{
    private const int UsualPeek = 50;

    public static OpsPalette Of(LogRing log) => new("log", "read this node's log",
    [
        OpsCommand.Of(
            "peek",
            $"show the most recent lines (default {UsualPeek})",
            (values, cancel) => Task.FromResult(log.After(log.Last - values.Number("lines", UsualPeek, LogRing.Capacity), LogRing.Capacity, out _, out _).Select(line => line.Text)),
            new OpsArgument("lines", "-n", "number of lines", Required: false)),
        new OpsCommand("tail", "follow the log", [], (_, cancel) => OpsTail.FollowAsync(log, log.Last, line => line.Text, cancel)) { IsEndless = true },
    ]);
}
