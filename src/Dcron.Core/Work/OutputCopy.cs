namespace Dcron.Core.Work;

/// <summary>An additional destination for the output of each finished attempt, besides the history.</summary>
/// <param name="Folder">The directory for output files, on the node that ran the attempt. Null for other
/// destinations.</param>
/// <param name="InHistory">Whether the history also keeps the output. Otherwise it keeps one line that names the
/// destination.</param>
[JobPart]
public sealed record OutputCopy(
    [property: JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)] OutputPlace To,
    [property: JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)] string? Folder = null,
    [property: JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)] bool InHistory = true
)
{
    /// <summary>Whether to copy only the body of an HTTP response.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public bool BodyOnly { get; init; }

    /// <summary>Whether a path is absolute on Unix or on Windows, regardless of the current platform.</summary>
    public static bool IsAbsolute(string path) => path is ['/', ..] or ['\\', '\\', ..] or [_, ':', '/' or '\\', ..];
}

/// <summary>The numbers are a wire contract: append only.</summary>
public enum OutputPlace
{
    /// <summary>The log of the node that ran the attempt.</summary>
    Log = 1,

    /// <summary>A separate file per attempt.</summary>
    File = 2,

    /// <summary>The system log of the machine.</summary>
    Syslog = 3,
}
