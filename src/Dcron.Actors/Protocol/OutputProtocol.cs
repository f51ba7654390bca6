namespace Dcron.Actors.Protocol;

/// <summary>
/// Client to a node's output actor: read an attempt's output from a byte offset. Answered by <see cref="OutputRead"/>.
/// </summary>
/// <param name="Wait">Long-poll: wait a few seconds for output instead of answering at once.</param>
public sealed record AskOutput(AttemptId Attempt, long Offset, bool Wait);

/// <param name="Here">False if the attempt is not running on that node: it has not started, or its result must be read
/// from the history.</param>
/// <param name="Ended">True if no more output follows.</param>
/// <param name="Written">Total bytes of output so far.</param>
/// <param name="Part">Null if there is no output at the offset, or none yet.</param>
public sealed record OutputRead(bool Here, bool Ended, long Written, OutputPart? Part)
{
    public static readonly OutputRead AttemptNotOnNode = new(Here: false, Ended: false, 0, null);
}
