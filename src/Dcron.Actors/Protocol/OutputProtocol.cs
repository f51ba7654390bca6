using Dcron.Core.Executions;

namespace Dcron.Actors.Protocol;

/// <summary>Client to the output desk of a node: what has this attempt written from that byte on? Answered by <see cref="OutputRead"/>.</summary>
/// <param name="Wait">Answer when there is something, and after a few seconds without; else at once.</param>
public sealed record AskOutput(AttemptId Attempt, long Offset, bool Wait);

/// <param name="Here">False: the attempt does not run there. It has not started, or its end is the history's to tell.</param>
/// <param name="Ended">This is the last of what it wrote.</param>
/// <param name="Written">Bytes that it has written so far.</param>
/// <param name="Part">Null: there is nothing from there on, or not yet.</param>
public sealed record OutputRead(bool Here, bool Ended, long Written, OutputPart? Part)
{
    /// <summary>Nothing of the attempt is there.</summary>
    public static readonly OutputRead Nothing = new(Here: false, Ended: false, 0, null);
}
