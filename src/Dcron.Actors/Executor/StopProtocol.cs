namespace Dcron.Actors.Executor;

/// <summary>To the local executor: start nothing more. It replies with <see cref="WorkStopped"/> when nothing is
/// running and all results are acknowledged.</summary>
internal sealed class StopWork
{
    public static readonly StopWork Instance = new();

    /// <summary>For a downed node, whose results will not be acknowledged. Its next process reports them from the start
    /// ledger.</summary>
    public static readonly StopWork AfterDowning = new();

    /// <summary>For an immediate restart. Adoptable commands keep running, as they do after
    /// <see cref="AfterDowning"/>.</summary>
    public static readonly StopWork ForRestart = new();
}

/// <summary>To the local executor: start nothing more, although <see cref="StopWork"/> follows only later.</summary>
internal sealed class StopStarting
{
    public static readonly StopStarting Instance = new();
}

/// <summary>To the local executor, before <see cref="StopWork"/>: what remains of the drain timeout.</summary>
internal sealed record DrainTimeLeft(TimeSpan Value);

internal sealed class WorkStopped
{
    public static readonly WorkStopped Instance = new();
}

/// <summary>To this node's executor: start no more attempts. It replies with the <see cref="DateTimeOffset"/> of its
/// latest start.</summary>
internal sealed class AskStopTime
{
    public static readonly AskStopTime Instance = new();
}

/// <summary>To the local executor: ask all running attempts to stop.</summary>
internal sealed class EndAll
{
    public static readonly EndAll Instance = new();
}

/// <summary>To the local executor: kill the attempts that are still running after <see cref="EndAll"/>.</summary>
internal sealed class KillAll
{
    public static readonly KillAll Instance = new();
}
