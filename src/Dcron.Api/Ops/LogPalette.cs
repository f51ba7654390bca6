namespace Dcron.Api.Ops;

/// <summary>The log of the node that is asked.</summary>
internal static class LogPalette
{
    private const int UsualPeek = 50;

    public static OpsPalette Of(LogRing log) => new("log", "the log of this node",
    [
        OpsCommand.Of(
            "peek",
            $"the last lines, {UsualPeek} without a number",
            (values, cancel) => Task.FromResult(log.After(log.Last - values.Number("lines", UsualPeek, LogRing.Capacity), LogRing.Capacity, out _, out _).Select(line => line.Text)),
            new OpsArgument("lines", "-n", "how many", Required: false)),
        new OpsCommand("tail", "lines as they come", [], (_, cancel) => OpsTail.FollowAsync(log, log.Last, line => line.Text, cancel)) { IsEndless = true },
    ]);
}
