namespace Dcron.Core.Primitives;

/// <summary>
/// Lines that Dcron adds to a run's output. The command did not write them, so they are never the cause of its failure.
/// </summary>
public static class OutputNotes
{
    public const string NotMailed = "[the output was not mailed: ";
    public const string MailPending = "[the output may not have been mailed: ";
    public const string NotCopied = "[not copied to ";
    public const string NotMasked = "[the secret '";
    public const string Removed = "[output removed: the history reached ";
    public const string Deleted = "[output deleted]\n";
    public const string Truncated = "[... ";

    private static readonly string[] Prefixes =
    [
        NotMailed,
        MailPending,
        NotCopied,
        NotMasked,
        Removed,
        Deleted.TrimEnd(),
        Truncated,
    ];

    public static bool IsNote(string line) =>
        Array.Exists(Prefixes, prefix => line.StartsWith(prefix, StringComparison.Ordinal));
}
