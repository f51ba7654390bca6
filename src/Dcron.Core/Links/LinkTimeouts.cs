namespace Dcron.Core.Links;

/// <summary>How long silence on a link is borne, in seconds. They are counted as they pass: a stopped process holds that time against nobody.</summary>
/// <param name="Silent">A line that is quiet for longer does not count.</param>
/// <param name="Absent">An executor none of whose lines has counted for longer is taken out.</param>
public sealed record LinkTimeouts(int Silent, int Absent)
{
    /// <summary>A line that is quiet for longer is closed: a new one is there sooner than TCP tries again.</summary>
    public int Broken => Silent + 2;

    /// <summary>Over what time so many dial a scheduler node that has come, so that it has 2 ms for each handshake.</summary>
    public static TimeSpan SpreadOf(int executors) => TimeSpan.FromSeconds(executors / 500);
}
