namespace Dcron.Actors.Executor;

/// <summary>To the executor of this node: start nothing more; answered by <see cref="WorkStopped"/> when nothing runs and all that ended is acknowledged.</summary>
internal sealed class StopWork
{
    public static readonly StopWork Instance = new();

    /// <summary>On a node that the cluster has downed. Nobody will acknowledge anything: its next process tells, from the file of starts.</summary>
    public static readonly StopWork Unheard = new();

    /// <summary>The node comes back at once. Commands that its next process can adopt run on, as they also do after <see cref="Unheard"/>.</summary>
    public static readonly StopWork ForRestart = new();
}

internal sealed class WorkStopped
{
    public static readonly WorkStopped Instance = new();
}

/// <summary>To the executor of this node: start nothing more. Answered by the <see cref="DateTimeOffset"/> after which it has started nothing.</summary>
internal sealed class AskStopTime
{
    public static readonly AskStopTime Instance = new();
}

/// <summary>To the executor of this node: end what still runs.</summary>
internal sealed class EndAll
{
    public static readonly EndAll Instance = new();
}

/// <summary>To the executor of this node: kill what has not ended since <see cref="EndAll"/>.</summary>
internal sealed class KillAll
{
    public static readonly KillAll Instance = new();
}
