namespace Dcron.Core.Work;

/// <summary>A place to which the output of each attempt goes when it has ended, besides the history.</summary>
/// <param name="Folder">For files: where they are written, on the node that ran the attempt. Else null.</param>
/// <param name="InHistory">The history keeps the output all the same; else a line that says where it went.</param>
[JobPart]
public sealed record OutputCopy(
    [property: JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)] OutputPlace To,
    [property: JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)] string? Folder = null,
    [property: JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)] bool InHistory = true)
{
    /// <summary>Of an HTTP answer only the body.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public bool BodyOnly { get; init; }

    /// <summary>Whether a path means the same wherever a program was started, on a node of whatever system.</summary>
    public static bool IsAbsolute(string path) => path is ['/', ..] or ['\\', '\\', ..] or [_, ':', '/' or '\\', ..];
}

/// <summary>The numbers are a wire contract: append only.</summary>
public enum OutputPlace
{
    /// <summary>The log of the node that ran the attempt.</summary>
    Log = 1,

    /// <summary>A file of its own.</summary>
    File = 2,

    /// <summary>The system log of the machine.</summary>
    Syslog = 3,
}
